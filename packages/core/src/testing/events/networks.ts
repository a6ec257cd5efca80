/** Partitions, dropped connections, floods and refused dials. */
import { Random } from '../chance/index.ts';
import type { FaultEvent, Machine } from '../contract/index.ts';
import { fault } from './define.ts';
import { isListed, nodeAt } from './pick.ts';

/** Two groups of nodes cannot reach each other. */
export const partition: FaultEvent = fault(
  'partition',
  (cluster, [groups = 0, lastsMs = 0, noticeMs = 0, oneSide = 0]) => {
    const { links } = cluster;
    const random = new Random(groups);
    const side = cluster.nodes.map(({ index }) =>
      oneSide === 0 ? random.chance(0.5) : isListed(oneSide, index),
    );
    const pairs = cluster.nodes.flatMap((one, at) =>
      cluster.nodes.slice(at + 1).map((other) => [one, other] as const),
    );
    const apart = pairs.filter(([one, other]) => side[one.index] !== side[other.index]);
    if (apart.length === 0) return undefined;
    for (const [one, other] of apart) {
      links.cut(one, other);
      links.cut(other, one);
    }
    cluster.after(noticeMs, () => {
      for (const [one, other] of apart) if (!links.isOpen(one, other)) links.disconnect(one, other);
    });
    cluster.after(lastsMs, () => {
      for (const [one, other] of apart) {
        links.mend(one, other);
        links.mend(other, one);
      }
    });
    const names = cluster.nodes.filter((node) => side[node.index]).map((node) => node.name);
    return `partition of ${names.join(' ')} from the others for ${lastsMs} ms`;
  },
);

/** Messages between two nodes are lost in one direction. */
export const oneWay: FaultEvent = fault('oneWay', (cluster, [pick, which, lastsMs = 0]) => {
  const from = nodeAt(cluster, pick);
  const to = nodeAt(cluster, which);
  if (from === to) return undefined;
  cluster.links.cut(from, to);
  cluster.after(lastsMs, () => cluster.links.mend(from, to));
  return `${to.name} does not hear ${from.name} for ${lastsMs} ms`;
});

/** One connection breaks and comes back. */
export const disconnect: FaultEvent = fault('disconnect', (cluster, [pick, which, lastsMs = 0]) => {
  const one = nodeAt(cluster, pick);
  const other = nodeAt(cluster, which);
  if (!cluster.links.areLinked(one, other)) return undefined;
  cluster.links.disconnect(one, other);
  cluster.after(lastsMs, () => cluster.links.connect(one, other));
  return `${one.name} and ${other.name} lose their connection for ${lastsMs} ms`;
});

/** The network delivers a hundred copies of a recent message at once. */
export const flood: FaultEvent = fault(
  'flood',
  (cluster, [pick = 0]) => `a flood of ${cluster.links.flood(pick, 100)}`,
);

/** A node takes no new connection. */
export const refuseDials: FaultEvent = fault('refuseDials', (cluster, [pick, lastsMs = 0]) => {
  const node = nodeAt(cluster, pick);
  cluster.after(
    lastsMs,
    cluster.links.refuseDials(node, () => true),
  );
  return `${node.name} refuses dials for ${lastsMs} ms`;
});

/** A node reaches its connection limit. Like a real agent, it still accepts its permanent peers. */
export const connectionLimit: FaultEvent = fault(
  'connectionLimit',
  (cluster, [pick, lastsMs = 0, maxConnections = 0]) => {
    const { links } = cluster;
    const node = nodeAt(cluster, pick);
    const isRefused = ({ member }: Machine): boolean =>
      links.peersOf(node).length >= maxConnections &&
      node.state?.stayConnectedTo?.has(member) === false;
    cluster.after(lastsMs, links.refuseDials(node, isRefused));
    return `${node.name} has room for ${maxConnections} connections for ${lastsMs} ms`;
  },
);
