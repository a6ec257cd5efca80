/** Partitions, dropped connections, floods and refused dials. */
import { Random } from '../chance/index.ts';
import type { FaultEvent, Machine } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { isInNodeMask, nodeAt } from './pick.ts';

/** Two groups of nodes cannot reach each other. */
export const partitionEvent: FaultEvent = defineFault(
  'partition',
  (cluster, [sideSeed = 0, lastsMs = 0, disconnectDelayMs = 0, sideMask = 0]) => {
    const { links } = cluster;
    const random = new Random(sideSeed);
    const sideOfNode = cluster.nodes.map(({ index }) =>
      sideMask === 0 ? random.chance(0.5) : isInNodeMask(sideMask, index),
    );
    const pairs = cluster.nodes.flatMap((one, at) =>
      cluster.nodes.slice(at + 1).map((other) => [one, other] as const),
    );
    const separatedPairs = pairs.filter(
      ([one, other]) => sideOfNode[one.index] !== sideOfNode[other.index],
    );
    if (separatedPairs.length === 0) return undefined;
    for (const [one, other] of separatedPairs) {
      links.cut(one, other);
      links.cut(other, one);
    }
    cluster.after(disconnectDelayMs, () => {
      for (const [one, other] of separatedPairs)
        if (!links.isOpen(one, other)) links.disconnect(one, other);
    });
    cluster.after(lastsMs, () => {
      for (const [one, other] of separatedPairs) {
        links.mend(one, other);
        links.mend(other, one);
      }
    });
    const names = cluster.nodes.filter((node) => sideOfNode[node.index]).map((node) => node.name);
    return `partition of ${names.join(' ')} from the others for ${lastsMs} ms`;
  },
);

/** Messages between two nodes are lost in one direction. */
export const oneWayLossEvent: FaultEvent = defineFault(
  'oneWay',
  (cluster, [pick, otherPick, lastsMs = 0]) => {
    const from = nodeAt(cluster, pick);
    const to = nodeAt(cluster, otherPick);
    if (from === to) return undefined;
    cluster.links.cut(from, to);
    cluster.after(lastsMs, () => cluster.links.mend(from, to));
    return `${to.name} receives nothing from ${from.name} for ${lastsMs} ms`;
  },
);

/** One connection breaks and comes back. */
export const disconnect: FaultEvent = defineFault(
  'disconnect',
  (cluster, [pick, otherPick, lastsMs = 0]) => {
    const one = nodeAt(cluster, pick);
    const other = nodeAt(cluster, otherPick);
    if (!cluster.links.areLinked(one, other)) return undefined;
    cluster.links.disconnect(one, other);
    cluster.after(lastsMs, () => cluster.links.connect(one, other));
    return `${one.name} and ${other.name} lose their connection for ${lastsMs} ms`;
  },
);

/** The network delivers a hundred copies of a recent message at once. */
export const messageFloodEvent: FaultEvent = defineFault(
  'flood',
  (cluster, [pick = 0]) => `a flood of ${cluster.links.flood(pick, 100)}`,
);

/** A node takes no new connection. */
export const refuseDials: FaultEvent = defineFault(
  'refuseDials',
  (cluster, [pick, lastsMs = 0]) => {
    const node = nodeAt(cluster, pick);
    cluster.after(
      lastsMs,
      cluster.links.refuseDials(node, () => true),
    );
    return `${node.name} refuses dials for ${lastsMs} ms`;
  },
);

/** A node reaches its connection limit. Like a real agent, it still accepts its permanent peers. */
export const connectionLimitEvent: FaultEvent = defineFault(
  'connectionLimit',
  (cluster, [pick, lastsMs = 0, maxConnections = 0]) => {
    const { links } = cluster;
    const node = nodeAt(cluster, pick);
    const isRefused = ({ member }: Machine): boolean =>
      links.peersOf(node).length >= maxConnections &&
      node.state?.stayConnectedTo?.has(member) === false;
    cluster.after(lastsMs, links.refuseDials(node, isRefused));
    return `${node.name} is limited to ${maxConnections} connections for ${lastsMs} ms`;
  },
);
