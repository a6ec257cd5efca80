// Situations for pinned blocks. Each says what is wrong, or nothing.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const yearMs = 365 * 86_400_000;
const tuning = {
  heartbeatMs: 10_000,
  reclaimMs: 10 * minute,
  forgetRestMs: 2 * minute,
  withdrawAfterMs: 10_000,
  lowFree: 1,
  highFree: 2,
};
/** 32 blocks of four addresses, so that a few containers fill the pool. */
const pools = [
  { name: 'default', prefix: '10.32.0.0/25', blockLength: 30, subnet: 'pool' as const },
];

type Overrides = Pick<ClusterOptions, 'checkpoints'>;

/** Nodes that pin one block each. `edge` is the last. */
function setUp(
  sim: Simulator,
  size: number,
  overrides: Overrides = {},
): { cluster: Cluster; edge: SimNode } {
  const options = { offlineBlocks: 1, pinsBlocks: true, featureLevels: [5], pools, tuning };
  const cluster = startCluster(sim, 7, size, { ...options, ...overrides });
  return { cluster, edge: nodeAt(cluster, size - 1) };
}

const pinsOf = ({ disk }: SimNode): string[] =>
  (disk.offline?.pinned ?? []).map(({ prefix }) => prefix);

const runningNodes = ({ nodes }: Cluster): SimNode[] => nodes.filter(({ isUp }) => isUp);

/** The living node that has this block in hold-down. */
function heirOf(cluster: Cluster, block: string | undefined): SimNode | undefined {
  return runningNodes(cluster).find(({ disk }) =>
    disk.register.estate.holdings.some(({ prefix, use }) => prefix === block && use === 'resting'),
  );
}

/** The machine dies and is forgotten. Returns after the hold-down. */
function killAndForget(sim: Simulator, node: SimNode, now: boolean = false): void {
  const { cluster } = node;
  sim.bury(node, 'die');
  wait(cluster, minute);
  forgetAndWait(sim, node, now);
}

function forgetAndWait(sim: Simulator, { cluster, member }: SimNode, now: boolean): void {
  cluster.tried.add('forget');
  sim.tellForget(cluster.nodes.find(({ isUp }) => isUp) as SimNode, member, now);
  wait(cluster, 5 * minute);
}

/** How many of so many new containers get an address. */
function startContainers({ containers, cluster }: SimNode, count: number): number {
  const before = containers.running.length;
  for (let each = 0; each < count; each += 1) containers.add();
  wait(cluster, 6_000);
  return containers.running.length - before;
}

/** The living nodes take all addresses that they can get. Returns how many. */
function fill(cluster: Cluster): number {
  let sum = 0;
  for (let round = 0; round < 40; round += 1)
    for (const node of runningNodes(cluster)) sum += startContainers(node, 3);
  return sum;
}

/** Boots a machine that is cut off. Returns how many containers start on it. */
function bootAlone(node: SimNode, clockErrorMs: number): number {
  const { cluster } = node;
  for (const other of cluster.nodes) if (other !== node) cutLink(cluster, node, other);
  if (node.isUp) node.crash('reboot', true);
  node.containers.reboot();
  Object.assign(node, { buriedBy: undefined, isGone: false, isDead: false });
  cluster.returned.add(node.member);
  node.wallErrorMs = clockErrorMs;
  node.start();
  wait(cluster, 20_000);
  return startContainers(node, 6);
}

/** A year passes, the others fill the pool, and the lost machine boots with one clock after another. */
function checkLateBoot(cluster: Cluster, edge: SimNode): string | undefined {
  for (const node of runningNodes(cluster)) node.changeClock(1, yearMs);
  wait(cluster, 10 * minute);
  const filled = fill(cluster);
  const counts = [yearMs, -1e12, -minute, 0].map((errorMs) => bootAlone(edge, errorMs));
  if (cluster.violation) return cluster.violation.message;
  if (cluster.excused.has('S1')) return 'a duplicate was excused';
  if (filled < 100) return `the other nodes get only ${filled} addresses`;
  return counts.every((count) => count >= 2) ? undefined : `containers started: ${counts}`;
}

function pinnedAndForgotten(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 5);
  killAndForget(sim, edge);
  return checkLateBoot(cluster, edge);
}

/** One of two members is force-forgotten. */
function pinnedInPair(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 2);
  sim.bury(edge, 'dieBeyond');
  wait(cluster, minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(nodeAt(cluster, 0), [edge.member]);
  wait(cluster, 5 * minute);
  return checkLateBoot(cluster, edge);
}

/** The only member pins a block, and dies after the cluster has grown. */
function pinnedAlone(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 1);
  if (pinsOf(edge).length === 0) return 'the only member pins no block';
  for (let count = 0; count < 2; count += 1) {
    cluster.addNode(edge).start();
    wait(cluster, 2 * minute);
  }
  sim.bury(edge, 'dieBeyond');
  wait(cluster, minute);
  forgetAndWait(sim, edge, false);
  return checkLateBoot(cluster, edge);
}

/** The heir leaves, and the next one dies and is forgotten with `--now`. */
function pinnedThroughHeirs(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 7);
  const [block] = pinsOf(edge);
  killAndForget(sim, edge);
  const first = heirOf(cluster, block);
  if (first === undefined) return cluster.violation?.message ?? 'no heir has the pinned block';
  if (first.state?.holdDownDeadlines.size !== 0) return 'a timer runs for the pinned block';
  first.isLeaving = true;
  first.take({ type: 'leave' });
  wait(cluster, 5 * minute);
  const second = heirOf(cluster, block);
  if (second === undefined || second === first)
    return cluster.violation?.message ?? 'the heir does not leave';
  killAndForget(sim, second, true);
  return checkLateBoot(cluster, edge);
}

/** A census with `--now` takes the pinned block from a lost heir. */
function pinnedThroughCensus(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 3);
  const [block] = pinsOf(edge);
  killAndForget(sim, edge);
  const heir = heirOf(cluster, block);
  if (heir === undefined) return cluster.violation?.message ?? 'no heir has the pinned block';
  sim.bury(heir, 'dieBeyond');
  wait(cluster, minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(runningNodes(cluster)[0] as SimNode, [heir.member], true);
  wait(cluster, 5 * minute);
  return checkLateBoot(cluster, edge);
}

/** Checkpoints retire the forgotten member, and all agents restart. */
function retire(sim: Simulator): { cluster: Cluster; edge: SimNode; isRetired: boolean } {
  const { cluster, edge } = setUp(sim, 5, { checkpoints: { entries: 5, everyMs: 10_000 } });
  killAndForget(sim, edge);
  for (let round = 0; round < 30; round += 1) {
    for (const node of runningNodes(cluster)) {
      node.host = 100 + round;
      node.take({ type: 'announce', body: node.announcement() });
    }
    wait(cluster, minute);
  }
  for (const node of runningNodes(cluster)) {
    node.crash('crash', false);
    node.start();
    wait(cluster, 20_000);
  }
  return {
    cluster,
    edge,
    isRetired: nodeAt(cluster, 0).replica?.members.has(edge.member) === false,
  };
}

function pinnedAndRetired(sim: Simulator): string | undefined {
  const { cluster, edge, isRetired } = retire(sim);
  return checkLateBoot(cluster, edge) ?? (isRetired ? undefined : 'the member is not retired');
}

/** A later `--now` frees the pinned block, also once its member is retired. */
function pinsEndedLater(sim: Simulator): string | undefined {
  const { cluster, edge } = retire(sim);
  const [block] = pinsOf(edge);
  if (heirOf(cluster, block) === undefined) return 'no heir has the pinned block';
  forgetAndWait(sim, edge, true);
  return cluster.violation?.message ?? (heirOf(cluster, block) && 'the block stays in hold-down');
}

/** A node pins nothing while a member is cut off, because a census may leave that member as the heir. */
function pinnedInPartition(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 3);
  const isolated = nodeAt(cluster, 0);
  for (const other of cluster.nodes) if (other !== isolated) cutLink(cluster, isolated, other);
  edge.offlineBlocks = 2;
  edge.crash('crash', false);
  edge.start();
  wait(cluster, 2 * minute);
  if (edge.disk.offline?.blocks.length !== 2) return 'the node gets no second offline block';
  const lost = [nodeAt(cluster, 1), edge];
  for (const node of lost) sim.bury(node, 'dieBeyond');
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(
    isolated,
    lost.map(({ member }) => member),
  );
  wait(cluster, 5 * minute);
  return checkLateBoot(cluster, edge);
}

/** A node adds an offline block that it cannot pin, because its peer's answers are lost. It then boots alone. */
function pinnedInPart(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 2);
  edge.offlineBlocks = 2;
  const deliver = edge.take.bind(edge);
  edge.take = (input) => {
    if (input.type !== 'message' || input.message.type !== 'pinsStored') deliver(input);
  };
  edge.crash('crash', false);
  edge.start();
  wait(cluster, 2 * minute);
  if (edge.disk.offline?.blocks.length !== 2 || pinsOf(edge).length !== 1)
    return 'the situation does not come about: no offline block lacks a pin';
  const count = bootAlone(edge, 0);
  return cluster.violation?.message ?? (count > 0 ? undefined : 'no container starts');
}

/** One peer is off. The other runs from a copied state directory, and so does not vote. */
function pinnedBesideCopy(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 3);
  const copied = nodeAt(cluster, 1);
  for (const node of cluster.nodes) {
    node.crash('reboot', true);
    node.containers.reboot();
  }
  copied.disk.isCopied = true;
  for (const node of [copied, edge]) node.start();
  wait(cluster, 3 * minute);
  if (edge.state?.booted || !edge.state?.peers.get(copied.member)?.connected)
    return 'the situation does not come about: the peer votes, or is not connected';
  const count = startContainers(edge, 2);
  return cluster.violation?.message ?? (count === 2 ? undefined : 'no container starts');
}

/** `--now` is refused, because the node runs. It dies later, and another node forgets it without `--now`. */
function pinnedAfterRefusedNow(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 5);
  cluster.tried.add('forget');
  sim.tellForget(nodeAt(cluster, 1), edge.member, true);
  wait(cluster, 5 * minute);
  killAndForget(sim, edge);
  return cluster.violation?.message;
}

/**
 * A forgotten member outlives all others and force-forgets them, so it regains a block that its dead heir pins. It never
 * learns of a member that joined meanwhile.
 */
function pinUndoneByCensus(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim, 4);
  const [block = ''] = pinsOf(edge);
  killAndForget(sim, edge, true);
  const others = runningNodes(cluster);
  for (const { index } of others) {
    cluster.tried.add('setOffline');
    sim.allFaultEvents.find(({ name }) => name === 'setOffline')?.play(cluster, [index, 12]);
    wait(cluster, minute);
  }
  for (const node of others) startContainers(node, 20);
  if (!others.some((node) => pinsOf(node).includes(block)))
    return 'the situation does not come about: no heir pins the block';
  cluster.addNode().start();
  wait(cluster, 2 * minute);
  for (const node of runningNodes(cluster)) sim.bury(node, 'dieBeyond');
  bootAlone(edge, 0);
  wait(cluster, 2 * minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(
    edge,
    others.map(({ member }) => member),
  );
  wait(cluster, minute);
  if (cluster.violation) return cluster.violation.message;
  return cluster.excused.has('S24') ? undefined : 'the situation does not come about: no census';
}

/**
 * A node is forgotten while it is cut off, so another pins a block without it. All others then die, and are
 * force-forgotten on that node. Returns what S24 reports: this is the open seed 1600166.
 */
export function pinUnknownToForgottenHeir(sim: Simulator): string | undefined {
  const { cluster, edge: heir } = setUp(sim, 4);
  const others = cluster.nodes.filter((node) => node !== heir);
  for (const other of others) cutLink(cluster, heir, other);
  wait(cluster, minute);
  cluster.wronglyForgotten.add(heir.member);
  forgetAndWait(sim, heir, false);
  cluster.tried.add('setOffline');
  sim.allFaultEvents.find(({ name }) => name === 'setOffline')?.play(cluster, [1, 2]);
  wait(cluster, 2 * minute);
  for (const node of others) sim.bury(node, 'dieBeyond');
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(
    heir,
    others.map(({ member }) => member),
  );
  wait(cluster, 5 * minute);
  return cluster.violation?.message;
}

export const pinSituations = {
  pinUndoneByCensus,
  pinnedInPart,
  pinnedBesideCopy,
  pinnedAfterRefusedNow,
  pinnedAndForgotten,
  pinnedInPair,
  pinnedAlone,
  pinnedThroughHeirs,
  pinnedThroughCensus,
  pinnedAndRetired,
  pinsEndedLater,
  pinnedInPartition,
};
