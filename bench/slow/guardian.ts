// A healthy host's writes once its quorum needs a guardian with a slow disk.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { startSlowGuardian } from '../../tests/support/slowGuardian.ts';
import type { Programs } from '../../tests/support/testNode.ts';
import { until } from '../../tests/support/until.ts';
import { median } from '../page.ts';

export const syncDelayMs = 500;
export const earlierWrites = 40;

/** Resolves to the seconds of the first write after the healthy guardian's death, and the median of five more. */
export async function timeWrites(
  cleanup: Cleanup,
  programs: Programs,
  pauseMs: number,
): Promise<readonly number[]> {
  const { disk, healthy, write } = await startSlowGuardian(cleanup, programs);
  disk.setDelay(syncDelayMs);
  for (let n = 0; n < earlierWrites; n += 1) {
    await write(`device${n}`);
    await sleep(pauseMs);
  }
  await healthy.kill();
  const seconds: number[] = [];
  for (let n = 0; n < 6; n += 1) {
    const begunMs = performance.now();
    await until('a write succeeds', () => write(`next${n}`), 600_000);
    seconds.push((performance.now() - begunMs) / 1000);
  }
  return [...seconds.slice(0, 1), median(seconds.slice(1))];
}
