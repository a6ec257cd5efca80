/** The events in which container runtimes start and stop containers, repeat calls and abandon them. */
import { bitsOf, formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { blockKey } from '../../cluster/state/index.ts';
import type { FaultEvent, Machine } from '../contract/index.ts';
import { containerHoldings } from './containerSpace.ts';
import { defineFault, eventDeclaration } from './define.ts';
import { nodeAt } from './pick.ts';

/** The simulated plugin waits up to `addTimeoutMs` for an address, and repeats its request every `retryIntervalMs`. */
const addTimeoutMs = 5_000;
const retryIntervalMs = 200;

/**
 * Requests an address from the agent repeatedly, until its block is open on the node or the plugin's wait is over. The
 * address is not allocated.
 */
export function waitForAddress(node: Machine, name: string, requested: Cidr): void {
  const { cluster } = node;
  const untilMs = cluster.nowMs + addTimeoutMs;
  const sendRequest = (): void => {
    const pool = node.state?.pools.get(name);
    if (pool === undefined || cluster.nowMs >= untilMs) return;
    const block = formatPrefix(blockOf(bookPool(pool), prefixOf(requested)));
    if (node.state?.blocks.get(blockKey(name, block))?.phase === 'open') return;
    node.take({ type: 'wanted', pool: name, requested });
    cluster.after(retryIntervalMs, sendRequest);
  };
  sendRequest();
}

/** The runtime of one node starts some containers, with an ADD for each. */
export const addContainersEvent: FaultEvent = {
  ...eventDeclaration('add'),
  hourly: (_, random) => random.scaled(5, 500),
  play(cluster, [pick, count = 1]) {
    const node = nodeAt(cluster, pick);
    for (let each = 0; each < count; each += 1) node.containers.add();
    return `${node.name} starts ${count} containers`;
  },
};

/** The runtime of one node stops some containers, with a DEL for each. */
export const delContainersEvent: FaultEvent = {
  ...eventDeclaration('del'),
  hourly: (_, random) => random.scaled(5, 500),
  play(cluster, [pick, containerPick = 0, count = 1]) {
    const node = nodeAt(cluster, pick);
    const { containers } = node;
    const runningCount = containers.running.length;
    if (runningCount === 0) return undefined;
    for (let each = 0; each < count; each += 1) containers.del(containerPick);
    return `${node.name} stops ${runningCount - containers.running.length} containers`;
  },
};

/** The workload of drawn scripts. A listed script may use these events even if its run's `faultEvents` omit them. */
export const workloadEvents: readonly FaultEvent[] = [addContainersEvent, delContainersEvent];

/** The runtime repeats the ADD of a running container. */
export const repeatAddEvent: FaultEvent = {
  ...eventDeclaration('addAgain'),
  hourly: () => 10,
  play(cluster, [pick, containerPick = 0]) {
    const node = nodeAt(cluster, pick);
    node.containers.addAgain(containerPick);
    return `${node.name} repeats an ADD`;
  },
};

/** The runtime repeats the DEL of a stopped container. */
export const repeatDelEvent: FaultEvent = {
  ...eventDeclaration('delAgain'),
  hourly: () => 10,
  play(cluster, [pick, containerPick = 0]) {
    const node = nodeAt(cluster, pick);
    node.containers.delAgain(containerPick);
    return `${node.name} repeats a DEL`;
  },
};

/** A container is stopped and started under another id. */
export const recreateContainerEvent: FaultEvent = {
  ...eventDeclaration('retry'),
  hourly: () => 10,
  play(cluster, [pick, containerPick = 0]) {
    const node = nodeAt(cluster, pick);
    node.containers.retry(containerPick);
    return `${node.name} starts a container again under a new id`;
  },
};

/**
 * Starts several hundred containers on one node, and stops them minutes later. The node gets space from several donors,
 * and can then grant adjacent pieces that have different records.
 */
export const containerSurgeEvent: FaultEvent = defineFault(
  'surge',
  (cluster, [pick, count = 1, lastsMs = 0]) => {
    const node = nodeAt(cluster, pick);
    const { containers } = node;
    for (let each = 0; each < count; each += 1) containers.add();
    cluster.after(lastsMs, () => {
      for (let each = 0; each < count; each += 1) containers.del(each);
    });
    return `${node.name} starts ${count} containers for ${lastsMs} ms`;
  },
);

/** A container requests a specific address, in a block of any node. */
export const requestAddressEvent: FaultEvent = defineFault(
  'seek',
  (cluster, [pick, other = 0, holdingPick = 0]) => {
    const node = nodeAt(cluster, pick);
    // In half of the events, request an address of a disconnected node, if there is one, so that its guardians must
    // reclaim the block.
    const disconnected = cluster.nodes.filter(
      (each) => each !== node && !cluster.links.areLinked(node, each),
    );
    const disconnectedOwner =
      other % 2 === 0 ? disconnected[(other / 2) % disconnected.length] : undefined;
    const holdings = containerHoldings(disconnectedOwner ?? nodeAt(cluster, other));
    const holding = holdings[holdingPick % Math.max(1, holdings.length)];
    if (!node.isUp || holding === undefined) return undefined;
    const { family, value } = prefixOf(holding.prefix);
    const requested = formatPrefix({ family, value, length: bitsOf(family) });
    waitForAddress(node, holding.pool, requested);
    return `${node.name} needs ${requested}`;
  },
);
