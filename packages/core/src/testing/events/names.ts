/** Workloads with sticky names move between nodes. */
import type { FaultEvent } from '../contract/index.ts';
import { nodeAt, rateOf } from './pick.ts';

/** The container of a name starts on a node. Its previous one stops at the same moment, or later. */
export const moveName: FaultEvent = {
  name: 'moveName',
  hourly: rateOf('moveName'),
  draw: (random) => [
    random.below(1024),
    random.below(6),
    random.chance(0.5) ? 0 : Math.round(random.scaled(10, 20_000)),
  ],
  play(cluster, [pick, which = 0, overlapMs = 0]) {
    const node = nodeAt(cluster, pick);
    const name = `vm${which}`;
    for (const { containers } of cluster.nodes) {
      for (const old of containers.running.filter((each) => each.name === name)) {
        const stop = (): void => {
          const at = containers.running.indexOf(old);
          if (at >= 0) containers.del(at);
        };
        if (overlapMs === 0) stop();
        else cluster.after(overlapMs, stop);
      }
    }
    node.containers.add(name);
    return `${name} starts on ${node.name}, and stops elsewhere after ${overlapMs} ms`;
  },
};
