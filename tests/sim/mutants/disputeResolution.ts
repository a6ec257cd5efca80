// A situation for dispute resolutions: two members use the same addresses, and one of them must yield.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

/** Plays an event by its name. */
export function playEvent(
  { allFaultEvents }: Simulator,
  cluster: Cluster,
  name: string,
  ...args: number[]
): void {
  cluster.tried.add(name);
  allFaultEvents.find((event) => event.name === name)?.play(cluster, args);
}

/** The node receives no published entries until the returned function is called. */
export function blockReplication(node: SimNode): () => void {
  const deliver = node.take.bind(node);
  node.take = (input) => {
    const isGossip = input.type === 'gossip';
    if (!isGossip && !(input.type === 'message' && input.message.type.startsWith('sync')))
      deliver(input);
  };
  return () => {
    node.take = deliver;
  };
}

/** Starts containers until some have addresses of this block; false when that never happens. */
function fill(cluster: Cluster, node: SimNode, block: number, count: number): boolean {
  for (let tries = 0; tries < 300; tries += 1) {
    if (countUsed(node, block) >= count) return true;
    node.containers.add();
    wait(cluster, 300);
  }
  return false;
}

function countUsed({ containers }: SimNode, block: number): number {
  const addresses = containers.running.flatMap((container) => container.addresses);
  return addresses.filter((address) => address >> 8 === block).length;
}

/** The members that must yield, according to the dispute resolutions that this node has. */
function yieldingMembers({ replica }: SimNode): readonly string[] {
  const entries = replica?.ids().map((id) => replica.get(id)) ?? [];
  return entries.flatMap((entry) => (entry?.type === 'ruling' ? entry.body.yields : []));
}

/**
 * A Byzantine member grants one block to two members, and both use it before they learn of each other. An authority
 * resolves the dispute. The winner must get the remainder of the block, but only after the loser's containers end.
 */
export function loserYields(sim: Simulator): string | undefined {
  const pools = [
    { name: 'default', prefix: '10.32.0.0/23', blockLength: 26, subnet: 'pool' as const },
  ];
  const cluster = new sim.Cluster(14, 4, { pools, tuning, checkers: sim.allCheckers });
  wait(cluster, minute);
  const [one, other, witness] = [nodeAt(cluster, 1), nodeAt(cluster, 2), nodeAt(cluster, 3)];
  const unblockers = [one, other].map(blockReplication);
  playEvent(sim, cluster, 'equivocate', 0, 1, 2);
  wait(cluster, 1_000);
  const [record = ''] = cluster.equivocations;
  const prefix = one.disk.register.estate.holdings.find((each) => each.record === record)?.prefix;
  if (prefix === undefined) return 'the situation does not come about: nobody took the grant';
  const block = cluster.space.range('default', prefix).from;
  if (!fill(cluster, one, block, 5) || !fill(cluster, other, block, 9)) {
    return 'the situation does not come about: the block is not used twice';
  }
  for (const unblock of unblockers) unblock();
  wait(cluster, minute);
  playEvent(sim, cluster, 'rule', witness.index, 0);
  wait(cluster, 10);
  const yielding = yieldingMembers(witness);
  const [winner, loser] = yielding.includes(one.member) ? [other, one] : [one, other];
  if (!yielding.includes(loser.member)) {
    return 'the situation does not come about: nobody has to give way';
  }
  const before = countUsed(winner, block);
  for (let each = 0; each < 200; each += 1) winner.containers.add();
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  if (countUsed(winner, block) > before)
    return 'addresses are given out that the other one may use';
  while (loser.containers.running.length > 0) loser.containers.del(0);
  wait(cluster, 2 * minute);
  if (!fill(cluster, winner, block, before + 5)) return 'the block does not open again';
  return undefined;
}
