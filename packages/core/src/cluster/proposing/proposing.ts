/**
 * A proposer among the guardians of one register: sends what it asks, gives it their answers, and asks again when they
 * are slow. What a change is for is the business of the room that opened the proposer.
 *
 * A change of guardians may be interrupted: the old ones have stopped, and too few of the next ones were seeded with
 * the value to go on. Then the old ones, who keep the Stop for ever, are asked for it once more. Where the Stop is
 * proven in the set, one of them is enough: too many may be gone by then to decide anything.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate, GuardianSet } from '../../estate/index.ts';
import {
  type Answer,
  type Cell,
  type Goal,
  guardianKey,
  isGuardian,
  openProposer,
  type ProposerOutcome,
  type ProposerStep,
  patience,
  propose,
  proposerStep,
  provenStop,
  quorumOf,
  type Seed,
  type Seen,
  type StopProof,
  type Versioned,
} from '../../register/index.ts';
import { keptKey, rulesOf } from '../guarding/index.ts';
import { deliver, estateOf, type Proposing, type Turn } from '../state/index.ts';

/** How a goal ended; undefined while it has not. */
export type Ended = ProposerOutcome<Estate> | undefined;

/** A proposer for the register of `owner`, with nothing to do yet. `nonce` must be new. */
export function openProposing(
  { state }: Turn,
  owner: MemberId,
  nonce: string,
  set: GuardianSet,
  highest = 0,
  seen?: Seen<Estate>,
): Proposing {
  const proposer = openProposer<Estate, Change>(owner, state.member, nonce, set, highest, seen);
  const unseeded = { epoch: 0, guardians: new Set<string>() };
  return { proposer, timeoutAtMs: undefined, pauseMs: state.tuning.registerMs, unseeded };
}

/** True while the proposer works on a goal. */
export function isBusy({ proposer }: Pick<Proposing, 'proposer'>): boolean {
  return proposer.goal !== undefined;
}

/** Starts on a goal. */
export function begin(turn: Turn, proposing: Proposing, goal: Goal<Change>): Ended {
  proposing.pauseMs = turn.state.tuning.registerMs;
  return take(turn, proposing, propose(rulesOf(turn), proposing.proposer, goal), true);
}

/** A guardian answered. */
export function answered(
  turn: Turn,
  proposing: Proposing,
  from: MemberId,
  answer: Answer<Estate>,
): Ended {
  if (answer.type === 'refused' && answer.because === 'unseeded')
    onUnseeded(turn, proposing, from, answer);
  const before = proposing.proposer;
  const step = proposerStep(rulesOf(turn), before, { type: 'answer', from, answer });
  return take(turn, proposing, step, step.state.phase.kind !== before.phase.kind);
}

/** Turns to other guardians; the goal that is in work goes on there at the next timeout. */
export function goTo({ env }: Turn, proposing: Proposing, set: GuardianSet): void {
  const {
    current: _,
    standing: __,
    seed: ___,
    stops: ____,
    seen: _____,
    ...rest
  } = proposing.proposer;
  const isWorking = rest.goal !== undefined;
  proposing.proposer = {
    ...rest,
    set,
    tries: 0,
    phase: isWorking ? { kind: 'waiting' } : rest.phase,
  };
  if (isWorking) proposing.timeoutAtMs = env.nowMs;
}

/**
 * Notes a guardian that was never seeded. When the others are too few to decide, the old guardians are asked at once.
 */
function onUnseeded(
  turn: Turn,
  proposing: Proposing,
  from: MemberId,
  answer: Answer<Estate>,
): void {
  const { owner, set, seed } = proposing.proposer;
  if (answer.owner !== owner || answer.epoch !== set.epoch) return;
  if (answer.guardian.member !== from || !isGuardian(set, answer.guardian)) return;
  if (seed?.stop.next?.epoch === set.epoch) return;
  if (proposing.unseeded.epoch !== set.epoch) {
    proposing.unseeded = { epoch: set.epoch, guardians: new Set() };
  }
  const { guardians } = proposing.unseeded;
  guardians.add(guardianKey(answer.guardian));
  if (set.members.length - guardians.size < quorumOf(set)) goBack(turn, proposing);
}

/** Asks the old guardians for the Stop, when some of the present ones were never seeded. */
export function goBack(turn: Turn, proposing: Proposing): void {
  const { owner, set } = proposing.proposer;
  const { epoch, guardians } = proposing.unseeded;
  if (epoch !== set.epoch || guardians.size === 0) return;
  guardians.clear();
  const kept = turn.state.acceptors.get(keptKey(owner, set.epoch))?.record.previous;
  const previous = turn.env.replica.registers.setOf(owner, set.epoch - 1) ?? kept;
  if (previous === undefined || previous.epoch >= set.epoch) return;
  const stops = turn.env.replica.registers.stopsOf(owner, previous.epoch);
  const seed = ownStop(turn, previous, owner, stops);
  if (seed !== undefined) {
    // Guardians that were never seeded get it as soon as they say so.
    proposing.proposer = { ...proposing.proposer, seed };
    return;
  }
  goTo(turn, proposing, previous);
  proposing.proposer = { ...proposing.proposer, stops };
}

/**
 * The Stop of epoch 1, worked out anew where this node's own disk went back to before it. That store alone had kept
 * the register, so nobody else can tell; the proven votes say whether it is the same Stop.
 */
function ownStop(
  turn: Turn,
  from: GuardianSet,
  owner: MemberId,
  stops: readonly StopProof[],
): Seed<Estate> | undefined {
  const { member, register } = turn.state;
  const { estate } = register.value;
  if (owner !== member || from.epoch !== 1 || estate.guardians.members.length > 0) return undefined;
  return provenStop(rulesOf(turn), owner, from, bornCell(register.value), stops);
}

/** What an acceptor of the own store begins with: the value that the store kept by itself until then. */
export function bornCell({ ballot, estate }: Versioned): Cell<Estate> {
  return { version: ballot.counter, mark: '', value: estate };
}

/**
 * True when this node knows for certain that others have replaced these guardians. They answered as if they were in
 * office, so too many of them went back in time, and what they say of the register is out of date.
 */
export function wereReplaced(turn: Turn, { proposer: { owner, set } }: Proposing): boolean {
  return (latestOf(turn, owner)?.epoch ?? 0) > set.epoch;
}

/** Turns to the latest guardians that this node knows of. */
export function goToLatest(turn: Turn, proposing: Proposing): void {
  const latest = latestOf(turn, proposing.proposer.owner);
  if (latest !== undefined) goTo(turn, proposing, latest);
}

/** The latest guardians by the proofs in the set; for this node's own register, its own disk may know of later ones. */
function latestOf({ state, env }: Turn, owner: MemberId): GuardianSet | undefined {
  const proven = env.replica.registers.latest(owner);
  const { guardians } = estateOf(state);
  const isOwn = owner === state.member && guardians.epoch > (proven?.epoch ?? 0);
  return isOwn ? guardians : proven;
}

/** The old guardians do not answer, and may be gone: goes on with the latest ones as well as it can. */
function goOn(turn: Turn, proposing: Proposing): void {
  const { owner, set, tries } = proposing.proposer;
  const latest = turn.env.replica.registers.latest(owner);
  if (latest === undefined || tries < patience || set.epoch >= proposing.unseeded.epoch) return;
  proposing.unseeded = { epoch: 0, guardians: new Set() };
  goTo(turn, proposing, latest);
}

/** Asks guardians again that have not answered in time. The pauses double. */
export function timeoutDue(turn: Turn, proposing: Proposing): Ended {
  const { env, state } = turn;
  if (proposing.timeoutAtMs === undefined || env.nowMs < proposing.timeoutAtMs) return undefined;
  goBack(turn, proposing);
  goOn(turn, proposing);
  proposing.pauseMs = Math.min(proposing.pauseMs * 2, state.tuning.registerMaxMs);
  return take(
    turn,
    proposing,
    proposerStep(rulesOf(turn), proposing.proposer, { type: 'timeout' }),
    true,
  );
}

/** A member is connected again, perhaps a guardian: no need to wait for the end of a long pause. */
export function hurry({ env, state }: Turn, proposing: Proposing): void {
  if (proposing.timeoutAtMs === undefined) return;
  proposing.pauseMs = state.tuning.registerMs;
  proposing.timeoutAtMs = Math.min(proposing.timeoutAtMs, env.nowMs + proposing.pauseMs);
}

function take(
  turn: Turn,
  proposing: Proposing,
  step: ProposerStep<Estate, Change>,
  isNew: boolean,
): Ended {
  proposing.proposer = step.state;
  for (const { to, message } of step.effects) deliver(turn, to, { type: 'register', ask: message });
  if (step.state.goal === undefined) proposing.timeoutAtMs = undefined;
  else if (isNew || proposing.timeoutAtMs === undefined) {
    proposing.timeoutAtMs = turn.env.nowMs + proposing.pauseMs * (0.75 + turn.env.random() / 2);
  }
  return step.outcome;
}
