/** Waiting for space: leaves a wish and a ticket for the agent, and sleeps until the agent wakes it. Without a ticket it polls. */
import {
  type AgentFile,
  isRunning,
  newBlockMs,
  type PoolWish,
  type RunPlace,
  type Shortage,
} from '@hedgerow/core/claims';
import { Asker, isLasting, shortageFor } from '@hedgerow/core/internal/noSpace';
import type { Port, PortTicket } from '../port.ts';

const firstPauseMs = 2;
const longestPauseMs = 50;

/** What all waits of one ADD share. */
export interface Waiting {
  readonly port: Port;
  readonly place: RunPlace;
  readonly agent: AgentFile | undefined;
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
  /** How long it had waited when the last search began. On a busy host a search can take seconds, and miss blocks that open meanwhile. */
  let searchedAtMs: number | undefined;
  const mayGrow = (pool: string): boolean =>
    agent?.pools[pool]?.reason === undefined && isRunning(port, agent);
  return (wish, { resting }) => {
    waiting.began ??= { ...now(), asker: new Asker(port) };
    began ??= hasFallback ? now() : waiting.began;
    const restingMs = resting > 0 && mayGrow(wish.pool.name) ? newBlockMs : 0;
    const limitMs = resting > 0 ? Math.min(waitMs, restingMs) : waitMs;
    const isOver = (searchedAtMs ?? 0) >= limitMs;
    const since = isOver ? undefined : began.wallMs;
    const { ticket, dueInMs } = waiting.began.asker.ask(place, wish, since);
    if (isOver) return false;
    const isSurveyed = wish.requested === undefined && searchedAtMs !== undefined;
    const shortage = isSurveyed ? shortageFor(port, place, wish, began.wallMs) : undefined;
    if (hasFallback ? shortage !== undefined : isLasting(shortage)) return false;
    const leftMs = limitMs - (port.nowMs() - began.atMs);
    if (leftMs > 0 && ticket !== undefined) ticket.sleepMs(Math.min(dueInMs, leftMs));
    else if (leftMs > 0) port.sleepMs(Math.min(pauseMs, leftMs));
    pauseMs = Math.min(longestPauseMs, pauseMs * 1.25);
    searchedAtMs = port.nowMs() - began.atMs;
    return true;
  };
}
