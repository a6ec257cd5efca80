/**
 * Computes the base of a checkpoint from the previous base and the entries before a cut. Every node that has those
 * entries computes the same base, so a node checks a proposal by computing it.
 */

import {
  type CheckpointBase,
  EncodedEntries,
  type LogCut,
  Tombstones,
  voteEnvelopeOwner,
} from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/index.ts';
import {
  encodeEntry,
  entryId,
  type RecordBody,
  type RecordId,
  recordId,
  type SignedAdmission,
  type SignedEntry,
  type SignedRegister,
} from '../entries/index.ts';
import type { GuardianSet } from '../estate/index.ts';
import { isFenceStatementEntry } from '../fence/index.ts';
import { isLevelEntry, memberOfLevelEntry } from '../membership/levels.ts';
import { isPinStatement } from '../membership/pins.ts';
import { decodeProof } from '../register/index.ts';
import type { Work } from '../work.ts';
import { basePositions } from './basePositions.ts';
import type { ReplicaContent } from './content.ts';
import { isRetiredIn, type Ledger } from './ledger.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

/**
 * Checkpoints list a departed member for this many generations before they retire it. Meanwhile, donors can still read
 * from its register which grants it accepted.
 */
export const retentionGenerations = 4;

/**
 * How many sets of guardians a checkpoint keeps per register. Verifying a record that is published late needs the
 * guardians that voted for it.
 */
const retainedGuardianSets = 8;

/** How many reconfiguration proofs a checkpoint keeps per register, to seed guardians that missed one. */
const retainedReconfigurations = 2;

/** The boundary of a checkpoint: for each log's client id, the first clock that the checkpoint does not cover. */
export type CheckpointCut = ReadonlyMap<number, number>;

/** True if the logs have every position before the cut, and the cut does not go back behind their checkpoint. */
export function canCheckpointAt({ log }: Pick<ReplicaContent, 'log'>, cut: CheckpointCut): boolean {
  for (const [client, next] of cut) if (next < 1 || next > log.next(client)) return false;
  for (const client of log.vector().keys())
    if ((cut.get(client) ?? 0) < log.firstClockOf(client)) return false;
  return true;
}

/**
 * Computes the next checkpoint's base at a cut, which must pass `canCheckpointAt`. Undefined if addresses are disputed before
 * the cut. The logs may grow during a pause, because positions before the cut never change.
 */
export function* computeCheckpointBase(
  content: Pick<ReplicaContent, 'set' | 'log'>,
  cut: CheckpointCut,
): Work<CheckpointBase | undefined> {
  const previous = content.set.ledger.checkpoint;
  const logs = [...cut]
    .sort(([a], [b]) => a - b)
    .map(([client, next]): LogCut => {
      return { client, publisher: content.log.publisherOf(client) as MemberId, next };
    });
  const { set, positions, owners, admitted } = yield* replay(content, logs);
  const view = set.ledger.view.toBase();
  if (view === undefined) return undefined;
  yield view.records.length;
  const generation = (previous?.generation ?? 0) + 1;
  const departedAtGeneration = departureGenerations(set.ledger, owners, generation);
  const retiredMembers = membersToRetire(
    set.ledger,
    owners,
    departedAtGeneration,
    admitted,
    generation,
  );
  for (const member of retiredMembers) departedAtGeneration.delete(member);
  const retainedEntries = new Map<RecordId, Uint8Array>();
  for (const [id, { entry }] of positions) {
    if (mustRetain(set, entry, retiredMembers)) retainedEntries.set(id, encodeEntry(entry));
    yield 1;
  }
  for (const { addition } of view.added)
    retainedEntries.set(entryId(addition), encodeEntry(addition));
  const listedOwners = owners.filter((owner) => !retiredMembers.has(owner));
  return {
    ...view,
    network: set.ledger.network as string,
    generation,
    parent: previous?.id ?? '',
    logs,
    guardians: new Map(listedOwners.map((owner) => [owner, latestGuardianSets(set.ledger, owner)])),
    ended: departedAtGeneration,
    voters: livingMembers(set),
    tombstones: (previous?.base.tombstones ?? new Tombstones()).with(retiredMembers),
    entries: new EncodedEntries(retainedEntries),
  };
}

/** Members that are admitted and announced, and have not departed. Sorted. */
export function livingMembers({ roster, ledger }: EntrySet): readonly MemberId[] {
  return [...roster.lists.present.keys()]
    .filter((each) => ledger.admissions.isAdmitted(each))
    .sort();
}

/** What the previous base and the logs contain before a cut. */
interface ReplayResult {
  readonly set: EntrySet;
  /** Where each entry can be read again. Keeping them all decoded would take more memory than the set. */
  readonly positions: ReadonlyMap<RecordId, Place>;
  /** The sorted owners of the registers that the previous base lists, or that have a certificate or an override. */
  readonly owners: readonly MemberId[];
  readonly admitted: readonly SignedAdmission[];
}

function* replay(
  content: Pick<ReplicaContent, 'set' | 'log'>,
  logs: readonly LogCut[],
): Work<ReplayResult> {
  const { checkpoint } = content.set.ledger;
  const set = EntrySet.emptyFrom(content.set, checkpoint);
  yield checkpoint?.base.records.length ?? 0;
  const positions = new Map<RecordId, Place>();
  const owners = new Set(checkpoint?.base.guardians.keys());
  const admissionEntries: SignedAdmission[] = [];
  const logPositions = logs.flatMap(({ client, next }) => [...content.log.of(client, next)]);
  for (const position of [...basePositions(checkpoint?.base), ...logPositions]) {
    const { id, entry } = position;
    set.add(position, entry);
    positions.set(id, position);
    if (entry.type === 'admission') admissionEntries.push(entry);
    if (entry.type === 'register' && isUnretiredProof(set.ledger, entry))
      owners.add(entry.body.owner);
    yield 1;
  }
  return { set, positions, owners: [...owners].sort(), admitted: admissionEntries };
}

function isUnretiredProof(ledger: Ledger, { body }: SignedRegister): boolean {
  return !isRetiredIn(ledger, body.owner) && decodeProof(body.certificate).ok;
}

function departureGenerations(
  { registers, checkpoint }: Ledger,
  owners: readonly MemberId[],
  generation: number,
): Map<MemberId, number> {
  const departed = owners.filter((owner) => registers.isGone(owner));
  return new Map(departed.map((owner) => [owner, checkpoint?.base.ended.get(owner) ?? generation]));
}

/**
 * Returns the members to retire: those that departed long enough ago, and on which nothing depends: no address, no
 * register, no other member's admission and no migration fence.
 */
function membersToRetire(
  { view, admissions, fences, registers }: Ledger,
  owners: readonly MemberId[],
  ended: ReadonlyMap<MemberId, number>,
  admitted: readonly SignedAdmission[],
  generation: number,
): ReadonlySet<MemberId> {
  const retiringMembers = new Set<MemberId>();
  for (const [member, since] of ended)
    if (generation - since >= retentionGenerations) retiringMembers.add(member);
  const spaceOwners = new Set(view.pools.flatMap((pool) => [...view.shares(pool).keys()]));
  for (const owner of spaceOwners) retiringMembers.delete(owner);
  // Do not retire the guardians of a register in use. A member that has left still votes until it is replaced, but
  // nodes ignore a retired member.
  for (const owner of owners.filter((each) => !ended.has(each) || spaceOwners.has(each)))
    for (const { member } of registers.latest(owner)?.members ?? []) retiringMembers.delete(member);
  for (const { member } of admissions.roots.founders) retiringMembers.delete(member);
  for (const member of fences.writers()) retiringMembers.delete(member);
  const sponsors = admitted.filter(({ body }) => !retiringMembers.has(body.member));
  for (const { writer } of sponsors) retiringMembers.delete(writer);
  return retiringMembers;
}

function latestGuardianSets({ registers }: Ledger, owner: MemberId): readonly GuardianSet[] {
  const latest = registers.latest(owner)?.epoch ?? 1;
  const epochs = Array.from(
    { length: retainedGuardianSets },
    (_, at) => latest - retainedGuardianSets + 1 + at,
  );
  return epochs.flatMap((epoch) => registers.setOf(owner, epoch) ?? []);
}

/** True if a checkpoint must keep this entry verbatim, because the base's summary does not replace it. */
export function mustRetain(
  { ledger, roster }: EntrySet,
  entry: SignedEntry,
  retiring: ReadonlySet<MemberId> = new Set(),
): boolean {
  const isUnretired = (member: MemberId): boolean =>
    !retiring.has(member) && !isRetiredIn(ledger, member);
  switch (entry.type) {
    case 'ownership':
      return isRecordUnresolved(ledger, recordId(entry.body), entry.body);
    case 'member': {
      const { member, sequence } = entry.body;
      const latestSequence = roster.lists.members.get(member)?.sequence ?? 0;
      return (
        isUnretired(member) && ledger.admissions.wasAdmitted(member) && sequence >= latestSequence
      );
    }
    case 'admission':
      return isUnretired(entry.body.member);
    case 'register':
      return isUnretired(entry.body.owner) && mustRetainProof(ledger, entry);
    default:
      return true;
  }
}

/** True if a record waits for a predecessor or a proof, or is unknown to the view and newer than the checkpoint. */
function isRecordUnresolved({ view }: Ledger, id: RecordId, body: RecordBody): boolean {
  const status = view.status(id);
  return status === 'pending' || (status === undefined && view.isOld(body) !== true);
}

function mustRetainProof({ registers, pins }: Ledger, entry: SignedRegister): boolean {
  if (entry.body.owner === voteEnvelopeOwner) return false;
  if (isFenceStatementEntry(entry)) return true;
  if (isPinStatement(entry)) return pins.isNeeded(entry) === true;
  if (isLevelEntry(entry)) {
    const member = memberOfLevelEntry(entry);
    return member !== undefined && !registers.isGone(member);
  }
  const proof = decodeProof(entry.body.certificate);
  if (!proof.ok) return false;
  const latest = registers.latest(entry.body.owner)?.epoch ?? 0;
  return 'kind' in proof.value || proof.value.epoch >= latest - retainedReconfigurations;
}
