// Detects that a claim's network namespace has ended although the kernel has reused its inode. A namespace cannot have
// two interfaces of one name. So if another container has the same interface name and namespace inode, that container
// is in a newer namespace.

import { onlyInterface } from '@hedgerow/core/claims';
import { eachInTurns } from '../../support/turns.ts';
import type { NamedClaim } from './claimList.ts';
import type { NamespaceObservation } from './sights.ts';

/** The claims that share an interface name and a namespace inode, each with its container id. */
export type Namesakes = ReadonlyMap<string, string>;

const none: Namesakes = new Map();

/**
 * Indexes the claims whose namespace is present. The returned function finds, in constant time, the claims with the
 * same interface name and namespace inode as a given claim.
 */
export async function indexNamesakes(
  present: readonly NamedClaim[],
  inodeOf: (named: NamedClaim) => string,
): Promise<(named: NamedClaim) => Namesakes> {
  const keyOf = (named: NamedClaim): string => `${inodeOf(named)} ${named.attachment.ifname}`;
  const index = new Map<string, Map<string, string>>();
  await eachInTurns(present, (named) => {
    // Skip this placeholder name: it stands for no real interface, and many attachments of one namespace may have it.
    if (named.attachment.ifname === onlyInterface) return;
    const key = keyOf(named);
    index.set(key, (index.get(key) ?? new Map()).set(named.claim, named.attachment.containerId));
  });
  return (named) => index.get(keyOf(named)) ?? none;
}

/**
 * True if, in both leak checks, another container had a claim with the interface name and namespace inode of `missingClaim`.
 * One check is not enough, because an ADD that is under way may yet fail on the existing interface.
 */
export function isSucceeded(missingClaim: NamedClaim, first: Namesakes, now: Namesakes): boolean {
  for (const [claim, container] of first)
    if (container !== missingClaim.attachment.containerId && now.has(claim)) return true;
  return false;
}

/**
 * The claims for which another container has a later claim with the same namespace path and interface name. A namespace
 * cannot have two interfaces of one name, so the earlier container is elsewhere or has ended.
 *
 * This finds namespaces that were replaced before they were ever observed. Example: a container starts in `web` and is
 * killed without a DEL, directly followed by `ip netns del web; ip netns add web`.
 */
export async function outlivedOf(claims: readonly NamedClaim[]): Promise<ReadonlySet<NamedClaim>> {
  const latest = new Map<string, NamedClaim>();
  const earlier: NamedClaim[] = [];
  await eachInTurns(claims, (named) => {
    if (named.attachment.ifname === onlyInterface) return;
    const key = keyOf(named);
    const other = latest.get(key);
    const isLater = other === undefined || other.madeMs < named.madeMs;
    if (isLater) latest.set(key, named);
    if (other !== undefined) earlier.push(isLater ? other : named);
  });
  const outlived = new Set<NamedClaim>();
  await eachInTurns(earlier, (named) => {
    if (isFollowed(named, latest.get(keyOf(named)))) outlived.add(named);
  });
  return outlived;
}

function keyOf({ netns, attachment }: NamedClaim): string {
  return `${attachment.ifname} ${netns}`;
}

function isFollowed({ attachment, madeMs }: NamedClaim, latest: NamedClaim | undefined): boolean {
  if (latest === undefined || latest.madeMs <= madeMs) return false;
  return latest.attachment.containerId !== attachment.containerId;
}

/**
 * Marks the observation of a claim's namespace as doubtful if a later container has the same path and interface name,
 * because it may show that container's namespace. An earlier observation stays certain.
 */
export function noteDoubt(
  { claim }: NamedClaim,
  observations: Map<string, NamespaceObservation>,
  before: ReadonlyMap<string, NamespaceObservation>,
): void {
  const observation = observations.get(claim);
  const isSure = before.get(claim)?.isDoubtful === false;
  if (observation !== undefined && !isSure)
    observations.set(claim, { ...observation, isDoubtful: true });
}
