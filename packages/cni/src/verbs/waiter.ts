/**
 * Waits for space: leaves a block request and a ticket, and sleeps until the agent wakes it. Without a ticket it polls.
 */
import {
  type AgentFile,
  agentSocketPath,
  areaPath,
  BlockRequester,
  isRunning,
  type PoolRequest,
  type RunPlace,
  readAgent,
  type Shortage,
  WaitBudget,
  wakeupTicketsPath,
} from '@hedgerow/core/internal/claims';
import type { Port, PortTicket } from '../port.ts';

const firstPauseMs = 2;
const maxPauseMs = 50;
/** An ADD that the agent will wake searches again after this time, in case the agent has died. */
const maxSleepMs = 5_000;
/** This many waiting ADDs count as a burst, which can starve the agent of CPU for seconds. */
const minWaitingAddsInBurst = 32;
/** How long an ADD of a burst waits if the network sets no `waitMs`. */
const burstWaitMs = 30_000;

/** The state that one ADD keeps across all its waits for a block. */
export interface WaitState {
  readonly port: Port;
  readonly place: RunPlace;
  readonly agent: AgentFile | undefined;
  /** True if the network sets no `waitMs`, so that the wait may be longer in a burst. */
  readonly mayExtend?: boolean;
  /**
   * The state of the wait. It is created at the first wait, so ADDs that never wait do not pay for it. The caller must
   * call `budget.requester.end()`.
   */
  budget?: WaitBudget<PortTicket>;
}

/** Returns a function that sleeps and returns true, or returns false when `WaitBudget` ends the wait. `waitMs` covers all pools of one ADD. */
export function createSpaceWaiter(
  waitState: WaitState,
  waitMs: number,
): (request: PoolRequest, shortage: Shortage) => boolean {
  const { port, place, agent } = waitState;
  let pauseMs = firstPauseMs;
  let mayExtend = waitState.mayExtend;
  let willBeWoken: boolean | undefined;
  return (request, shortage) => {
    waitState.budget ??= new WaitBudget(port, () => port.nowMs(), new BlockRequester(port), waitMs);
    const { budget } = waitState;
    const pause = budget.pause(place, agent, request, shortage);
    if (!pause) return false;
    const { ticket, dueInMs, leftMs } = pause;
    willBeWoken ??= isRunning(port, agent);
    const sleepMs = willBeWoken && !request.requested ? maxSleepMs : dueInMs;
    if (leftMs > 0) (ticket ?? port).sleepMs(Math.min(ticket ? sleepMs : pauseMs, leftMs));
    pauseMs = Math.min(maxPauseMs, pauseMs * 1.25);
    if (budget.recordWake() >= waitMs && mayExtend) {
      mayExtend = false;
      if (shouldExtendWait(waitState, request, waitMs)) budget.waitMs = burstWaitMs;
    }
    return true;
  };
}

/**
 * True if the ADD should wait longer than usual. That holds if many ADDs are waiting, if its sticky address is moving
 * to this node, or if other ADDs took the blocks that opened meanwhile. The agent must also be running, and must have
 * reported no obstacle.
 */
function shouldExtendWait(
  { port, place }: WaitState,
  { pool, requested, isMoving }: PoolRequest,
  waitMs: number,
): boolean {
  const tickets = port.files.readdir(wakeupTicketsPath(place));
  const blocksDirStat = port.files.lstat(areaPath(place, pool.name, 'blocks'));
  if (typeof tickets === 'string' || typeof blocksDirStat === 'string') return false;
  const isSpaceExpected = requested ? isMoving : port.wallMs() - blocksDirStat.mtimeMs < waitMs;
  if (tickets.length < minWaitingAddsInBurst && !isSpaceExpected) return false;
  const read = readAgent(port, place);
  const agent = read.ok ? read.value : undefined;
  const { isBlocked, shortage } = agent?.pools[pool.name] ?? {};
  if (!agent?.ready || isBlocked || shortage) return false;
  return isRunning(port, agent) || port.isListening?.(agentSocketPath(place.root)) === true;
}
