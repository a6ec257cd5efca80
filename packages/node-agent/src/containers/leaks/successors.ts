// Detects that a claim's network namespace has ended although the kernel has reused its inode. A namespace cannot have
// two interfaces of one name. So if another container has the same interface name and namespace inode, that container
// is in a newer namespace.

import { onlyInterface } from '@hedgerow/core/internal/claims';
import { eachInTurns } from '../../support/turns.ts';
import type { ClaimWithNetns } from './claimList.ts';
import type { NamespaceObservation } from './observations.ts';

/** The claims that share an interface name and a namespace inode, each with its container id. */
export type SameInodeClaims = ReadonlyMap<string, string>;

const noClaims: SameInodeClaims = new Map();

/**
 * Indexes the claims whose namespace is present. The returned function finds, in constant time, the claims with the
 * same interface name and namespace inode as a given claim.
 */
export async function indexByInode(
  present: readonly ClaimWithNetns[],
  inodeOf: (entry: ClaimWithNetns) => string,
): Promise<(entry: ClaimWithNetns) => SameInodeClaims> {
  const keyOf = (entry: ClaimWithNetns): string => `${inodeOf(entry)} ${entry.attachment.ifname}`;
  const index = new Map<string, Map<string, string>>();
  await eachInTurns(present, (entry) => {
    // Skip this placeholder name: it stands for no real interface, and many attachments of one namespace may have it.
    if (entry.attachment.ifname === onlyInterface) return;
    const key = keyOf(entry);
    index.set(key, (index.get(key) ?? new Map()).set(entry.claim, entry.attachment.containerId));
  });
  return (entry) => index.get(keyOf(entry)) ?? noClaims;
}

/**
 * True if, in both leak checks, another container had a claim with the interface name and namespace inode of `missingClaim`.
 * One check is not enough, because an ADD that is under way may yet fail on the existing interface.
 */
export function hasSuccessorContainer(
  missingClaim: ClaimWithNetns,
  first: SameInodeClaims,
  current: SameInodeClaims,
): boolean {
  for (const [claim, container] of first)
    if (container !== missingClaim.attachment.containerId && current.has(claim)) return true;
  return false;
}

/**
 * The claims for which another container has a later claim with the same namespace path and interface name. A namespace
 * cannot have two interfaces of one name, so the earlier container is elsewhere or has ended.
 *
 * This finds namespaces that were replaced before they were ever observed. Example: a container starts in `web` and is
 * killed without a DEL, directly followed by `ip netns del web; ip netns add web`.
 */
export async function findSupersededClaims(
  claims: readonly ClaimWithNetns[],
): Promise<ReadonlySet<ClaimWithNetns>> {
  const latest = new Map<string, ClaimWithNetns>();
  const earlier: ClaimWithNetns[] = [];
  await eachInTurns(claims, (entry) => {
    if (entry.attachment.ifname === onlyInterface) return;
    const key = keyOf(entry);
    const other = latest.get(key);
    const isLater = other === undefined || other.createdAtMs < entry.createdAtMs;
    if (isLater) latest.set(key, entry);
    if (other !== undefined) earlier.push(isLater ? other : entry);
  });
  const superseded = new Set<ClaimWithNetns>();
  await eachInTurns(earlier, (entry) => {
    if (isSuperseded(entry, latest.get(keyOf(entry)))) superseded.add(entry);
  });
  return superseded;
}

function keyOf({ netns, attachment }: ClaimWithNetns): string {
  return `${attachment.ifname} ${netns}`;
}

function isSuperseded(
  { attachment, createdAtMs }: ClaimWithNetns,
  latest: ClaimWithNetns | undefined,
): boolean {
  if (latest === undefined || latest.createdAtMs <= createdAtMs) return false;
  return latest.attachment.containerId !== attachment.containerId;
}

/**
 * Marks the observation of a claim's namespace as doubtful if a later container has the same path and interface name,
 * because it may show that container's namespace. An earlier observation stays certain.
 */
export function markObservationDoubtful(
  { claim }: ClaimWithNetns,
  observations: Map<string, NamespaceObservation>,
  before: ReadonlyMap<string, NamespaceObservation>,
): void {
  const observation = observations.get(claim);
  const wasCertain = before.get(claim)?.isDoubtful === false;
  if (observation !== undefined && !wasCertain)
    observations.set(claim, { ...observation, isDoubtful: true });
}
