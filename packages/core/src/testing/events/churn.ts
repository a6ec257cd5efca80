/** The events in which guardians are replaced or lose their connections at intervals below the reclaim delay. */
import type { FaultEvent } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeDeathEvent } from './departures.ts';
import { nodeAt } from './pick.ts';

/** The most nodes in one run, including dead ones. */
const maxTotalNodes = 96;

/** An autoscaler replaces a machine without `leave` or `forget`. */
export const churn: FaultEvent = defineFault('churn', (cluster, args) => {
  const deathDescription =
    cluster.nodes.length < maxTotalNodes ? nodeDeathEvent.play(cluster, args) : undefined;
  if (deathDescription === undefined) return undefined;
  cluster.tried.add('die');
  const joiningNode = cluster.addNode();
  joiningNode.start();
  return `${deathDescription}, and ${joiningNode.name} joins`;
});

/**
 * A node loses all its connections several times. Between outages it is connected for a third of an outage's length.
 */
export const flappingLinksEvent: FaultEvent = defineFault(
  'flap',
  (cluster, [pick, downMs = 0, times = 0]) => {
    const { links } = cluster;
    const node = nodeAt(cluster, pick);
    const others = cluster.nodes.filter((other) => other !== node);
    const startOutage = (remainingOutages: number): void => {
      if (remainingOutages === 0 || cluster.healedAtMs !== undefined) return;
      for (const other of others) {
        links.cut(node, other);
        links.cut(other, node);
        links.disconnect(node, other);
      }
      cluster.after(downMs, () => {
        for (const other of others) {
          links.mend(node, other);
          links.mend(other, node);
        }
        cluster.after(downMs / 3, () => startOutage(remainingOutages - 1));
      });
    };
    cluster.tried.add('partition');
    startOutage(times);
    return `${node.name} loses its links ${times} times for ${downMs} ms`;
  },
);
