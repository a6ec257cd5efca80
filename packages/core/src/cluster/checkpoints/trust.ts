/**
 * When a node takes a downloaded checkpoint that it cannot compute, because it has just joined or was off, cut off or restored.
 *
 * The checkpoint must carry the votes of a quorum of admitted members. A sponsor could admit keys of its own to vote, so a node that has
 * guardians also needs two witnesses that it already knew, and does not move while its guardians stay on its own checkpoint. Otherwise it
 * waits for an operator.
 */

import { baseId, type Checkpoint } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { baseAt, continues, verifiedVoters } from '../../replica/checkpoints.ts';
import type { Alarm, Input } from '../contract/index.ts';
import { livingMembers } from '../members/index.ts';
import { guardiansOf, isKeptAlone } from '../register/index.ts';
import { alarmOf, lower, type Offered, raise, type Turn } from '../state/index.ts';
import { isConnected } from './notices.ts';
import { witnessesOf } from './status.ts';
import { take } from './take.ts';
import { writable } from './writable.ts';

/** Guardians that run have connected and reported within this time. Milliseconds. */
const guardiansMs = 30_000;

/** An operator is asked after this many heartbeats. */
const askAfterHeartbeats = 3;

/** Verifies a downloaded checkpoint. Takes it if this node computes the same base, and otherwise keeps it until it has witnesses. */
export function consider(turn: Turn, checkpoint: Checkpoint): void {
  const { replica, verify, nowMs } = turn.env;
  const slice = writable(turn);
  const { generation = 0, id = '' } = replica.checkpoint ?? {};
  if (checkpoint.generation < generation || checkpoint.id === id) return;
  const voters = verifiedVoters(replica, checkpoint, verify);
  if (voters === undefined) return;
  if (checkpoint.base.parent === id && isComputable(turn, checkpoint))
    return take(turn, checkpoint, true);
  const offered = { checkpoint, voters, sinceMs: slice.offered?.sinceMs ?? nowMs };
  const isBetter = checkpoint.generation > (slice.offered?.checkpoint.generation ?? 0);
  if (isBetter || confirmedAtMs(turn, offered) < Number.POSITIVE_INFINITY) slice.offered = offered;
}

function isComputable(turn: Turn, { id, base }: Checkpoint): boolean {
  if (writable(turn).computed.has(id)) return true;
  const cut = new Map(base.logs.map(({ client, next }) => [client, next]));
  const own = baseAt(turn.env.replica, cut);
  return own !== undefined && baseId(own) === id;
}

/** From when an offered checkpoint may be taken, as things stand. */
function confirmedAtMs(turn: Turn, offered: Offered): number {
  const { state, env } = turn;
  const never = Number.POSITIVE_INFINITY;
  if (!continues(env.replica, offered.checkpoint.base)) return never;
  if (isKeptAlone(state)) return 0;
  const witnesses = witnessesOf(state, offered);
  if (livingMembers(turn).filter((member) => witnesses.has(member)).length < 2) return never;
  const { members, quorum } = guardiansOf(state);
  const guardians = members.filter((member) => member !== state.member);
  const needed = Math.min(quorum, guardians.length);
  if (guardians.filter((member) => witnesses.has(member)).length >= needed) return 0;
  if (guardians.filter((member) => hasOwnCheckpoint(turn, member)).length >= needed) return never;
  return offered.sinceMs + Math.min(guardiansMs, state.tuning.heartbeatMs);
}

/** A connected peer that has reported no checkpoint has none. */
function hasOwnCheckpoint(turn: Turn, peer: MemberId): boolean {
  const id = writable(turn).reports.get(peer)?.id ?? '';
  return isConnected(turn.state, peer) && id === (turn.env.replica.checkpoint?.id ?? '');
}

/** Takes the offered checkpoint once it is confirmed, or asks an operator. Returns when to look again. */
export function offeredDue(turn: Turn): number {
  const { state, env } = turn;
  const { offered } = writable(turn);
  if (offered === undefined) return Number.POSITIVE_INFINITY;
  const atMs = confirmedAtMs(turn, offered);
  if (env.nowMs >= atMs) take(turn, offered.checkpoint, false);
  else if (env.nowMs - offered.sinceMs >= askAfterHeartbeats * state.tuning.heartbeatMs) {
    const { id, generation, base } = offered.checkpoint;
    const cause = continues(env.replica, base) ? 'unconfirmed' : 'conflict';
    raiseOnly(turn, id, alarm('checkpoint', cause, { id, generation }));
  }
  return atMs;
}

/** The alarm names the latest offer only. */
function raiseOnly(turn: Turn, id: string, raised: Alarm): void {
  if (alarmOf(turn, 'checkpoint', 'offered')?.args?.['id'] !== id)
    lower(turn, 'checkpoint', 'offered');
  raise(turn, 'offered', raised);
}

/** An operator confirms the offered checkpoint. Another id changes nothing. */
export function onTakeCheckpoint(
  turn: Turn,
  { id }: Extract<Input, { type: 'takeCheckpoint' }>,
): void {
  const { offered } = writable(turn);
  if (offered?.checkpoint.id === id) take(turn, offered.checkpoint, false);
}
