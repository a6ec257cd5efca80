// Situations for mutants of the migration fence. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { prefixOf } from '../../../packages/core/src/address/index.ts';
import type { FenceStep } from '../../../packages/core/src/fence/index.ts';
import { at, minute, separate, type Testing, tuning, wait } from './stage.ts';

const deeds = { import: 0, startOld: 3, undo: 6, begin: 7, end: 8 };

/** A cluster whose first pool is about to be migrated; n0 is its operator. `isShared`: from one range for all machines. */
function stage(all: Testing, size: number, isShared: boolean) {
  const cluster = new all.Cluster(11, size, { checkers: all.allCheckers, tuning });
  wait(cluster, minute);
  const event = all.allFaultEvents.find(({ name }) => name === 'migrate');
  const play = (deed: keyof typeof deeds, node: number, thenMs = 10_000): void => {
    event?.play(cluster, [node, deeds[deed], isShared ? 23 : 22]);
    wait(cluster, thenMs);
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
  for (const other of cluster.nodes) if (other !== node) separate(cluster, node, other);
}

const fenceAt = (node: SimNode) => node.state?.fences?.get('default');

/** One node has imported its subnet: it allocates there, and no node allocates anywhere else. */
function oneImported(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 3, false);
  play('import', 1);
  play('end', 0);
  const found = allocateEverywhere(cluster);
  const isServed = at(cluster, 1).containers.running.length === 8;
  return found ?? (isServed ? undefined : 'the imported node gets no addresses in its own range');
}

/** A node that has not heard of the fence allocates: the import must not have gone on. */
function cutOffFromFence(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 3, true);
  isolate(cluster, at(cluster, 0));
  isolate(cluster, at(cluster, 2));
  play('import', 1);
  return allocateEverywhere(cluster);
}

/** Containers of the old allocator outlive the migration. */
function heldAfterEnd(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 2, true);
  play('import', 0);
  for (let each = 0; each < 3; each += 1) play('startOld', 1, 0);
  play('import', 1);
  play('end', 0);
  if (fenceAt(at(cluster, 1))?.state !== 'ended') return 'the situation does not come about';
  return allocateEverywhere(cluster);
}

/** After a migration, old containers hold all the reserve, and every node waits for a block. */
function onlyFencedLeft(all: Testing): string | undefined {
  const pool = { name: 'default', prefix: '10.0.0.0/26', blockLength: 30, subnet: 'pool' } as const;
  const small = { ...tuning, lowFree: 1, highFree: 2 };
  const cluster = new all.Cluster(11, 3, {
    checkers: all.allCheckers,
    tuning: small,
    pools: [pool],
  });
  const take = (node: SimNode, step: FenceStep): void => {
    node.take({ type: 'migration', pool: 'default', step });
    wait(cluster, 10_000);
  };
  wait(cluster, minute);
  const operator = at(cluster, 0);
  const held = Array.from({ length: 61 }, (_, each) => prefixOf(`10.0.0.${2 + each}/32`));
  take(operator, { step: 'begin', range: [prefixOf(pool.prefix)] });
  for (const node of cluster.nodes) take(node, { step: 'imported', own: [], held });
  take(operator, { step: 'end' });
  const fence = fenceAt(operator);
  if (fence?.state !== 'ended' || fence.fenced.length === 0)
    return 'the situation does not come about';
  cluster.heal();
  for (const node of cluster.nodes) node.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 5 * minute);
  return cluster.violation?.message;
}

/** The end reaches n2 by gossip, and the held addresses that it names do not. */
function endOvertakes(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 3, true);
  const [holder, late] = [at(cluster, 1), at(cluster, 2)];
  play('import', 0);
  play('import', 2);
  play('startOld', 1, 0);
  const take = late.take.bind(late);
  late.take = (input) => {
    const isSync = input.type === 'message' && input.message.type === 'syncUpdate';
    if (!isSync && !(input.type === 'gossip' && input.from === holder.member)) take(input);
  };
  play('import', 1);
  play('end', 0);
  const fence = fenceAt(late);
  const isOvertaken =
    fence?.statements.get(at(cluster, 0).member)?.isEnded && fence.held.size === 0;
  if (!isOvertaken) return 'the situation does not come about';
  return fence.state === 'open' ? undefined : 'a node lifts the range without the held addresses';
}

/** An undo and the end are typed on the two sides of a partition. */
function undoneApart(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 2, false);
  play('import', 0);
  play('import', 1);
  isolate(cluster, at(cluster, 1));
  play('undo', 1);
  play('end', 0);
  cluster.links.mendAll();
  wait(cluster, minute);
  return allocateEverywhere(cluster);
}

/** The old allocator gets its subnet back while the migration is open. */
function undone(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 2, false);
  play('import', 1);
  play('undo', 1);
  return allocateEverywhere(cluster);
}

/** A node joins whose agent is too old to confirm anything. */
function oldJoiner(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 2, false);
  play('import', 0);
  const joiner = cluster.addNode();
  joiner.start();
  Object.assign(joiner.replica?.fences ?? {}, { add: () => undefined });
  wait(cluster, minute);
  const { holdings } = joiner.disk.register.estate;
  return holdings.length === 0 ? undefined : 'a member that ignores the fence was granted space';
}

/** A plain member tries to fence a pool in which another node has containers. */
function fencedInUse(all: Testing): string | undefined {
  const { cluster, play } = stage(all, 3, true);
  at(cluster, 2).containers.add();
  wait(cluster, 5_000);
  play('import', 1);
  const fencing = cluster.nodes.find((node) => fenceAt(node)?.state === 'open');
  return fencing && `a plain member has fenced a pool that is in use, on ${fencing.name}`;
}

/** By name. */
export const migrating = {
  oneImported,
  cutOffFromFence,
  heldAfterEnd,
  onlyFencedLeft,
  endOvertakes,
  undoneApart,
  undone,
  oldJoiner,
  fencedInUse,
};
