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
  computeBaseInSlices,
  countIndependentMembers,
  cutOf,
  followsCheckpoint,
  verifiedVoters,
} from '../../replica/checkpoints.ts';
import type { Work } from '../../work.ts';
import type { Alarm, Input } from '../contract/index.ts';
import { currentMembers } from '../members/index.ts';
import { guardiansOf } from '../register/index.ts';
import {
  clearAlarm,
  findAlarm,
  type OfferedCheckpoint,
  raiseAlarm,
  type Turn,
} from '../state/index.ts';
import { beginCheckpointAdoption } from './adopt.ts';
import { isForceForgotten } from './forgotten.ts';
import { startJob } from './jobs.ts';
import { isConnected } from './notices.ts';
import { checkpointState } from './state.ts';
import { witnessesOf } from './status.ts';
import { refuseIfUndoesCensus } from './undone.ts';

/** How long this node waits for its guardians to connect and report their checkpoints, in milliseconds. */
const guardianTimeoutMs = 30_000;

/** A downloaded checkpoint that stays unconfirmed for this many heartbeats raises an alarm. */
const alarmAfterHeartbeats = 3;

/** How many independent members must confirm a checkpoint, so that one of them is honest even if another is faulty. */
const minWitnesses = 2;

/**
 * How far this node trusts a downloaded checkpoint. It may take a `witnessed` checkpoint once its guardians have had
 * time to object.
 */
type TrustLevel = 'confirmed' | 'witnessed' | 'unconfirmed';

/**
 * Verifies a downloaded checkpoint, and adopts it if this node computes the same base. Otherwise keeps it until other
 * members confirm it.
 */
export function onDownloaded(turn: Turn, id: string, bytes: Uint8Array): void {
  startJob(turn, verifyDownload(turn, id, bytes), (laterTurn, download) => {
    if (download === undefined) return;
    const { isComputed, ...verified } = download;
    if (isComputed) return beginCheckpointAdoption(laterTurn, verified.checkpoint, true);
    if (refuseIfUndoesCensus(laterTurn, verified.checkpoint)) return;
    const slice = checkpointState(laterTurn);
    const offered = { ...verified, sinceMs: slice.offered?.sinceMs ?? laterTurn.env.nowMs };
    if (slice.offered === undefined || isBetterOffer(laterTurn, offered, slice.offered))
      slice.offered = offered;
  });
}

type VerifiedDownload = Omit<OfferedCheckpoint, 'sinceMs'> & { readonly isComputed: boolean };

/** Undefined if the download is invalid, is not the checkpoint `wantedId`, or is this node's own or an older one. */
function* verifyDownload(
  turn: Turn,
  wantedId: string,
  bytes: Uint8Array,
): Work<VerifiedDownload | undefined> {
  const { replica, verify } = turn.env;
  const read = yield* readCheckpointInSlices(bytes);
  if (!read.ok || read.value.id !== wantedId) return undefined;
  const checkpoint = read.value;
  const { generation = 0, id = '' } = replica.checkpoint ?? {};
  if (checkpoint.generation < generation || checkpoint.id === id) return undefined;
  const checkedVoters = yield* verifiedVoters(replica, checkpoint, verify);
  if (checkedVoters === undefined) return undefined;
  const isComputed =
    checkpoint.base.parent === id && (yield* matchesLocalComputation(turn, checkpoint));
  return { checkpoint, ...checkedVoters, isComputed };
}

function* matchesLocalComputation(turn: Turn, { id, base }: Checkpoint): Work<boolean> {
  if (checkpointState(turn).computed.has(id)) return true;
  const ownBase = yield* computeBaseInSlices(turn.env.replica, cutOf(base));
  return ownBase !== undefined && baseId(ownBase) === id;
}

/**
 * True if the downloaded checkpoint `one` should replace `other`. Ranks by verdict, then by the number of peers that
 * report it. The generation counts last, because a false checkpoint can claim any.
 */
function isBetterOffer(turn: Turn, one: OfferedCheckpoint, other: OfferedCheckpoint): boolean {
  const rank = (offered: OfferedCheckpoint): number =>
    ['unconfirmed', 'witnessed', 'confirmed'].indexOf(trustLevel(turn, offered));
  const reports = [...checkpointState(turn).reports.values()];
  const countReportingPeers = ({ checkpoint }: OfferedCheckpoint): number =>
    reports.filter(({ id }) => id === checkpoint.id).length;
  const generationLead = one.checkpoint.generation - other.checkpoint.generation;
  if (rank(one) !== rank(other)) return rank(one) > rank(other);
  // Do not replace a downloaded checkpoint while this node waits to see whether its guardians object to it. Frequent
  // checkpoints would otherwise restart that wait forever.
  return (
    other.unopposedSinceMs === undefined &&
    (countReportingPeers(one) - countReportingPeers(other) || generationLead) > 0
  );
}

function trustLevel(turn: Turn, offered: OfferedCheckpoint): TrustLevel {
  const { state, env } = turn;
  if (!followsCheckpoint(env.replica, offered.checkpoint.base)) return 'unconfirmed';
  const { epoch, members, quorum } = guardiansOf(state);
  // Only a node in epoch 1 counts as joining. Having no guardians is not enough: after a census, a node may store its
  // register alone although it knows other members.
  if (epoch === 1) return isTrustedForJoining(turn, offered) ? 'confirmed' : 'unconfirmed';
  const witnesses = knownWitnesses(turn, offered);
  const guardians = members.filter((member) => member !== state.member);
  const neededWitnessCount = Math.max(minWitnesses, Math.min(quorum, guardians.length));
  if (guardians.filter((member) => witnesses.includes(member)).length >= neededWitnessCount)
    return 'confirmed';
  const dissentingGuardians = guardians.filter((member) =>
    hasDifferentCheckpoint(turn, member, offered),
  );
  return dissentingGuardians.length < neededWitnessCount && hasEnoughWitnesses(turn, offered)
    ? 'witnessed'
    : 'unconfirmed';
}

/**
 * True if a node that never had guardians may take the downloaded checkpoint. Such a node may know no members, so two
 * independent voters suffice, or its own sponsor alone.
 */
function isTrustedForJoining({ state, env }: Turn, offered: OfferedCheckpoint): boolean {
  if (offered.independent >= minWitnesses) return true;
  const sponsor = env.replica.admissions.standing(state.member)?.by;
  return sponsor !== undefined && witnessesOf(state, offered).has(sponsor);
}

function knownWitnesses(turn: Turn, offered: OfferedCheckpoint): readonly MemberId[] {
  const witnesses = witnessesOf(turn.state, offered);
  return currentMembers(turn).filter((member) => witnesses.has(member));
}

function hasEnoughWitnesses(turn: Turn, offered: OfferedCheckpoint): boolean {
  const witnesses = knownWitnesses(turn, offered);
  return countIndependentMembers(turn.env.replica.admissions, witnesses) >= minWitnesses;
}

/** True if an honest member has a checkpoint that this node has not taken yet. */
export function lacksWitnessedCheckpoint(turn: Turn): boolean {
  const { offered } = checkpointState(turn);
  return offered !== undefined && hasEnoughWitnesses(turn, offered);
}

/** True if the peer is connected and has not reported this downloaded checkpoint as its own. */
function hasDifferentCheckpoint(
  turn: Turn,
  peer: MemberId,
  { checkpoint }: OfferedCheckpoint,
): boolean {
  return (
    isConnected(turn.state, peer) && checkpointState(turn).reports.get(peer)?.id !== checkpoint.id
  );
}

/**
 * Adopts the downloaded checkpoint once other members have confirmed it, or asks an operator. Returns the time of the
 * next check.
 */
export function adoptOfferIfTrusted(turn: Turn): number {
  const { state, env } = turn;
  dropObsoleteOffer(turn);
  const { offered } = checkpointState(turn);
  if (offered === undefined) return Number.POSITIVE_INFINITY;
  const verdict = trustLevel(turn, offered);
  offered.unopposedSinceMs =
    verdict === 'witnessed' ? (offered.unopposedSinceMs ?? env.nowMs) : undefined;
  const waitMs = Math.min(guardianTimeoutMs, state.tuning.heartbeatMs);
  const atMs = (offered.unopposedSinceMs ?? Number.POSITIVE_INFINITY) + waitMs;
  if (verdict === 'confirmed' || env.nowMs >= atMs)
    beginCheckpointAdoption(turn, offered.checkpoint, false);
  else if (env.nowMs - offered.sinceMs >= alarmAfterHeartbeats * state.tuning.heartbeatMs) {
    const { id, generation, base } = offered.checkpoint;
    const cause = followsCheckpoint(env.replica, base) ? 'unconfirmed' : 'conflict';
    replaceOfferAlarm(turn, id, alarm('checkpoint', cause, { id, generation }));
  }
  return atMs;
}

/** Drops the offered checkpoint if it is withdrawn, or would undo a census that this node has learned of since. */
function dropObsoleteOffer(turn: Turn): void {
  const slice = checkpointState(turn);
  if (slice.offered === undefined) return;
  if (!isOfferWithdrawn(turn) && !refuseIfUndoesCensus(turn, slice.offered.checkpoint)) return;
  slice.offered = undefined;
  clearAlarm(turn, 'checkpoint', 'offered');
}

/**
 * True once every peer has this node's checkpoint or an earlier one. That happens, for example, after the member that
 * made the offered checkpoint was revoked. Force-forgotten peers and undone checkpoints do not count.
 */
function isOfferWithdrawn(turn: Turn): boolean {
  const { reports, refusedIds } = checkpointState(turn);
  const own = turn.env.replica.checkpoint;
  const minGeneration = own?.generation ?? 1;
  for (const [peer, { id, generation = minGeneration }] of reports) {
    if (isForceForgotten(turn, peer) || refusedIds.has(id)) continue;
    if (id !== (own?.id ?? '') && generation >= minGeneration) return false;
  }
  return true;
}

/** Raises the alarm about the offered checkpoint `id`, in place of the alarms about earlier offers. */
function replaceOfferAlarm(turn: Turn, id: string, newAlarm: Alarm): void {
  if (findAlarm(turn, 'checkpoint', 'offered')?.args?.['id'] !== id)
    clearAlarm(turn, 'checkpoint', 'offered');
  raiseAlarm(turn, 'offered', newAlarm);
}

/** Adopts the downloaded checkpoint on an operator's confirmation. Does nothing if the operator names another id. */
export function onTakeCheckpoint(
  turn: Turn,
  { id }: Extract<Input, { type: 'takeCheckpoint' }>,
): void {
  const { offered } = checkpointState(turn);
  if (offered?.checkpoint.id !== id || refuseIfUndoesCensus(turn, offered.checkpoint)) return;
  beginCheckpointAdoption(turn, offered.checkpoint, false);
}
