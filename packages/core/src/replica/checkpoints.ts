/**
 * Checkpoint operations on a replica. They are functions, because new methods would change the released replica types.
 */

import {
  type Checkpoint,
  type CheckpointBase,
  hashBaseInSlices,
  verifyQuorum,
} from '../checkpoint/index.ts';
import type { MemberId, Verify } from '../crypto/index.ts';
import { entryId, type RecordId, type SignedEntry, verifyEntry } from '../entries/index.ts';
import type { Admissions } from '../membership/admissions.ts';
import { runToEnd, type Work } from '../work.ts';
import { basePreservesState, SuccessorContent } from './adopt.ts';
import { workOrFallback } from './bodies.ts';
import { ReplicaCore } from './core.ts';
import { CoreReplica } from './coreReplica.ts';
import { type CheckpointCut, canCheckpointAt, computeCheckpointBase } from './fold.ts';
import type { Replica, Update } from './types.ts';

/** True for a member that ended so long ago that only its tombstone is left. */
export function isRetired(replica: Pick<Replica, 'checkpoint'>, member: MemberId): boolean {
  return replica.checkpoint?.base.tombstones.has(member) === true;
}

/** How many entries the logs hold after the cut. An entry at two positions counts twice. */
export function entriesAfterCut(replica: Replica): number {
  return replica instanceof CoreReplica ? CoreReplica.coreOf(replica).log.size() : replica.size;
}

/** The cut at the current end of all the replica's logs. */
export function currentCut(replica: Replica): CheckpointCut {
  return CoreReplica.coreOf(replica).log.vector();
}

/** The log positions up to which a base replaces the entries. */
export function cutOf({ logs }: CheckpointBase): CheckpointCut {
  return new Map(logs.map(({ client, next }) => [client, next]));
}

/** The publishers of the logs that a cut names, as far as the replica has those logs. */
export function publishersAt(replica: Replica, cut: CheckpointCut): ReadonlySet<MemberId> {
  const { log } = CoreReplica.coreOf(replica);
  return new Set([...cut.keys()].flatMap((client) => log.publisherOf(client) ?? []));
}

/** How many entries the logs would still hold after this base's cut. */
export function entriesAfterBase(replica: Replica, base: CheckpointBase): number {
  return CoreReplica.coreOf(replica).log.countMissing(cutOf(base));
}

/** True if the replica has all entries before this cut. */
export function hasEntriesUpToCut(replica: Replica, cut: CheckpointCut): boolean {
  return canCheckpointAt(CoreReplica.coreOf(replica), cut);
}

/** The next base at a cut. Undefined if entries are missing or unreadable, or addresses are disputed. */
export function computeBaseAt(replica: Replica, cut: CheckpointCut): CheckpointBase | undefined {
  return runToEnd(computeBaseInSlices(replica, cut));
}

/** `computeBaseAt`, with pauses. It also computes the base's id, so that `baseId` returns at once. */
export function* computeBaseInSlices(
  replica: Replica,
  cut: CheckpointCut,
): Work<CheckpointBase | undefined> {
  const core = CoreReplica.coreOf(replica);
  const base = canCheckpointAt(core, cut)
    ? yield* workOrFallback(computeCheckpointBase(core, cut), undefined)
    : undefined;
  if (base !== undefined) yield* hashBaseInSlices(base);
  return base;
}

/** True if adopting this base would not change the ownership view, the living members or their guardians. */
export function isSafeToAdopt(replica: Replica, base: CheckpointBase): Work<boolean> {
  return workOrFallback(basePreservesState(CoreReplica.coreOf(replica), base), false);
}

/**
 * Returns the ids of entries that are still needed, but that this checkpoint would drop because their publishers are
 * retired.
 */
export function lostRetiredEntryIds(
  replica: Replica,
  successor: SuccessorContent,
): readonly RecordId[] {
  const { checkpoint } = successor;
  const core = CoreReplica.coreOf(replica);
  const retiredEntryIds = new Set<RecordId>();
  for (const { publisher, id } of core.log.missing(cutOf(checkpoint.base)))
    if (checkpoint.base.tombstones.has(publisher)) retiredEntryIds.add(id);
  if (retiredEntryIds.size === 0) return [];
  const lost = runToEnd(workOrFallback(successor.lostEntries(), []));
  return lost.map((entry) => entryId(entry)).filter((id) => retiredEntryIds.has(id));
}

/** What a node stores together with a checkpoint. It must publish nothing else until it has adopted that checkpoint. */
export interface CheckpointCarryOver {
  /** The entries that the checkpoint would drop, at the next positions of this node's log after the cut. */
  readonly update?: Update;
}

/**
 * Returns what the replica must carry over to its successor. Undefined if the checkpoint drops neither a needed entry nor
 * the next one that this node publishes, or if this node has no log to continue.
 */
export function carryOverFor(
  replica: Replica,
  successor: SuccessorContent,
): CheckpointCarryOver | undefined {
  const core = CoreReplica.coreOf(replica);
  const lost = runToEnd(workOrFallback(successor.lostEntries(), []));
  const clock = successor.content.log.next(core.client);
  if (clock === 0) return undefined;
  if (lost.length > 0) return { update: ReplicaCore.packAt(core, clock, lost) };
  return replica.ownPlaces < clock ? {} : undefined;
}

/**
 * True if a base could succeed the replica's checkpoint. Its generation must be higher, its cut must not be earlier in
 * any log, and all retired members must stay retired.
 */
export function followsCheckpoint(
  { checkpoint }: Replica,
  { logs, tombstones, generation }: CheckpointBase,
): boolean {
  if (checkpoint === undefined) return true;
  const cut = new Map(logs.map(({ client, next }) => [client, next]));
  const isCutCovered = ({ client, publisher, next }: CheckpointBase['logs'][number]): boolean =>
    tombstones.has(publisher) || (cut.get(client) ?? 0) >= next;
  if (generation <= checkpoint.generation) return false;
  return (
    checkpoint.base.logs.every(isCutCovered) && tombstones.includes(checkpoint.base.tombstones)
  );
}

/**
 * Counts how many of these members are admitted independently of each other. A sponsor and the members that it admitted
 * count as one, because it could have generated their keys. Members that a founder or an authority admitted count
 * separately.
 */
export function countIndependentMembers(
  admissions: Admissions,
  members: Iterable<MemberId>,
): number {
  const { authorities, roots } = admissions;
  const authoritiesAndFounders = new Set([
    ...authorities.current,
    ...roots.founders.map(({ member }) => member),
  ]);
  const sponsorGroups = new Set<MemberId>();
  for (const member of members) {
    if (!admissions.isAdmitted(member)) continue;
    const sponsor = admissions.standing(member)?.by;
    sponsorGroups.add(
      sponsor === undefined || authoritiesAndFounders.has(sponsor) ? member : sponsor,
    );
  }
  return sponsorGroups.size;
}

/**
 * Verifies a downloaded checkpoint as far as is possible without its history. Its entries must be signed, an ownership
 * view must be able to start from it, and a quorum of admitted members must have voted for it. Returns those voters and
 * their `countIndependentMembers`, or undefined if a check fails.
 */
export function* verifiedVoters(
  replica: Replica,
  checkpoint: Checkpoint,
  verify: Verify,
): Work<{ readonly voters: readonly MemberId[]; readonly independent: number } | undefined> {
  const core = CoreReplica.coreOf(replica);
  const { network, entries } = checkpoint.base;
  const voters =
    network === core.set.ledger.network ? yield* verifyQuorum(checkpoint, verify) : undefined;
  if (voters === undefined) return undefined;
  for (const entry of entries.values()) {
    if (entry.body.network !== network || !verifyEntry(entry, verify)) return undefined;
    yield 1;
  }
  try {
    const { admissions } = (yield* SuccessorContent.build(core, checkpoint)).content.set.ledger;
    if (!voters.every((member) => admissions.wasAdmitted(member))) return undefined;
    return { voters, independent: countIndependentMembers(admissions, voters) };
  } catch {
    return undefined;
  }
}

/**
 * Makes a replica continue from a checkpoint, which must be on disk. No update may be prepared and not yet received.
 * Returns entries that the replica had and the checkpoint lacks: publish them again. At a start, call it on the empty
 * replica before loading updates.
 */
export function adoptCheckpoint(replica: Replica, checkpoint: Checkpoint): readonly SignedEntry[] {
  return CoreReplica.adopt(replica, checkpoint);
}

/** Does nearly all the work of `adoptCheckpoint` in advance, without changing the replica. */
export function* prepareSuccessor(
  replica: Replica,
  checkpoint: Checkpoint,
): Work<SuccessorContent> {
  const successor = yield* SuccessorContent.build(CoreReplica.coreOf(replica), checkpoint);
  yield* successor.lostEntries();
  yield* successor.catchUp();
  // The set caches its hash, which the next `hello` needs.
  successor.content.set.hash();
  yield checkpoint.base.entries.size;
  return successor;
}

/** `adoptCheckpoint` after `prepareSuccessor`. It handles only the entries that have arrived since. */
export function adoptSuccessor(
  replica: Replica,
  successor: SuccessorContent,
): readonly SignedEntry[] {
  return CoreReplica.adopt(replica, successor.checkpoint, successor);
}
