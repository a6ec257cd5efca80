/** Waiting for space: leaves a wish for the agent, then looks again, soon at first, up to a limit. */
import { overlaps } from '@hedgerow/core/address';
import {
  type AgentFile,
  askForBlock,
  isRunning,
  newBlockMs,
  type PoolWish,
  type RunPlace,
  type Shortage,
} from '@hedgerow/core/claims';
import { isLasting, renewMsOf, shortageFor } from '@hedgerow/core/internal/noSpace';
import type { Port } from '../port.ts';

const firstPauseMs = 2;
const longestPauseMs = 50;
/** The agent needs at least this long to ask other nodes and report their answers. */
const surveyMs = 20;

/**
 * Gives a function that waits a little and says true, or false when `waitMs` have passed in all, over all
 * pools of one ADD. Where addresses rest it says false as soon as no new block is to be expected. It also says false once
 * the agent has found that no other node has a block to spare. `hasFallback`: it does not wait for a cooldown or an unreachable node either.
 */
export function waiter(
  port: Port,
  place: RunPlace,
  waitMs: number,
  agent: AgentFile | undefined,
  hasFallback = false,
): (wish: PoolWish, shortage: Shortage) => boolean {
  const startMs = port.nowMs();
  const startWallMs = port.wallMs();
  let pauseMs = firstPauseMs;
  const renewAt = new Map<string, number>();
  const mayGrow = (pool: string): boolean =>
    agent?.pools[pool]?.reason === undefined && isRunning(port, agent);
  return ({ pool, excluded, requested }, { resting }) => {
    // Looking takes time as well, where many addresses are excluded.
    const waitedMs = port.nowMs() - startMs;
    if (waitedMs >= (renewAt.get(pool.name) ?? 0)) {
      const near = excluded.filter((prefix) => overlaps(prefix, pool.prefix));
      askForBlock(port.files, place, pool.name, { excluded: near, requested });
      renewAt.set(pool.name, waitedMs + renewMsOf(pool));
    }
    const rested = mayGrow(pool.name) ? newBlockMs : 0;
    const limitMs = resting > 0 ? Math.min(waitMs, rested) : waitMs;
    if (waitedMs >= limitMs) return false;
    const isSurveyed = requested === undefined && waitedMs >= surveyMs;
    const shortage = isSurveyed
      ? shortageFor(port, place, { pool, excluded }, startWallMs)
      : undefined;
    if (hasFallback ? shortage !== undefined : isLasting(shortage)) return false;
    const pause = Math.min(pauseMs, limitMs - waitedMs);
    port.sleepMs(pause);
    pauseMs = Math.min(longestPauseMs, pauseMs * 1.25);
    return true;
  };
}
