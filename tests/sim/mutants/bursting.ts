// Bursts of containers on one node.
import type { Message } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** Starts containers at once, and reports their number ten times a second as the agent does. Returns what went wrong. */
function burst(cluster: Cluster, node: SimNode, size: number): string | undefined {
  const { containers } = node;
  for (let started = 0; started < size; started += 1) containers.add();
  const waiting = (): number => size - containers.running.length - containers.failures;
  while (waiting() > 0 && cluster.violation === undefined) {
    node.look();
    node.take({ type: 'wanted', pool: 'default', count: waiting() });
    wait(cluster, 100);
  }
  const failed = containers.failures > 0 ? `${containers.failures} ADDs failed` : undefined;
  return cluster.violation?.message ?? failed;
}

function setUp(sim: Simulator, nodes: number, prefix: string, blockLength: number): Cluster {
  const pool: Pool = { name: 'default', prefix, blockLength, subnet: 'pool' };
  return startCluster(sim, 1, nodes, { pools: [pool], tuning: {} });
}

/** 500 containers get their blocks in one write, and not many more blocks than they need. */
function burstFromReserve(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, '10.0.0.0/16', 27);
  const node = nodeAt(cluster, 1);
  const startMs = cluster.nowMs;
  const before = new Set(node.state?.blocks.keys());
  const problem = burst(cluster, node, 500);
  const opened = [...(node.state?.blocks ?? [])].filter(([key]) => !before.has(key));
  const writes = new Set(opened.map(([, { openedAtMs }]) => openedAtMs));
  const byWrite = [...writes].map((ms) => opened.filter(([, each]) => each.openedAtMs === ms));
  const maxPerWrite = Math.max(...byWrite.map(({ length }) => length));
  if (problem !== undefined) return problem;
  if (maxPerWrite < 12)
    return `a write opened at most ${maxPerWrite} blocks in ${cluster.nowMs - startMs} ms`;
  return opened.length > 24 ? `${opened.length} blocks for 500 containers` : undefined;
}

/** The containers need four times the node's fair share, and it asks for more than that share. */
function burstFromDonors(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 8, '10.0.0.0/22', 28);
  const lengths: number[] = [];
  intercept(cluster, (message) => {
    if (message.type === 'request') lengths.push(message.length);
    return true;
  });
  const problem = burst(cluster, nodeAt(cluster, 7), 512);
  return problem ?? (Math.min(...lengths) < 25 ? undefined : 'it asked only for its fair share');
}

/** Eight nodes that share a /26 of single-address blocks. */
export function smallPoolCluster(sim: Simulator, seed = 1): Cluster {
  const pool: Pool = { name: 'default', prefix: '10.0.0.0/26', blockLength: 32, subnet: 'pool' };
  return startCluster(sim, seed, 8, { pools: [pool], tuning: {}, countsWaiters: true });
}

/** 50 containers collect single addresses from the other nodes, in few writes and records. */
function burstInSmallPool(sim: Simulator): string | undefined {
  const cluster = smallPoolCluster(sim);
  const [writes, grants] = [new Set<string>(), new Set<string>()];
  intercept(cluster, (message) => {
    if (message.type === 'register' && message.ask.type === 'accept')
      writes.add(message.ask.digest);
    if (message.type === 'grant') grants.add(message.record.body.prefix);
    return true;
  });
  const problem = burst(cluster, nodeAt(cluster, 7), 50);
  wait(cluster, 1_500);
  if (problem !== undefined) return problem;
  if (writes.size > 24) return `${writes.size} register writes`;
  return grants.size > 25 ? `${grants.size} grants` : undefined;
}

/** The last request of every batch is lost. The donors grant the other blocks before the requester asks again. */
function batchWithoutEnd(sim: Simulator): string | undefined {
  const cluster = smallPoolCluster(sim);
  const node = nodeAt(cluster, 7);
  const startMs = cluster.nowMs;
  let earlyAcks = 0;
  intercept(cluster, (message) => {
    if (cluster.nowMs - startMs > 1_000) return true;
    if (message.type === 'ack') earlyAcks += 1;
    return message.type !== 'request' || message.batch !== 'last';
  });
  return (
    burst(cluster, node, 50) ??
    (earlyAcks < 4 ? `${earlyAcks} donors' grants were accepted in the first second` : undefined)
  );
}

/** Passes each direct message to `isDelivered`, and drops it if that returns false. */
export function intercept({ nodes }: Cluster, isDelivered: (message: Message) => boolean): void {
  for (const node of nodes) {
    const deliver = node.take.bind(node);
    node.take = (input) => {
      if (input.type !== 'message' || isDelivered(input.message)) deliver(input);
    };
  }
}

/** By name. */
export const burstSituations = {
  burstFromReserve,
  burstFromDonors,
  burstInSmallPool,
  batchWithoutEnd,
} as const;
