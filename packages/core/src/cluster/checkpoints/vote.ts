/**
 * Deciding the next checkpoint. Members take turns to propose a cut. Each member computes the base from its own logs, and votes for it
 * if the id is the same and nothing that it knows would change.
 *
 * A member votes again only in a higher round, and only once its earlier choice can no longer reach a quorum. Two quorums intersect, so
 * one generation has one checkpoint.
 */

import {
  baseId,
  checkpointOf,
  checkpointQuorum,
  type Proposal,
  type Proposals,
  signCut,
  signVote,
  voteCarrier,
} from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { baseAt, hasCut, isHarmless, wholeCut } from '../../replica/checkpoints.ts';
import { decodeVector, encodeVector } from '../../replica/wire.ts';
import { isPublishing } from '../guarding/index.ts';
import { livingMembers, seemsAlive } from '../members/index.ts';
import { canTake } from '../register/index.ts';
import type { Computed, Turn } from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { isDue, lackingLevel } from './status.ts';
import { take } from './take.ts';
import { writable } from './writable.ts';

/** Each member's turn to propose comes this long after the previous member's. Milliseconds. */
const turnMs = 5_000;

/** Turns to wait while there is a proposal that this node cannot vote for yet. */
const patienceTurns = 6;

/** Computed bases that are kept. */
const maxComputed = 4;

/** Takes a decided checkpoint, votes or proposes. Returns when to look again. */
export function votingDue(turn: Turn, proposals: Proposals): number {
  const never = Number.POSITIVE_INFINITY;
  const all = proposals.all();
  if (all.some((proposal) => takeIfDecided(turn, proposal))) return never;
  const slice = writable(turn);
  if (all.length === 0 && !isDue(turn)) return never;
  if (turn.env.nowMs < slice.notBeforeMs) return slice.notBeforeMs;
  const last = proposals.latestOf(turn.state.member);
  if (!mayVote(turn) || (last !== undefined && canStillWin(turn, proposals, last))) {
    slice.turn = undefined;
    return never;
  }
  // A faulty member could otherwise use up the rounds with one proposal.
  const open = all.filter(({ round }) => round <= proposals.size);
  const choice = open.find((each) => each.round > (last?.round ?? 0) && isAcceptable(turn, each));
  if (choice === undefined)
    return proposeDue(turn, Math.max(open[0]?.round ?? 0, last?.round ?? 0));
  intend(turn, {
    kind: 'publish',
    entries: [signVote(turn.env.signer, turn.state.network, choice)],
  });
  return never;
}

function takeIfDecided(turn: Turn, proposal: Proposal): boolean {
  const { base } = (proposal.votes.size > 1 && computedFor(turn, proposal)) || {};
  if (base === undefined) return false;
  const voters = new Set(base.voters);
  const votes = [...proposal.votes].filter(([member]) => voters.has(member));
  if (votes.length < checkpointQuorum(voters.size)) return false;
  take(turn, checkpointOf(base, proposal.round, new Map(votes)), true);
  return true;
}

/** A start that has not read its register may run on a restored disk, which has forgotten its vote. */
function mayVote(turn: Turn): boolean {
  const { state, env } = turn;
  if (!state.booted || state.quarantined || isPublishing(state, voteCarrier)) return false;
  if (writable(turn).offered !== undefined || env.replica.view.disputes().length > 0) return false;
  return lackingLevel(turn).length === 0;
}

/** False once so many voters have ended, or voted otherwise in this round or a later one, that the others are no quorum. */
function canStillWin(turn: Turn, proposals: Proposals, proposal: Proposal): boolean {
  const voters = computedFor(turn, proposal)?.base.voters;
  if (voters === undefined) return true;
  const { registers, admissions } = turn.env.replica;
  const mayVoteFor = (member: MemberId): boolean =>
    !registers.isGone(member) &&
    admissions.isAdmitted(member) &&
    (proposals.latestOf(member)?.round ?? 0) < proposal.round;
  const possible = voters.filter((member) => proposal.votes.has(member) || mayVoteFor(member));
  return possible.length >= checkpointQuorum(voters.length);
}

function isAcceptable(turn: Turn, proposal: Proposal): boolean {
  const { state, env } = turn;
  const computed = computedFor(turn, proposal);
  if (!computed?.base.voters.includes(state.member)) return false;
  // An earlier cut could list fewer members, whose quorum need not meet that of another proposal.
  const voters = new Set(computed.base.voters);
  const living = livingMembers(turn);
  if (living.filter((member) => voters.has(member)).length < checkpointQuorum(living.length))
    return false;
  computed.isHarmless ??= isHarmless(env.replica, computed.base);
  return computed.isHarmless;
}

/** The base of a proposal, if this node has the entries before its cut and computes the same id. */
function computedFor(turn: Turn, { id, cuts }: Proposal): Computed | undefined {
  const { state, env } = turn;
  const slice = writable(turn);
  const known = slice.computed.get(id);
  if (known !== undefined) return known;
  for (const [proposer, bytes] of cuts) {
    if (slice.wrongCuts.has(bytes) || !env.replica.admissions.wasAdmitted(proposer)) continue;
    const cut = decodeVector(bytes);
    if (!cut.ok || !hasCut(env.replica, cut.value) || env.nowMs < slice.computeAtMs) continue;
    const base = baseAt(env.replica, cut.value);
    if (base !== undefined && baseId(base) === id) return remember(turn, id, { base });
    slice.wrongCuts.add(bytes);
    slice.computeAtMs = env.nowMs + Math.min(turnMs, state.tuning.heartbeatMs);
  }
  return undefined;
}

/** Pauses after it drops a base, so that a faulty member's proposals cannot keep this node computing. */
function remember(turn: Turn, id: string, computed: Computed): Computed {
  const slice = writable(turn);
  const [oldest] = slice.computed.set(id, computed).keys();
  if (slice.computed.size > maxComputed && oldest !== undefined) {
    slice.computed.delete(oldest);
    slice.computeAtMs = turn.env.nowMs + turn.state.tuning.heartbeatMs;
  }
  return computed;
}

/** Proposes the round after `round` when this node's turn has come. Returns when that is. */
function proposeDue(turn: Turn, round: number): number {
  const { state, env } = turn;
  const slice = writable(turn);
  const living = livingMembers(turn).toSorted();
  const inReach = living.filter((member) => seemsAlive(turn, member));
  if (!isDue(turn) || !canTake(state) || inReach.length < checkpointQuorum(living.length)) {
    slice.turn = undefined;
    return Number.POSITIVE_INFINITY;
  }
  const generation = (env.replica.checkpoint?.generation ?? 0) + 1;
  const stepMs = Math.min(turnMs, state.tuning.heartbeatMs);
  if (slice.turn?.round !== round) {
    const rank = (living.indexOf(state.member) + generation + round) % living.length;
    const turns = rank + (round > 0 ? patienceTurns : 0);
    slice.turn = { round, atMs: env.nowMs + turns * stepMs };
  }
  if (env.nowMs < slice.turn.atMs) return slice.turn.atMs;
  slice.turn = { round, atMs: env.nowMs + (living.length + patienceTurns) * stepMs };
  propose(turn, generation, round + 1);
  return slice.turn.atMs;
}

function propose(turn: Turn, generation: number, round: number): void {
  const { state, env } = turn;
  const cut = wholeCut(env.replica);
  const base = baseAt(env.replica, cut);
  if (!base?.voters.includes(state.member) || !isHarmless(env.replica, base)) return;
  const choice = { generation, round, id: baseId(base) };
  remember(turn, choice.id, { base, isHarmless: true });
  const parts = signCut(env.signer, state.network, choice, encodeVector(cut));
  intend(turn, {
    kind: 'publish',
    entries: [...parts, signVote(env.signer, state.network, choice)],
  });
}
