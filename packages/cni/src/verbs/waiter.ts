/** Waiting for space: leaves a wish and a ticket for the agent, and sleeps until the agent wakes it. Without a ticket it polls. */
import {
  type AgentFile,
  isRunning,
  newBlockMs,
  type PoolWish,
  type RunPlace,
  readAgent,
  type Shortage,
} from '@hedgerow/core/claims';
import {
  Asker,
  agentSocketPath,
  isLasting,
  shortageFor,
  ticketsPath,
} from '@hedgerow/core/internal/noSpace';
import type { Port, PortTicket } from '../port.ts';

const firstPauseMs = 2;
const longestPauseMs = 50;
/** An ADD that the agent will wake searches again after this time, in case the agent has died. */
const longestSleepMs = 5_000;
/** So many waiting ADDs are a burst, which can keep the agent from the CPU for seconds. */
const burstSize = 32;
/** How long an ADD of a burst waits if the network sets no `waitMs`. */
const burstWaitMs = 30_000;

/** What all waits of one ADD share. */
export interface Waiting {
  readonly port: Port;
  readonly place: RunPlace;
  readonly agent: AgentFile | undefined;
  /** True if the network sets no `waitMs`, so that the wait may be longer in a burst. */
  readonly mayExtend?: boolean;
  /** Set at the first wait, so that an ADD that finds an address pays nothing for it. The caller ends the asker. */
  began?: Began & { readonly asker: Asker<PortTicket> };
}

/** The start of a wait, by the monotonic clock and by the wall clock. */
interface Began {
  readonly atMs: number;
  readonly wallMs: number;
}

/**
 * Returns a function that sleeps and returns true, or returns false once a search that began after `waitMs` has failed. That time
 * covers all pools of one ADD. Where addresses are in cooldown it returns false as soon as no new block is to be expected. It also
 * does once the agent has found that no other node has a block to spare.
 *
 * `hasFallback`: it does not wait for a cooldown or an unreachable node either, and `waitMs` counts from its own first wait.
 */
export function waiter(
  waiting: Waiting,
  waitMs: number,
  hasFallback = false,
): (wish: PoolWish, shortage: Shortage) => boolean {
  const { port, place, agent } = waiting;
  const now = (): Began => ({ atMs: port.nowMs(), wallMs: port.wallMs() });
  let began: Began | undefined;
  let pauseMs = firstPauseMs;
  let mayExtend = waiting.mayExtend === true && !hasFallback;
  let isServed: boolean | undefined;
  let mostMs = waitMs;
  /** How long it had waited when the last search began. On a busy host a search can take seconds, and miss blocks that open meanwhile. */
  let searchedAtMs: number | undefined;
  const mayGrow = (pool: string): boolean =>
    agent?.pools[pool]?.reason === undefined && isRunning(port, agent);
  return (wish, { resting }) => {
    waiting.began ??= { ...now(), asker: new Asker(port) };
    began ??= hasFallback ? now() : waiting.began;
    const restingMs = resting > 0 && mayGrow(wish.pool.name) ? newBlockMs : 0;
    const limitMs = resting > 0 ? Math.min(mostMs, restingMs) : mostMs;
    const isOver = (searchedAtMs ?? 0) >= limitMs;
    const since = isOver ? undefined : began.wallMs;
    const { ticket, dueInMs } = waiting.began.asker.ask(place, wish, since);
    if (isOver) return false;
    const isSurveyed = wish.requested === undefined && searchedAtMs !== undefined;
    const shortage = isSurveyed ? shortageFor(port, place, wish, began.wallMs) : undefined;
    if (hasFallback ? shortage !== undefined : isLasting(shortage)) return false;
    const leftMs = limitMs - (port.nowMs() - began.atMs);
    isServed ??= agent?.wakesWaiters === true && isRunning(port, agent);
    const sleepMs = isServed && wish.requested === undefined ? longestSleepMs : dueInMs;
    if (leftMs > 0 && ticket !== undefined) ticket.sleepMs(Math.min(sleepMs, leftMs));
    else if (leftMs > 0) port.sleepMs(Math.min(pauseMs, leftMs));
    pauseMs = Math.min(longestPauseMs, pauseMs * 1.25);
    searchedAtMs = port.nowMs() - began.atMs;
    if (mayExtend && searchedAtMs >= mostMs) {
      mayExtend = false;
      if (isBurst(waiting, wish.pool.name)) mostMs = burstWaitMs;
    }
    return true;
  };
}

/** True if many ADDs wait for an agent that is alive and has reported no obstacle. */
function isBurst({ port, place }: Waiting, pool: string): boolean {
  const tickets = port.files.readdir(ticketsPath(place));
  if (typeof tickets === 'string' || tickets.length < burstSize) return false;
  const read = readAgent(port, place);
  const agent = read.ok ? read.value : undefined;
  const { isBlocked, shortage } = agent?.pools[pool] ?? {};
  if (agent?.ready !== true || isBlocked === true || shortage !== undefined) return false;
  return isRunning(port, agent) || port.isListening?.(agentSocketPath(place.root)) === true;
}
