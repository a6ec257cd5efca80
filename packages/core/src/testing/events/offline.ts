/** The events of an edge site: machines reboot while they are cut off, and operators change `--offline-blocks`. */
import type { FaultEvent } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * The wall clock's error after the reboot, keyed by the event's last argument. A clock that is behind by less than the
 * downtime is left out, because that is a documented limit.
 */
const clockErrorsMs: Readonly<Record<number, number>> = { 6: -1e12, 7: 86_400_000 };

/** Containers start after each of these times since the agent's start. Milliseconds. */
const containerStartDelaysMs = [1_000, 8_000, 40_000, 300_000];

/** A machine loses its uplink and its power. The uplink returns `lastsMs` after the agent has started again. */
export const rebootCutOffEvent: FaultEvent = defineFault(
  'rebootCutOff',
  (cluster, [pick, downMs = 0, lastsMs = 0, clock = 0]) => {
    const { links } = cluster;
    const node = nodeAt(cluster, pick);
    if (node.isGone) return undefined;
    const others = cluster.nodes.filter((each) => each !== node);
    for (const other of others) {
      links.cut(node, other);
      links.cut(other, node);
    }
    node.crash('reboot', true);
    node.containers.reboot();
    node.wallErrorMs = clockErrorsMs[clock] ?? 0;
    const scheduleUnlessHealed = (delayMs: number, callback: () => void): void =>
      cluster.after(downMs + delayMs, () => cluster.healedAtMs === undefined && callback());
    scheduleUnlessHealed(0, () => node.start());
    for (const atMs of containerStartDelaysMs)
      scheduleUnlessHealed(atMs, () => node.containers.add());
    scheduleUnlessHealed(lastsMs, () => {
      node.wallErrorMs = 0;
      for (const other of others) {
        links.mend(node, other);
        links.mend(other, node);
      }
    });
    return `${node.name} reboots for ${downMs} ms, and is cut off for ${lastsMs} ms more`;
  },
);

/** An agent is killed, and starts with another number of offline blocks. */
export const setOfflineBlocksEvent: FaultEvent = defineFault(
  'setOffline',
  (cluster, [pick, blocks = 0, downMs = 0]) => {
    const node = nodeAt(cluster, pick);
    if (!node.isUp) return undefined;
    node.crash('crash', false);
    node.offlineBlocks = blocks;
    cluster.after(downMs, () => node.start());
    return `the agent of ${node.name} restarts with ${blocks} offline blocks`;
  },
);
