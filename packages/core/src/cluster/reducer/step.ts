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
  applyResolutions,
  heldDue,
  isStaleAnswer,
  quarantine,
  waiversDue,
} from '../blocks/index.ts';
import { answerOwn, censusDue, countDue, overruledDue } from '../census/index.ts';
import { checkpointsDue } from '../checkpoints/index.ts';
import { flush } from '../commit/index.ts';
import type { Effect, Env, Input } from '../contract/index.ts';
import { addWanted, endDeferral, retryWaiting } from '../exchange/index.ts';
import { fencesDue } from '../fences/index.ts';
import { handoversDue } from '../handover/index.ts';
import { drainSpaceDue, leaveDue } from '../leaving/index.ts';
import { announce } from '../members/index.ts';
import { namesDue } from '../names/index.ts';
import { peersDue } from '../peering/index.ts';
import { poolsDue } from '../pools/index.ts';
import { confirmationsDue, unpublishedDue } from '../recovery/index.ts';
import {
  bootWhenReady,
  canTake,
  disownRivals,
  ensureGuardians,
  isGuardianReviewDue,
  isolationDue,
  resumeRestoredRegister,
  rewriteDue,
} from '../register/index.ts';
import { requestsDue } from '../requests/index.ts';
import { alarmOf, type NodeState, sliceOf, stateOf, type Turn } from '../state/index.ts';
import {
  ensureAll,
  offlineUseDue,
  pinsDue,
  smallPoolsDue,
  updateOfflineRecord,
} from '../supply/index.ts';
import { copyDue } from './connections.ts';
import { dispatchEvent } from './happenings.ts';
import { route, workOff } from './routes.ts';
import { nextWakeMs } from './timetable.ts';

/** The state after a step, and the effects for the shell to carry out. */
export interface StepResult {
  readonly state: NodeState;
  readonly effects: readonly Effect[];
}

/** Processes one input. Never throws for bad input, only for a bug in Hedgerow. */
export function step(state: NodeState, input: Input, env: Env): StepResult {
  const turn: Turn = { state: stateOf(state), env, effects: [], local: [], happens: dispatchEvent };
  if (isStaleAnswer(turn.state, input)) return { state, effects: [] };
  route(turn, input);
  workOff(turn);
  for (const { isDue = always, does } of stages) if (isDue(turn, input)) does(turn, input);
  commit(turn);
  setTimer(turn, input);
  return { state, effects: turn.effects };
}

/** Work that every step does after its input. `because` explains its position in the order. */
interface Stage {
  readonly does: (turn: Turn, input: Input) => void;
  /** Tells whether the stage runs in this step. By default it runs in every step. */
  readonly isDue?: (turn: Turn, input: Input) => boolean;
  readonly because: string;
}

const always = (): boolean => true;

/** The order of the stages. Each may queue writes for `commit`, which comes after them all. */
const stages: readonly Stage[] = [
  {
    does: checkpointsDue,
    because: 'a checkpoint replaces the set that all other stages read',
  },
  {
    does: poolsDue,
    because: 'what a pool excludes counts for all that the other stages open and give',
  },
  {
    does: overruledDue,
    because:
      'a member that was given up writes nothing any more: it ends before another stage queues a write',
  },
  {
    does: revokedDue,
    because: 'a node that is no member any more closes its blocks before it opens another one',
  },
  {
    does: fencesDue,
    because: 'the stages below open blocks for addresses that are not fenced',
  },
  {
    does: resumeRestoredRegister,
    because: 'a register that was given back is read before anything is written to it',
  },
  {
    does: disownRivals,
    because: 'peers learn of a clone before anything else that this step sends',
  },
  { does: copyDue, because: 'a copied state directory boots only after its peers have answered' },
  { does: bootWhenReady, because: 'what needs a booted node comes after its boot is queued' },
  {
    does: isolationDue,
    because: 'its read of the register goes before the writes that the stages below queue',
  },
  { does: rewriteDue, because: 'it waits for no write that the stages below queue' },
  {
    does: applyResolutions,
    because:
      "blocks that are this node's again are counted by the stages that open and ask for others",
  },
  {
    does: heldDue,
    because: 'a block with a held address is committed before the stages below count free space',
  },
  {
    does: waiversDue,
    because: 'the stages above decide whether this node may still end a hold-down',
  },
  {
    does: pinsDue,
    because: 'the record of the offline blocks pins only what the latest statement lists',
  },
  {
    does: updateOfflineRecord,
    because: 'the stages above decide what is in doubt, excluded, fenced or yielded',
  },
  {
    does: offlineUseDue,
    because: 'offline blocks open only after this step has found no reason to doubt them',
  },
  {
    does: handoversDue,
    because: 'the stages above decide whether this node may still promise or grant a block',
  },
  {
    does: namesDue,
    because: 'what is kept for names is not free space for the stages below',
  },
  {
    does: addWanted,
    because: 'the keystone is looked for before what follows gives it away',
  },
  {
    does: resumeExchange,
    because: 'the stages above decide whether this node can accept space',
  },
  {
    does: upkeep,
    isDue: (_, input) => needsUpkeep(input),
    because: 'commits, requests and leaving follow from what came in',
  },
  {
    does: ensureGuardians,
    isDue: isGuardianReviewDue,
    because:
      'the register moves to other guardians only while no write is under way, and the stages above queue writes',
  },
  {
    does: peersDue,
    isDue: ({ state }) => state.arePeersStale,
    because: 'whom this node must hear follows from who keeps its register, and whose it keeps',
  },
  {
    does: censusDue,
    because: 'an heir asks before this node, which may be asked as well, answers',
  },
  {
    does: (turn) => answerOwn(turn, countDue(turn)),
    because: 'the answer to a census must know of every write that this step has queued',
  },
  {
    does: confirmationsDue,
    because: 'the census above may have completed the command that confirms',
  },
  {
    does: unpublishedDue,
    because: 'records in force go into the set together with what this step writes',
  },
];

/**
 * Starts the queued writes. It loops because this node may be a guardian of its own register, whose vote arrives within
 * the step and may decide a write.
 */
function commit(turn: Turn): void {
  flush(turn);
  while (turn.local.length > 0) {
    workOff(turn);
    flush(turn);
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

/** Accepts the grants and sends the requests that waited until this node could accept space. */
function resumeExchange(turn: Turn): void {
  if (!endDeferral(turn)) return;
  retryWaiting(turn);
  ensureAll(turn);
}

function upkeep(turn: Turn): void {
  announce(turn, !turn.state.booted && !canTake(turn.state));
  if (turn.state.booted) ensureAll(turn);
  else smallPoolsDue(turn);
  requestsDue(turn);
  leaveDue(turn);
  drainSpaceDue(turn);
}

// This section handles the revocation of this node by an authority.

/**
 * Quarantines a revoked node: members ignore it, and its space goes to others once it is forgotten. Called in every
 * step, because the revocation may be on disk at startup or arrive at any time.
 */
function revokedDue(turn: Turn): void {
  const { state, env } = turn;
  const isAlarmRaised = alarmOf(turn, 'revoked', '') !== undefined;
  if (isAlarmRaised || !env.replica.admissions.isRevoked(state.member)) return;
  quarantine(turn, '', alarm('revoked', 'revoked', {}));
}
