/**
 * The reducer: takes one input, and returns the next state and the effects. A step has four parts:
 *
 * 1. The input goes to its module.
 * 2. The stages run, in the order of the table below. Most have nothing to do.
 * 3. All queued intents are committed together.
 * 4. The next tick is requested.
 *
 * The state is changed in place and returned; the caller keeps no copy. Everything external comes from `env`. Effects
 * are carried out in order; see `Effect` for what that order guarantees.
 */

import { alarm } from '../../diagnostics/index.ts';
import {
  applyHoldDownWaivers,
  applyResolutions,
  commitHeldBlocks,
  isStaleAnswer,
  quarantine,
  reopenClosedRanges,
} from '../blocks/index.ts';
import {
  advanceCensus,
  answerCensusIfReady,
  recordOwnAnswer,
  stopIfForceForgotten,
} from '../census/index.ts';
import { advanceCheckpoints } from '../checkpoints/index.ts';
import { startQueuedWrites } from '../commit/index.ts';
import type { Effect, Env, Input } from '../contract/index.ts';
import { addRequestedPool, endExchangeDeferral, retryDeferredGrants } from '../exchange/index.ts';
import { applyFences } from '../fences/index.ts';
import { advanceHandovers } from '../handover/index.ts';
import { advanceLeave, drainUnusedSpace } from '../leaving/index.ts';
import { announce, updateArrivals } from '../members/index.ts';
import { advanceNames } from '../names/index.ts';
import { updatePeers } from '../peering/index.ts';
import { applyPools } from '../pools/index.ts';
import { publishForgetConfirmations, publishOwnRecords } from '../recovery/index.ts';
import {
  bootWhenReady,
  disownOtherStarts,
  ensureGuardians,
  hasOwnQuorum,
  isEnlistDelayingWrites,
  isGuardianReviewDue,
  recoverFromIsolation,
  resumeRestoredRegister,
  retryOwnProposal,
  rewriteRegisterIfRequested,
} from '../register/index.ts';
import { ensureNamedRanges, expireRequests, seekFreeRanges } from '../requests/index.ts';
import { findAlarm, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import {
  advancePinning,
  ensureSupply,
  updateOfflineRecord,
  updateOfflineUse,
  updateSmallPools,
} from '../supply/index.ts';
import { advanceCopyConfirmation } from './connections.ts';
import { dispatchEvent } from './internalEvents.ts';
import { deliverLocalMessages, routeInput } from './routes.ts';
import { nextWakeMs } from './timers.ts';

/** The state after a step, and the effects for the shell to carry out. */
export interface StepResult {
  readonly state: NodeState;
  readonly effects: readonly Effect[];
}

/** Processes one input. Never throws for bad input, only for a bug in Hedgerow. */
export function step(state: NodeState, input: Input, env: Env): StepResult {
  const turn: Turn = {
    state: state,
    env,
    effects: [],
    localMessages: [],
    emit: dispatchEvent,
  };
  if (isStaleAnswer(turn.state, input)) return { state, effects: [] };
  routeInput(turn, input);
  deliverLocalMessages(turn);
  for (const { isDue = always, run } of stages) if (isDue(turn, input)) run(turn, input);
  commitQueuedWrites(turn);
  setTimer(turn, input);
  return { state, effects: turn.effects };
}

/** Work that every step does after its input. `orderReason` explains its position in the order. */
interface Stage {
  readonly run: (turn: Turn, input: Input) => void;
  /** Tells whether the stage runs in this step. By default it runs in every step. */
  readonly isDue?: (turn: Turn, input: Input) => boolean;
  readonly orderReason: string;
}

const always = (): boolean => true;

/** The order of the stages. Each may queue writes for `commitQueuedWrites`, which comes after them all. */
const stages: readonly Stage[] = [
  {
    run: advanceCheckpoints,
    orderReason: 'a checkpoint replaces the set that all other stages read',
  },
  {
    run: updateArrivals,
    orderReason: 'timeouts and the choice of guardians below depend on who is joining',
  },
  {
    run: applyPools,
    orderReason: "a pool's exclusions apply to the space that later stages open and grant",
  },
  {
    run: stopIfForceForgotten,
    orderReason: 'a force-forgotten member must stop before another stage queues a write',
  },
  {
    run: quarantineIfRevoked,
    orderReason: 'a revoked node closes its blocks before it opens another one',
  },
  {
    run: applyFences,
    orderReason: 'the stages below open blocks for addresses that are not fenced',
  },
  {
    run: resumeRestoredRegister,
    orderReason: 'a restored register is read before anything is written to it',
  },
  {
    run: disownOtherStarts,
    orderReason: 'peers learn of a clone before anything else that this step sends',
  },
  {
    run: advanceCopyConfirmation,
    orderReason: 'a copied state directory boots only after its peers have answered',
  },
  { run: bootWhenReady, orderReason: 'the boot is queued before the stages that need it' },
  {
    run: recoverFromIsolation,
    orderReason: 'its read of the register goes before the writes that the stages below queue',
  },
  {
    run: rewriteRegisterIfRequested,
    orderReason: 'it waits for no write that the stages below queue',
  },
  {
    run: applyResolutions,
    orderReason: 'regained blocks are counted before later stages open or request more',
  },
  {
    run: commitHeldBlocks,
    orderReason:
      'a block with a held address is committed before the stages below count free space',
  },
  {
    run: applyHoldDownWaivers,
    orderReason: 'the stages above decide whether this node may still end a hold-down',
  },
  {
    run: advancePinning,
    orderReason: 'the record of the offline blocks pins only what the latest statement lists',
  },
  {
    run: updateOfflineRecord,
    orderReason: 'the stages above decide what is in doubt, excluded, fenced or yielded',
  },
  {
    run: updateOfflineUse,
    orderReason: 'offline blocks open only after this step has found no reason to doubt them',
  },
  {
    run: advanceHandovers,
    orderReason: 'the stages above decide whether this node may still earmark or grant a block',
  },
  {
    run: advanceNames,
    orderReason: 'space bound to sticky names is not free for the stages below',
  },
  {
    run: addRequestedPool,
    orderReason: 'adding a pool needs the keystone, which a later stage may grant away',
  },
  {
    run: resumeExchange,
    orderReason: 'the stages above decide whether this node can accept space',
  },
  {
    run: runUpkeep,
    isDue: (turn, input) => needsUpkeep(input) || isTickLate(turn) || isLeavingPeer(turn.state),
    orderReason: 'commits, requests and leaving depend on the results of the input',
  },
  {
    run: retryOwnProposal,
    isDue: ({ state }) => isEnlistDelayingWrites(state),
    orderReason: 'a stalled change of guardians yields to the writes that the stages above queue',
  },
  {
    run: ensureGuardians,
    isDue: isGuardianReviewDue,
    orderReason:
      'the register moves to other guardians only while no write is under way, and the stages above queue writes',
  },
  {
    run: updatePeers,
    isDue: ({ state }) => state.arePeersStale,
    orderReason: 'the required peers depend on the guardians and the guarded registers',
  },
  {
    run: advanceCensus,
    orderReason: 'an heir may poll itself, so it sends its queries before it answers',
  },
  {
    run: (turn) => recordOwnAnswer(turn, answerCensusIfReady(turn)),
    orderReason: 'the answer to a census must reflect every write that this step has queued',
  },
  {
    run: publishForgetConfirmations,
    orderReason: 'the census above may have completed the command whose confirmation is published',
  },
  {
    run: publishOwnRecords,
    orderReason: 'current records are published together with the writes of this step',
  },
];

/**
 * Starts the queued writes. It loops because this node may be a guardian of its own register, whose vote arrives within
 * the step and may decide a write.
 */
function commitQueuedWrites(turn: Turn): void {
  startQueuedWrites(turn);
  while (turn.localMessages.length > 0) {
    deliverLocalMessages(turn);
    startQueuedWrites(turn);
  }
}

/** Requests the next tick if its time has changed, or if the previous request has just fired. */
function setTimer(turn: Turn, input: Input): void {
  const { state, env } = turn;
  const atMs = nextWakeMs(state, env);
  if (atMs === state.wakeAtMs && input.type !== 'tick') return;
  sliceOf(state, 'reducer').wakeAtMs = atMs;
  turn.effects.push({ type: 'wake', atMs });
}

/**
 * True for inputs that may change this node's free addresses. Messages do so only through a write, whose `persisted` is
 * such an input.
 */
function needsUpkeep(input: Input): boolean {
  return input.type !== 'gossip' && input.type !== 'message' && input.type !== 'disconnected';
}

/**
 * True if the input has overtaken a tick that is due, as on a busy host. This step then moves the timer past the deadlines
 * that have passed, so their work would wait for a later tick.
 */
function isTickLate({ state, env }: Turn): boolean {
  return state.wakeAtMs <= env.nowMs;
}

/** True while a program waits for its peer's leave, which any message may advance. */
function isLeavingPeer({ isLeaving, offline }: NodeState): boolean {
  return isLeaving && offline?.chosen !== undefined;
}

/** Accepts the grants and sends the requests that waited until this node could accept space. */
function resumeExchange(turn: Turn): void {
  if (!endExchangeDeferral(turn)) return;
  retryDeferredGrants(turn);
  ensureSupply(turn);
}

function runUpkeep(turn: Turn): void {
  announce(turn, !turn.state.booted && !hasOwnQuorum(turn.state));
  reopenClosedRanges(turn);
  if (turn.state.booted) ensureSupply(turn);
  else updateSmallPools(turn);
  ensureNamedRanges(turn);
  seekFreeRanges(turn);
  expireRequests(turn);
  advanceLeave(turn);
  drainUnusedSpace(turn);
}

// This section handles the revocation of this node by an authority.

/**
 * Quarantines a revoked node: members ignore it, and its space goes to others once it is forgotten. Called in every
 * step, because the revocation may be on disk at startup or arrive at any time.
 */
function quarantineIfRevoked(turn: Turn): void {
  const { state, env } = turn;
  const isAlarmRaised = findAlarm(turn, 'revoked', '') !== undefined;
  if (isAlarmRaised || !env.replica.admissions.isRevoked(state.member)) return;
  quarantine(turn, '', alarm('revoked', 'revoked', {}));
}
