/**
 * Decides when a node adopts a downloaded checkpoint that it cannot compute itself. That case arises if the node has
 * just joined, or was powered off, partitioned or restored.
 *
 * The checkpoint must carry the votes of a quorum of admitted members. That is not enough, because a sponsor can admit
 * keys of its own, and the keys of former members still sign. A node with guardians therefore follows a quorum of its
 * guardians. If they do not answer, two independent members that the node already knew must have voted for the
 * checkpoint or report having it. Failing that, the node waits for an operator.
 */

import { baseId, type Checkpoint, readCheckpointInSlices } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import {
  computingBase,
  continues,
  countIndependent,
  cutOf,
  verifiedVoters,
} from '../../replica/checkpoints.ts';
import type { Work } from '../../work.ts';
import type { Alarm, Input } from '../contract/index.ts';
import { livingMembers } from '../members/index.ts';
import { guardiansOf } from '../register/index.ts';
import { alarmOf, lower, type Offered, raise, type Turn } from '../state/index.ts';
import { isForceForgotten } from './forgotten.ts';
import { startJob } from './jobs.ts';
import { isConnected } from './notices.ts';
import { checkpointsOf } from './state.ts';
import { witnessesOf } from './status.ts';
import { take } from './take.ts';
import { refuseIfUndone } from './undone.ts';

/** How long this node waits for its guardians to connect and report their checkpoints, in milliseconds. */
const guardiansMs = 30_000;

/** A downloaded checkpoint that stays unconfirmed for this many heartbeats raises an alarm. */
const alarmAfterHeartbeats = 3;

/** How many independent members must confirm a checkpoint, so that one of them is honest even if another is faulty. */
const minWitnesses = 2;

/**
 * How far this node trusts a downloaded checkpoint. It may take a `witnessed` checkpoint once its guardians have had
 * time to object.
 */
type Verdict = 'confirmed' | 'witnessed' | 'unconfirmed';

/**
 * Verifies a downloaded checkpoint, and adopts it if this node computes the same base. Otherwise keeps it until other
 * members confirm it.
 */
export function consider(turn: Turn, id: string, bytes: Uint8Array): void {
  startJob(turn, examine(turn, id, bytes), (later, examined) => {
    if (examined === undefined) return;
    const { isComputed, ...verified } = examined;
    if (isComputed) return take(later, verified.checkpoint, true);
    if (refuseIfUndone(later, verified.checkpoint)) return;
    const slice = checkpointsOf(later);
    const offered = { ...verified, sinceMs: slice.offered?.sinceMs ?? later.env.nowMs };
    if (slice.offered === undefined || isBetter(later, offered, slice.offered))
      slice.offered = offered;
  });
}

type Examined = Omit<Offered, 'sinceMs'> & { readonly isComputed: boolean };

/** Undefined if the download is invalid, is not the checkpoint `wanted`, or is this node's own or an older one. */
function* examine(turn: Turn, wanted: string, bytes: Uint8Array): Work<Examined | undefined> {
  const { replica, verify } = turn.env;
  const read = yield* readCheckpointInSlices(bytes);
  if (!read.ok || read.value.id !== wanted) return undefined;
  const checkpoint = read.value;
  const { generation = 0, id = '' } = replica.checkpoint ?? {};
  if (checkpoint.generation < generation || checkpoint.id === id) return undefined;
  const verified = yield* verifiedVoters(replica, checkpoint, verify);
  if (verified === undefined) return undefined;
  const isComputed = checkpoint.base.parent === id && (yield* isComputable(turn, checkpoint));
  return { checkpoint, ...verified, isComputed };
}

function* isComputable(turn: Turn, { id, base }: Checkpoint): Work<boolean> {
  if (checkpointsOf(turn).computed.has(id)) return true;
  const own = yield* computingBase(turn.env.replica, cutOf(base));
  return own !== undefined && baseId(own) === id;
}

/**
 * True if the downloaded checkpoint `one` should replace `other`. Ranks by verdict, then by the number of peers that
 * report it. The generation counts last, because a false checkpoint can claim any.
 */
function isBetter(turn: Turn, one: Offered, other: Offered): boolean {
  const rank = (offered: Offered): number =>
    ['unconfirmed', 'witnessed', 'confirmed'].indexOf(verdictOn(turn, offered));
  const reports = [...checkpointsOf(turn).reports.values()];
  const peers = ({ checkpoint }: Offered): number =>
    reports.filter(({ id }) => id === checkpoint.id).length;
  const later = one.checkpoint.generation - other.checkpoint.generation;
  if (rank(one) !== rank(other)) return rank(one) > rank(other);
  // Do not replace a downloaded checkpoint while this node waits to see whether its guardians object to it. Frequent
  // checkpoints would otherwise restart that wait forever.
  return other.unopposedSinceMs === undefined && (peers(one) - peers(other) || later) > 0;
}

function verdictOn(turn: Turn, offered: Offered): Verdict {
  const { state, env } = turn;
  if (!continues(env.replica, offered.checkpoint.base)) return 'unconfirmed';
  const { epoch, members, quorum } = guardiansOf(state);
  // Only a node in epoch 1 counts as joining. Having no guardians is not enough: after a census, a node may store its
  // register alone although it knows other members.
  if (epoch === 1) return suitsJoining(turn, offered) ? 'confirmed' : 'unconfirmed';
  const witnesses = knownWitnesses(turn, offered);
  const guardians = members.filter((member) => member !== state.member);
  const needed = Math.max(minWitnesses, Math.min(quorum, guardians.length));
  if (guardians.filter((member) => witnesses.includes(member)).length >= needed) return 'confirmed';
  const opposed = guardians.filter((member) => hasAnother(turn, member, offered));
  return opposed.length < needed && isWitnessed(turn, offered) ? 'witnessed' : 'unconfirmed';
}

/**
 * True if a node that never had guardians may take the downloaded checkpoint. Such a node may know no members, so two
 * independent voters suffice, or its own sponsor alone.
 */
function suitsJoining({ state, env }: Turn, offered: Offered): boolean {
  if (offered.independent >= minWitnesses) return true;
  const sponsor = env.replica.admissions.standing(state.member)?.by;
  return sponsor !== undefined && witnessesOf(state, offered).has(sponsor);
}

function knownWitnesses(turn: Turn, offered: Offered): readonly MemberId[] {
  const witnesses = witnessesOf(turn.state, offered);
  return livingMembers(turn).filter((member) => witnesses.has(member));
}

function isWitnessed(turn: Turn, offered: Offered): boolean {
  const witnesses = knownWitnesses(turn, offered);
  return countIndependent(turn.env.replica.admissions, witnesses) >= minWitnesses;
}

/** True if an honest member has a checkpoint that this node has not taken yet. */
export function isBehind(turn: Turn): boolean {
  const { offered } = checkpointsOf(turn);
  return offered !== undefined && isWitnessed(turn, offered);
}

/** True if the peer is connected and has not reported this downloaded checkpoint as its own. */
function hasAnother(turn: Turn, peer: MemberId, { checkpoint }: Offered): boolean {
  return (
    isConnected(turn.state, peer) && checkpointsOf(turn).reports.get(peer)?.id !== checkpoint.id
  );
}

/**
 * Adopts the downloaded checkpoint once other members have confirmed it, or asks an operator. Returns the time of the
 * next check.
 */
export function offeredDue(turn: Turn): number {
  const { state, env } = turn;
  dropObsolete(turn);
  const { offered } = checkpointsOf(turn);
  if (offered === undefined) return Number.POSITIVE_INFINITY;
  const verdict = verdictOn(turn, offered);
  offered.unopposedSinceMs =
    verdict === 'witnessed' ? (offered.unopposedSinceMs ?? env.nowMs) : undefined;
  const waitMs = Math.min(guardiansMs, state.tuning.heartbeatMs);
  const atMs = (offered.unopposedSinceMs ?? Number.POSITIVE_INFINITY) + waitMs;
  if (verdict === 'confirmed' || env.nowMs >= atMs) take(turn, offered.checkpoint, false);
  else if (env.nowMs - offered.sinceMs >= alarmAfterHeartbeats * state.tuning.heartbeatMs) {
    const { id, generation, base } = offered.checkpoint;
    const cause = continues(env.replica, base) ? 'unconfirmed' : 'conflict';
    raiseOnly(turn, id, alarm('checkpoint', cause, { id, generation }));
  }
  return atMs;
}

/** Drops the offered checkpoint if it is withdrawn, or would undo a census that this node has learned of since. */
function dropObsolete(turn: Turn): void {
  const slice = checkpointsOf(turn);
  if (slice.offered === undefined) return;
  if (!isWithdrawn(turn) && !refuseIfUndone(turn, slice.offered.checkpoint)) return;
  slice.offered = undefined;
  lower(turn, 'checkpoint', 'offered');
}

/**
 * True once every peer has this node's checkpoint or an earlier one. That happens, for example, after the member that
 * made the offered checkpoint was revoked. Force-forgotten peers and undone checkpoints do not count.
 */
function isWithdrawn(turn: Turn): boolean {
  const { reports, undone } = checkpointsOf(turn);
  const own = turn.env.replica.checkpoint;
  const minGeneration = own?.generation ?? 1;
  for (const [peer, { id, generation = minGeneration }] of reports) {
    if (isForceForgotten(turn, peer) || undone.has(id)) continue;
    if (id !== (own?.id ?? '') && generation >= minGeneration) return false;
  }
  return true;
}

/** Raises the alarm about the offered checkpoint `id`, in place of the alarms about earlier offers. */
function raiseOnly(turn: Turn, id: string, raised: Alarm): void {
  if (alarmOf(turn, 'checkpoint', 'offered')?.args?.['id'] !== id)
    lower(turn, 'checkpoint', 'offered');
  raise(turn, 'offered', raised);
}

/** Adopts the downloaded checkpoint on an operator's confirmation. Does nothing if the operator names another id. */
export function onTakeCheckpoint(
  turn: Turn,
  { id }: Extract<Input, { type: 'takeCheckpoint' }>,
): void {
  const { offered } = checkpointsOf(turn);
  if (offered?.checkpoint.id !== id || refuseIfUndone(turn, offered.checkpoint)) return;
  take(turn, offered.checkpoint, false);
}
