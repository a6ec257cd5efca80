/**
 * Finds the claims that prove that a namespace ended although its inode is in use. One namespace has no two interfaces of one name,
 * so another container with the same interface name behind the same inode is in a later namespace.
 */
import { onlyInterface } from '@hedgerow/core/claims';
import { eachInTurns } from '../../support/turns.ts';
import type { NamedClaim } from './claimList.ts';

/** The container id of each claim that has one interface name behind one inode. */
export type Namesakes = ReadonlyMap<string, string>;

const none: Namesakes = new Map();

/** Indexes the claims whose namespace is present. The result finds the namesakes of any claim in constant time. */
export async function indexNamesakes(
  present: readonly NamedClaim[],
  inodeOf: (named: NamedClaim) => string,
): Promise<(named: NamedClaim) => Namesakes> {
  const keyOf = (named: NamedClaim): string => `${inodeOf(named)} ${named.attachment.ifname}`;
  const index = new Map<string, Map<string, string>>();
  await eachInTurns(present, (named) => {
    // This name stands for no real interface, and many attachments of one namespace may have it.
    if (named.attachment.ifname === onlyInterface) return;
    const key = keyOf(named);
    index.set(key, (index.get(key) ?? new Map()).set(named.claim, named.attachment.containerId));
  });
  return (named) => index.get(keyOf(named)) ?? none;
}

/**
 * True if a claim of another container was a namesake at both looks. One look is not enough: an ADD that is under way may yet be
 * refused because the interface exists.
 */
export function isSucceeded(gone: NamedClaim, first: Namesakes, now: Namesakes): boolean {
  for (const [claim, container] of first)
    if (container !== gone.attachment.containerId && now.has(claim)) return true;
  return false;
}
