// Situations for mutants of the migration fence. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { prefixOf } from '../../../packages/core/src/address/index.ts';
import type { FenceStep } from '../../../packages/core/src/fence/index.ts';
import { cutLink, minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

const actionCodes = { import: 0, startOld: 3, undo: 6, begin: 7, end: 8 };

/** A cluster whose first pool is about to be migrated; n0 is its operator. `isShared`: from one range for all machines. */
function setUp(sim: Simulator, size: number, isShared: boolean) {
  const cluster = new sim.Cluster(11, size, { checkers: sim.allCheckers, tuning });
  wait(cluster, minute);
  const event = sim.allFaultEvents.find(({ name }) => name === 'migrate');
  const play = (action: keyof typeof actionCodes, node: number, waitMs = 10_000): void => {
    event?.play(cluster, [node, actionCodes[action], isShared ? 23 : 22]);
    wait(cluster, waitMs);
  };
  return { cluster, play };
}

/** Starts containers on all nodes, and says what the checkers found. */
function allocateEverywhere(cluster: Cluster): string | undefined {
  for (const node of cluster.nodes) for (let each = 0; each < 8; each += 1) node.containers.add();
  wait(cluster, 10_000);
  return cluster.violation?.message;
}

function isolate(cluster: Cluster, node: SimNode): void {
  for (const other of cluster.nodes) if (other !== node) cutLink(cluster, node, other);
}

const fenceAt = (node: SimNode) => node.state?.fences?.get('default');

/** One node has imported its subnet: it allocates there, and no node allocates anywhere else. */
function oneImported(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 3, false);
  play('import', 1);
  play('end', 0);
  const problem = allocateEverywhere(cluster);
  const isServed = nodeAt(cluster, 1).containers.running.length === 8;
  return problem ?? (isServed ? undefined : 'the imported node gets no addresses in its own range');
}

/** A node that has not heard of the fence allocates: the import must not have gone on. */
function cutOffFromFence(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 3, true);
  isolate(cluster, nodeAt(cluster, 0));
  isolate(cluster, nodeAt(cluster, 2));
  play('import', 1);
  return allocateEverywhere(cluster);
}

/** Containers of the old allocator outlive the migration. */
function heldAfterEnd(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 2, true);
  play('import', 0);
  for (let each = 0; each < 3; each += 1) play('startOld', 1, 0);
  play('import', 1);
  play('end', 0);
  if (fenceAt(nodeAt(cluster, 1))?.state !== 'ended') return 'the situation does not come about';
  return allocateEverywhere(cluster);
}

/** After a migration, old containers hold all the reserve, and every node waits for a block. */
function onlyFencedLeft(sim: Simulator): string | undefined {
  const pool = { name: 'default', prefix: '10.0.0.0/26', blockLength: 30, subnet: 'pool' } as const;
  const lowWatermarks = { ...tuning, lowFree: 1, highFree: 2 };
  const cluster = new sim.Cluster(11, 3, {
    checkers: sim.allCheckers,
    tuning: lowWatermarks,
    pools: [pool],
  });
  const applyStep = (node: SimNode, step: FenceStep): void => {
    node.take({ type: 'migration', pool: 'default', step });
    wait(cluster, 10_000);
  };
  wait(cluster, minute);
  const operator = nodeAt(cluster, 0);
  const held = Array.from({ length: 61 }, (_, each) => prefixOf(`10.0.0.${2 + each}/32`));
  applyStep(operator, { step: 'begin', range: [prefixOf(pool.prefix)] });
  for (const node of cluster.nodes) applyStep(node, { step: 'imported', own: [], held });
  applyStep(operator, { step: 'end' });
  const fence = fenceAt(operator);
  if (fence?.state !== 'ended' || fence.fenced.length === 0)
    return 'the situation does not come about';
  cluster.heal();
  for (const node of cluster.nodes) node.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 5 * minute);
  return cluster.violation?.message;
}

/** The end reaches n2 by gossip, and the held addresses that it names do not. */
function endOvertakes(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 3, true);
  const [holder, late] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  play('import', 0);
  play('import', 2);
  play('startOld', 1, 0);
  const deliver = late.take.bind(late);
  late.take = (input) => {
    const isSync = input.type === 'message' && input.message.type === 'syncUpdate';
    if (!isSync && !(input.type === 'gossip' && input.from === holder.member)) deliver(input);
  };
  play('import', 1);
  play('end', 0);
  const fence = fenceAt(late);
  const isOvertaken =
    fence?.statements.get(nodeAt(cluster, 0).member)?.isEnded && fence.held.size === 0;
  if (!isOvertaken) return 'the situation does not come about';
  return fence.state === 'open' ? undefined : 'a node lifts the range without the held addresses';
}

/** An undo and the end are typed on the two sides of a partition. */
function undoInPartition(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 2, false);
  play('import', 0);
  play('import', 1);
  isolate(cluster, nodeAt(cluster, 1));
  play('undo', 1);
  play('end', 0);
  cluster.links.mendAll();
  wait(cluster, minute);
  return allocateEverywhere(cluster);
}

/** The old allocator gets its subnet back while the migration is open. */
function undone(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 2, false);
  play('import', 1);
  play('undo', 1);
  return allocateEverywhere(cluster);
}

/** A node joins whose agent is too old to confirm anything. */
function oldJoiner(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 2, false);
  play('import', 0);
  const joiner = cluster.addNode();
  joiner.start();
  Object.assign(joiner.replica?.fences ?? {}, { add: () => undefined });
  wait(cluster, minute);
  const { holdings } = joiner.disk.register.estate;
  return holdings.length === 0 ? undefined : 'a member that ignores the fence was granted space';
}

/** A plain member tries to fence a pool in which another node has containers. */
function fencedInUse(sim: Simulator): string | undefined {
  const { cluster, play } = setUp(sim, 3, true);
  nodeAt(cluster, 2).containers.add();
  wait(cluster, 5_000);
  play('import', 1);
  const fencing = cluster.nodes.find((node) => fenceAt(node)?.state === 'open');
  return fencing && `a plain member has fenced a pool that is in use, on ${fencing.name}`;
}

/** By name. */
export const migrationSituations = {
  oneImported,
  cutOffFromFence,
  heldAfterEnd,
  onlyFencedLeft,
  endOvertakes,
  undoInPartition,
  undone,
  oldJoiner,
  fencedInUse,
};
