/**
 * Runs a proposer for one register: sends its requests to the guardians, feeds it their answers, and retries when they
 * are slow. Only the calling module knows what a change is for.
 *
 * A reconfiguration may be interrupted after the old guardians have decided the reconfiguration (their final value), but before
 * enough of the new ones were seeded with it. The proposer then fetches the reconfiguration again from the old guardians, who keep
 * it permanently. If the replicated set proves the reconfiguration, one of them suffices, since they may no longer have a quorum.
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
  phaseRecipients,
  propose,
  proposerStep,
  provenStop,
  quorumOf,
  type Seed,
  type Seen,
  type StopProof,
  sendRequests,
  type Versioned,
} from '../../register/index.ts';
import type { Message } from '../contract/index.ts';
import { acceptorKey, registerRules } from '../guarding/index.ts';
import {
  hasActiveDrainOrder,
  isDraining,
  isMemberDeleted,
  isReachable,
  seemsAlive,
  silentMs,
  stretchInCrowd,
} from '../members/index.ts';
import {
  estateOf,
  type ProposerWithTimer,
  sendRegisterMessage,
  type Turn,
} from '../state/index.ts';

/** The outcome of a proposer's goal (a read, write or reconfiguration); undefined while it is in progress. */
export type GoalOutcome = ProposerOutcome<Estate> | undefined;

/** A proposer for the register of `owner`, with nothing to do yet. `nonce` must be new. */
export function createProposingState(
  { state }: Turn,
  owner: MemberId,
  nonce: string,
  set: GuardianSet,
  highestBallot = 0,
  seen?: Seen<Estate>,
): ProposerWithTimer {
  const proposer = openProposer<Estate, Change>(
    owner,
    state.member,
    nonce,
    set,
    highestBallot,
    seen,
  );
  const unseededGuardians = { epoch: 0, guardians: new Set<string>() };
  return {
    proposer,
    timeoutAtMs: undefined,
    pauseMs: state.tuning.registerMs,
    unseeded: unseededGuardians,
  };
}

/** True while the proposer works on a read, a write or a change of guardians. */
export function isBusy({ proposer }: Pick<ProposerWithTimer, 'proposer'>): boolean {
  return proposer.goal !== undefined;
}

/** Starts a read, write or reconfiguration. */
export function beginGoal(
  turn: Turn,
  proposing: ProposerWithTimer,
  goal: Goal<Change>,
): GoalOutcome {
  proposing.pauseMs = turn.state.tuning.registerMs;
  return applyStep(turn, proposing, propose(registerRules(turn), proposing.proposer, goal), true);
}

/** Passes a guardian's answer to the proposer. */
export function applyAnswer(
  turn: Turn,
  proposing: ProposerWithTimer,
  from: MemberId,
  answer: Answer<Estate>,
): GoalOutcome {
  if (answer.type === 'refused' && answer.because === 'unseeded')
    onUnseededGuardian(turn, proposing, from, answer);
  const before = proposing.proposer;
  const step = proposerStep(registerRules(turn), before, { type: 'answer', from, answer });
  return applyStep(turn, proposing, step, step.state.phase.kind !== before.phase.kind);
}

/** Switches the proposer to another set of guardians. A goal in progress continues there at the next timeout. */
export function switchGuardians(
  { env }: Turn,
  proposing: ProposerWithTimer,
  set: GuardianSet,
): void {
  const {
    current: _,
    standing: __,
    seed: ___,
    stops: ____,
    seen: _____,
    ...rest
  } = proposing.proposer;
  const hasGoal = rest.goal !== undefined;
  proposing.proposer = {
    ...rest,
    set,
    tries: 0,
    phase: hasGoal ? { kind: 'waiting' } : rest.phase,
  };
  if (hasGoal) proposing.timeoutAtMs = env.nowMs;
}

/**
 * Records a guardian that never received its epoch's initial value. If the others are fewer than a quorum, fetches that
 * value from the previous guardians at once.
 */
function onUnseededGuardian(
  turn: Turn,
  proposing: ProposerWithTimer,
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
  if (set.members.length - guardians.size < quorumOf(set)) fetchPreviousSeed(turn, proposing);
}

/**
 * Fetches the reconfiguration (the previous epoch's final value) from the previous guardians, if some current ones were never
 * seeded with it.
 */
export function fetchPreviousSeed(turn: Turn, proposing: ProposerWithTimer): void {
  const { owner, set } = proposing.proposer;
  const { epoch, guardians } = proposing.unseeded;
  if (epoch !== set.epoch || guardians.size === 0) return;
  guardians.clear();
  const storedSet = turn.state.acceptors.get(acceptorKey(owner, set.epoch))?.record.previous;
  const previous = turn.env.replica.registers.setOf(owner, set.epoch - 1) ?? storedSet;
  if (previous === undefined || previous.epoch >= set.epoch) return;
  const reconfigurations = turn.env.replica.registers.stopsOf(owner, previous.epoch);
  const seed = rebuildOwnSeed(turn, previous, owner, reconfigurations);
  if (seed !== undefined) {
    // Give the seed to the proposer, which sends it to each guardian that answers `unseeded`.
    proposing.proposer = { ...proposing.proposer, seed };
    return;
  }
  switchGuardians(turn, proposing, previous);
  proposing.proposer = { ...proposing.proposer, stops: reconfigurations };
}

/**
 * Reconstructs the reconfiguration that ended epoch 1, if this node's disk was rolled back to before it. This node alone stored
 * the register then, so no other can supply it. The votes in `reconfigurations` show whether the result is the same reconfiguration.
 */
function rebuildOwnSeed(
  turn: Turn,
  from: GuardianSet,
  owner: MemberId,
  reconfigurations: readonly StopProof[],
): Seed<Estate> | undefined {
  const { member, register } = turn.state;
  const { estate } = register.value;
  if (owner !== member || from.epoch !== 1 || estate.guardians.members.length > 0) return undefined;
  return provenStop(
    registerRules(turn),
    owner,
    from,
    initialCell(register.value),
    reconfigurations,
  );
}

/** The initial cell of this node's own acceptor: the value that the node stored alone until then. */
export function initialCell({ ballot, estate }: Versioned): Cell<Estate> {
  return { version: ballot.counter, mark: '', value: estate };
}

/**
 * True if this node knows of a later epoch than the proposer's. If the old guardians still answered as current ones,
 * too many of them were rolled back, and their value is stale.
 */
export function hasNewerGuardians(
  turn: Turn,
  { proposer: { owner, set } }: ProposerWithTimer,
): boolean {
  return (latestGuardians(turn, owner)?.epoch ?? 0) > set.epoch;
}

/** Switches the proposer to the latest guardians that this node knows of. */
export function switchToLatestGuardians(turn: Turn, proposing: ProposerWithTimer): void {
  const latest = latestGuardians(turn, proposing.proposer.owner);
  if (latest !== undefined) switchGuardians(turn, proposing, latest);
}

/**
 * Returns the latest guardians that the replicated set proves. For this node's own register, returns those on its disk
 * if they are later.
 */
function latestGuardians({ state, env }: Turn, owner: MemberId): GuardianSet | undefined {
  const latestProvenSet = env.replica.registers.latest(owner);
  const { guardians } = estateOf(state);
  const isOwn = owner === state.member && guardians.epoch > (latestProvenSet?.epoch ?? 0);
  return isOwn ? guardians : latestProvenSet;
}

/**
 * Switches the proposer back to the latest guardians if the previous epoch's guardians do not answer its request for
 * their reconfiguration. They may have departed.
 */
function abandonSeedFetch(turn: Turn, proposing: ProposerWithTimer): void {
  const { owner, set, tries } = proposing.proposer;
  const latest = turn.env.replica.registers.latest(owner);
  if (latest === undefined || tries < patience || set.epoch >= proposing.unseeded.epoch) return;
  proposing.unseeded = { epoch: 0, guardians: new Set() };
  switchGuardians(turn, proposing, latest);
}

/**
 * Asks guardians again that have not answered in time. The pauses double. Ends a hopeless change of guardians at once, and
 * a stalled one if a write waits for it (`isWriteWaiting`).
 */
export function checkTimeout(
  turn: Turn,
  proposing: ProposerWithTimer,
  isWriteWaiting = false,
): GoalOutcome {
  const { env, state } = turn;
  if (isEnlistHopeless(turn, proposing) || (isWriteWaiting && isEnlistStalled(turn, proposing))) {
    const exhaustedProposer = { ...proposing.proposer, tries: patience };
    return applyStep(
      turn,
      proposing,
      proposerStep(registerRules(turn), exhaustedProposer, { type: 'timeout' }),
      true,
    );
  }
  if (proposing.timeoutAtMs === undefined || env.nowMs < proposing.timeoutAtMs) return undefined;
  fetchPreviousSeed(turn, proposing);
  abandonSeedFetch(turn, proposing);
  proposing.pauseMs = Math.min(proposing.pauseMs * 2, state.tuning.registerMaxMs);
  return applyStep(
    turn,
    proposing,
    proposerStep(registerRules(turn), proposing.proposer, { type: 'timeout' }),
    true,
  );
}

/**
 * True if a change of guardians waits only for drained or deleted members that are unreachable. The retries would take
 * half a minute, in which the current guardians may be drained and switched off too. A peer of `openRanges` waits for
 * no unreachable member, because its program's requests queue behind the change. Nor does a node that moves its
 * register for the first time, because it accepts no space until then.
 */
function isEnlistHopeless(turn: Turn, { proposer: { phase, set } }: ProposerWithTimer): boolean {
  const { state } = turn;
  const isPeer = state.offline?.chosen !== undefined;
  const isFirstMove = set.epoch === 1;
  if (phase.kind !== 'enlisting' || !(isPeer || isFirstMove || hasActiveDrainOrder(state)))
    return false;
  return phase.next.members
    .filter((each) => !phase.ready.includes(guardianKey(each)))
    .every(
      ({ member }) =>
        isMemberDeleted(state, member) ||
        ((isFirstMove || isDraining(state, member)) && !isReachable(state, member)) ||
        (isPeer && !seemsAlive(turn, member)),
    );
}

/** A next guardian counts as silent after this many tries, which take about `enlistSilenceMs` milliseconds. */
const enlistTries = 3;
const enlistSilenceMs = 2_000;

/**
 * True if a change of guardians waits for a silent member. A machine that has lost power seems connected for a while, and
 * the retries would keep this register from all writes for half a minute.
 */
function isEnlistStalled(turn: Turn, { proposer: { phase, tries } }: ProposerWithTimer): boolean {
  if (phase.kind !== 'enlisting' || tries < enlistTries) return false;
  return phase.next.members.some(
    (each) =>
      !phase.ready.includes(guardianKey(each)) && silentMs(turn, each.member) >= enlistSilenceMs,
  );
}

/** Shortens the proposer's backoff after a member has reconnected, because that member may be a guardian. */
export function shortenBackoff(turn: Turn, proposing: ProposerWithTimer): void {
  const { env, state } = turn;
  if (proposing.timeoutAtMs === undefined) return;
  proposing.pauseMs = state.tuning.registerMs;
  proposing.timeoutAtMs = Math.min(proposing.timeoutAtMs, env.nowMs + timeoutMs(turn, proposing));
}

/** The time until the proposer's next try. A crowd lengthens the wait for answers, but not the pause after a conflict. */
function timeoutMs({ state }: Turn, { proposer, pauseMs }: ProposerWithTimer): number {
  return proposer.phase.kind === 'waiting' ? pauseMs : stretchInCrowd(state, pauseMs);
}

/** Repeats the current request to one guardian, if it has not answered. That counts as no further try. */
export function repeatRequest(turn: Turn, proposing: ProposerWithTimer, member: MemberId): void {
  const { proposer } = proposing;
  const guardians = phaseRecipients(proposer).filter((each) => each.member === member);
  applyStep(turn, proposing, sendRequests(registerRules(turn), proposer, guardians), false);
}

function applyStep(
  turn: Turn,
  proposing: ProposerWithTimer,
  step: ProposerStep<Estate, Change>,
  restartsTimer: boolean,
): GoalOutcome {
  proposing.proposer = step.state;
  // Guardians that get the same request get the same message object, so that the transport encodes it once.
  let message: Extract<Message, { type: 'register' }> | undefined;
  for (const { to, message: ask } of step.effects) {
    if (message?.ask !== ask) message = { type: 'register', ask };
    sendRegisterMessage(turn, to, message);
  }
  if (step.state.goal === undefined) proposing.timeoutAtMs = undefined;
  else if (restartsTimer || proposing.timeoutAtMs === undefined) {
    proposing.timeoutAtMs =
      turn.env.nowMs + timeoutMs(turn, proposing) * (0.75 + turn.env.random() / 2);
  }
  return step.outcome;
}
