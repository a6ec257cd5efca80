/**
 * Faults in which one Byzantine member forges checkpoints. Its own agent keeps working honestly, and the forged
 * messages are sent in its name.
 */

import {
  baseId,
  buildCheckpoint,
  type CheckpointBase,
  minVoters,
  signCut,
  signSupport,
  signVote,
  Tombstones,
  voteBytes,
} from '../../checkpoint/index.ts';
import type { Message } from '../../cluster/contract/index.ts';
import { guardiansOf } from '../../cluster/register/index.ts';
import { fakeSigner, type Signer } from '../../crypto/index.ts';
import { entryId, type SignedEntry, signAdmission } from '../../entries/index.ts';
import { computeBaseAt, currentCut, cutOf } from '../../replica/checkpoints.ts';
import { maxLogsPerMember } from '../../replica/limits.ts';
import type { Update } from '../../replica/types.ts';
import { encodeVector } from '../../replica/wire.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** An update that publishes these entries in a new log of the attacker. */
export function publishInNewLog(
  attacker: Machine,
  log: string,
  entries: readonly SignedEntry[],
): Update {
  const { replicas } = attacker.cluster;
  const replica = replicas.empty(attacker.signer, log);
  for (const update of replicas.birth(attacker.signer, log)) replica.receive(update);
  const update = replica.prepare(entries);
  if (update !== undefined) replica.receive(update);
  return replica.diff(replicas.vectorOf(new Map())) as Update;
}

/**
 * Proposes a checkpoint to these nodes. By default the proposer also supports it; it can instead vote at once, or do
 * neither.
 */
export function propose(
  attacker: Machine,
  targets: readonly Machine[],
  base: CheckpointBase,
  {
    round,
    signs = 'support',
  }: { readonly round: number; readonly signs?: 'nothing' | 'support' | 'vote' },
): void {
  const { signer, cluster, member } = attacker;
  const { network, generation } = base;
  const checkpointChoice = { generation, round, id: baseId(base) };
  const entries = [
    ...signCut(signer, network, checkpointChoice, encodeVector(cutOf(base))),
    ...(signs === 'nothing' ? [] : [signSupport(signer, network, checkpointChoice)]),
    ...(signs === 'vote' ? [signVote(signer, network, checkpointChoice)] : []),
  ];
  cluster.checkpoints?.liars.add(member);
  const update = publishInNewLog(
    attacker,
    `lies-${round}-${checkpointChoice.id.slice(0, 8)}`,
    entries,
  );
  for (const target of targets) target.take({ type: 'gossip', from: member, update });
}

/**
 * Falsifies one part of a checkpoint, selected by `kind`: an owner, a voter, a tombstone or an entry. The result may
 * equal the original.
 */
export function falsifyCheckpoint(
  base: CheckpointBase,
  attacker: Machine,
  kind: number,
): CheckpointBase {
  const { records, voters, tombstones, entries } = base;
  const otherVoter = voters.findLast((member) => member !== attacker.member) ?? '';
  const stolenRecord = records.find(({ owner }) => owner !== attacker.member);
  const droppedEntryId = [...entries.keys()][(kind >> 2) % entries.size];
  const falsifications: readonly Partial<CheckpointBase>[] = [
    {
      records: records.map((each) =>
        each === stolenRecord ? { ...each, owner: attacker.member } : each,
      ),
    },
    { voters: voters.filter((member) => member !== otherVoter) },
    { tombstones: tombstones.size > 0 ? new Tombstones() : tombstones.with([otherVoter]) },
    { entries: new Map([...entries].filter(([id]) => id !== droppedEntryId)) },
  ];
  const forgedBase = { ...base, ...falsifications[kind % falsifications.length] };
  if (baseId(forgedBase) !== baseId(base))
    attacker.cluster.checkpoints?.forged.add(baseId(forgedBase));
  return forgedBase;
}

/**
 * Makes `attacker` send `target` a forged checkpoint in which `attacker` owns all space. Its votes are signed by `attacker` and
 * `accomplices`. It includes an admission for each helper that is not a voter in the real content, `realBase`.
 */
export function offerForgedCheckpoint(
  attacker: Machine,
  target: Machine,
  realBase: CheckpointBase,
  accomplices: readonly Signer[],
): void {
  const { cluster, signer, member } = attacker;
  const { network, generation } = realBase;
  const signers = [signer, ...accomplices];
  const admissions = accomplices
    .filter((each) => !realBase.voters.includes(each.member))
    .map((each) => {
      const body = { network, member: each.member, sequence: 1, salt: cluster.genesis.nonce };
      return signAdmission(signer, { ...body, role: 'member' });
    });
  const base = {
    ...realBase,
    records: realBase.records.map((each) => ({ ...each, owner: member })),
    voters: signers.map((each) => each.member).sort(),
    entries: new Map([
      ...realBase.entries,
      ...admissions.map((each) => [entryId(each), each] as const),
    ]),
  };
  const { id, bytes } = buildCheckpoint(base, 1, signVotes(base, signers));
  cluster.checkpoints?.forged.add(id);
  announceCheckpoint(attacker, target, generation, id);
  deliverMessage(attacker, target, {
    type: 'checkpointPart',
    id,
    offset: 0,
    total: bytes.length,
    bytes,
  });
}

function signVotes(
  base: CheckpointBase,
  signers: readonly Signer[],
): ReadonlyMap<string, Uint8Array> {
  const choice = { generation: base.generation, round: 1, id: baseId(base) };
  const bytes = voteBytes(base.network, choice);
  return new Map(signers.map((signer) => [signer.member, signer.sign(bytes)]));
}

function announceCheckpoint(
  attacker: Machine,
  target: Machine,
  generation: number,
  id: string,
): void {
  const proof = attacker.replica?.admissions.proofOf(attacker.member) ?? [];
  deliverMessage(attacker, target, { type: 'checkpoint', generation, id, proof });
}

function deliverMessage(attacker: Machine, target: Machine, message: Message): void {
  target.take({ type: 'message', from: attacker.member, message });
}

/** The content of a checkpoint that would cover all the node's entries. Undefined if the cluster makes none. */
function nextCheckpointBase({ state, replica }: Machine): CheckpointBase | undefined {
  if (replica === undefined || state?.tuning.checkpointEntries === undefined) return undefined;
  return computeBaseAt(replica, currentCut(replica));
}

/**
 * Selects the Byzantine member. It stays the same throughout a run, because checkpoints tolerate only one faulty voter.
 */
function pickAttacker(cluster: World, pick: number | undefined): Machine {
  const [first] = cluster.checkpoints?.liars ?? [];
  return cluster.nodesOf(first ?? '')[0] ?? nodeAt(cluster, pick);
}

function nextRound({ replica }: Machine): number {
  return (replica?.proposals?.all()[0]?.round ?? 0) + 1;
}

/** A member proposes a checkpoint in which one item, such as an owner, is false. */
export const falseProposal: FaultEvent = defineFault(
  'falseProposal',
  (cluster, [pick, , kind = 0]) => {
    const attacker = pickAttacker(cluster, pick);
    const base = nextCheckpointBase(attacker);
    if (base === undefined || base.voters.length < minVoters) return undefined;
    const targets = cluster.links.peersOf(attacker);
    propose(attacker, targets, falsifyCheckpoint(base, attacker, kind), {
      round: nextRound(attacker),
    });
    return `${attacker.name} proposes a false base for checkpoint ${base.generation}`;
  },
);

/**
 * A member proposes two valid checkpoints in one round, each to some peers, and votes for both. Skipped with three
 * voters, which do not tolerate that.
 */
export const voteTwice: FaultEvent = defineFault('voteTwice', (cluster, [pick, , sideMask = 0]) => {
  const attacker = pickAttacker(cluster, pick);
  const firstBase = nextCheckpointBase(attacker);
  if (firstBase === undefined || firstBase.voters.length <= minVoters) return undefined;
  // Stay below the limit on logs per publisher, or peers would reject the filler entry below. The margin covers logs
  // that the attacker has not received itself.
  if (
    firstBase.logs.filter(({ publisher }) => publisher === attacker.member).length >=
    maxLogsPerMember - 8
  )
    return undefined;
  const round = nextRound(attacker);
  const isOnFirstSide = ({ index }: Machine): boolean => ((sideMask >> (index % 10)) & 1) === 1;
  const peers = cluster.links.peersOf(attacker);
  // One extra entry makes the second checkpoint differ from the first.
  const { network } = firstBase;
  const fillerEntry = signSupport(attacker.signer, network, {
    generation: 0,
    round,
    id: baseId(firstBase),
  });
  const update = publishInNewLog(attacker, `filler-${round}-${baseId(firstBase).slice(0, 8)}`, [
    fillerEntry,
  ]);
  for (const node of [attacker, ...peers])
    node.take({ type: 'gossip', from: attacker.member, update });
  const other = nextCheckpointBase(attacker) ?? firstBase;
  const otherPeers = peers.filter((node) => !isOnFirstSide(node));
  propose(attacker, peers.filter(isOnFirstSide), firstBase, { round, signs: 'vote' });
  propose(attacker, otherPeers, other, { round, signs: 'vote' });
  return `${attacker.name} votes for two bases of checkpoint ${firstBase.generation}`;
});

/** How long a Byzantine member keeps offering its false checkpoint, in milliseconds. */
const offerDurationMs = 60_000;

/**
 * True if the first machine could make the second accept a false checkpoint. It is a documented limit that a founder or
 * a node's own sponsor can do so until the node has guardians.
 */
function couldPassFalseCheckpoint(
  { member, cluster }: Machine,
  { state, replica }: Machine,
): boolean {
  if (state === undefined || replica === undefined) return false;
  const isFounder = cluster.genesis.founders.some((each) => each.member === member);
  if (!isFounder && replica.admissions.standing(state.member)?.by !== member) return false;
  return guardiansOf(state).epoch === 1 || replica.present.size <= minVoters;
}

/** A member offers a false checkpoint that it has signed with two keys of its own. It prefers a node that is behind or joining. */
export const falseCheckpoint: FaultEvent = defineFault(
  'falseCheckpoint',
  (cluster, [pick, targetPick = 0, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const realBase = nextCheckpointBase(attacker);
    if (realBase === undefined) return undefined;
    const peers = cluster.links
      .peersOf(attacker)
      .filter((node) => !couldPassFalseCheckpoint(attacker, node));
    const laggingPeer = peers.find(
      ({ replica }) => (replica?.checkpoint?.id ?? '') !== realBase.parent,
    );
    const target = laggingPeer ?? peers[targetPick % peers.length];
    if (target === undefined || target.member === attacker.member) return undefined;
    const keys = ['a', 'b'].map((name) => fakeSigner(`${attacker.member}-key-${name}`));
    offerForgedCheckpoint(
      attacker,
      target,
      { ...realBase, generation: realBase.generation + (kind % 2) * 1_000 },
      keys,
    );
    cluster.after(offerDurationMs, () => {
      const { generation = 0, id = '' } = attacker.replica?.checkpoint ?? {};
      if (cluster.links.areLinked(attacker, target))
        announceCheckpoint(attacker, target, generation, id);
    });
    return `${attacker.name} offers ${target.name} a false checkpoint`;
  },
);
