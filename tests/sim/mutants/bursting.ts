// Bursts of containers on one node.
import type { Pool } from '@hedgerow/core/pool';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { at, clusterOf, type Testing, wait } from './stage.ts';

/** Starts containers at once, and reports their number ten times a second as the agent does. Returns what went wrong. */
function burst(cluster: Cluster, node: SimNode, size: number): string | undefined {
  const { containers } = node;
  for (let started = 0; started < size; started += 1) containers.add();
  const waiting = (): number => size - containers.running.length - containers.failures;
  while (waiting() > 0 && cluster.violation === undefined) {
    node.look?.();
    node.take({ type: 'wanted', pool: 'default', count: waiting() });
    wait(cluster, 100);
  }
  const failed = containers.failures > 0 ? `${containers.failures} ADDs failed` : undefined;
  return cluster.violation?.message ?? failed;
}

function stage(all: Testing, nodes: number, prefix: string, blockLength: number): Cluster {
  const pool: Pool = { name: 'default', prefix, blockLength, subnet: 'pool' };
  return clusterOf(all, 1, nodes, { pools: [pool], tuning: {} });
}

/** 500 containers get their blocks in one write, and not many more blocks than they need. */
function burstFromReserve(all: Testing): string | undefined {
  const cluster = stage(all, 3, '10.0.0.0/16', 27);
  const node = at(cluster, 1);
  const startMs = cluster.nowMs;
  const before = new Set(node.state?.blocks.keys());
  const problem = burst(cluster, node, 500);
  const opened = [...(node.state?.blocks ?? [])].filter(([key]) => !before.has(key));
  const writes = new Set(opened.map(([, { openedAtMs }]) => openedAtMs));
  const byWrite = [...writes].map((ms) => opened.filter(([, each]) => each.openedAtMs === ms));
  const most = Math.max(...byWrite.map(({ length }) => length));
  if (problem !== undefined) return problem;
  if (most < 12) return `a write opened at most ${most} blocks in ${cluster.nowMs - startMs} ms`;
  return opened.length > 24 ? `${opened.length} blocks for 500 containers` : undefined;
}

/** The containers need four times the node's fair share, and it asks for more than that share. */
function burstFromDonors(all: Testing): string | undefined {
  const cluster = stage(all, 8, '10.0.0.0/22', 28);
  const lengths: number[] = [];
  for (const node of cluster.nodes) {
    const take = node.take.bind(node);
    node.take = (input) => {
      if (input.type === 'message' && input.message.type === 'request')
        lengths.push(input.message.length);
      take(input);
    };
  }
  const problem = burst(cluster, at(cluster, 7), 512);
  return problem ?? (Math.min(...lengths) < 25 ? undefined : 'it asked only for its fair share');
}

/** By name. */
export const bursting = { burstFromReserve, burstFromDonors } as const;
