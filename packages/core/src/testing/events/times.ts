/** Nodes that are slow or stopped, and clocks that are wrong. */
import type { FaultEvent, World } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** For a while, a node processes each input slowly. */
export const slowNodeEvent: FaultEvent = defineFault(
  'slow',
  (cluster, [pick, slowMs = 0, lastsMs = 0]) => {
    const node = nodeAt(cluster, pick);
    node.slowMs = slowMs;
    cluster.after(lastsMs, () => {
      node.slowMs = 0;
    });
    return `${node.name} needs ${slowMs} ms a step for ${lastsMs} ms`;
  },
);

/** A node is suspended between two steps and resumes later, as after SIGSTOP or a live migration. */
export const pauseEvent: FaultEvent = defineFault('pause', (cluster, [pick, lastsMs = 0]) => {
  const node = nodeAt(cluster, pick);
  if (!node.isUp) return undefined;
  node.pausedUntilMs = Math.max(node.pausedUntilMs, cluster.nowMs + lastsMs);
  return `${node.name} is stopped for ${lastsMs} ms`;
});

/** A clock runs too fast or too slow for a while. */
export const clockSkewEvent: FaultEvent = defineFault(
  'clockSkew',
  (cluster, [pick, permille = 1_000, lastsMs = 0]) =>
    changeClockRate(cluster, pick, permille / 1_000, lastsMs),
);

/** A clock stops for a while. */
export const clockFreezeEvent: FaultEvent = defineFault(
  'clockFreeze',
  (cluster, [pick, lastsMs = 0]) => changeClockRate(cluster, pick, 0, lastsMs),
);

function changeClockRate(
  cluster: World,
  pick: number | undefined,
  rate: number,
  lastsMs: number,
): string {
  const node = nodeAt(cluster, pick);
  node.changeClock(rate, 0);
  cluster.after(lastsMs, () => {
    node.changeClock(1, 0);
  });
  return `the clock of ${node.name} runs at ${rate} for ${lastsMs} ms`;
}

/** A clock jumps ahead. */
export const clockJumpEvent: FaultEvent = defineFault(
  'clockJump',
  (cluster, [pick, aheadMs = 0]) => {
    const node = nodeAt(cluster, pick);
    node.changeClock(1, aheadMs);
    return `the clock of ${node.name} jumps ahead by ${aheadMs} ms`;
  },
);
