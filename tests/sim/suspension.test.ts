// A machine is suspended for a long time, as a VM can be, is forgotten meanwhile, and resumes.
import { areBlocksConfirmed } from '@hedgerow/core/internal/cluster';
import { Cluster, type SimNode, tellForget } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const restMs = 60_000;
const tuning = { heartbeatMs: 1_000, forgetRestMs: restMs };

/** One of five nodes has an open block, and is suspended, cut off and forgotten. Returns after the hold-down. */
function forgottenWhilePaused(): { readonly cluster: Cluster; readonly paused: SimNode } {
  const cluster = new Cluster(1, 5, { tuning });
  cluster.runUntil(20_000);
  const [operator, , , paused] = cluster.nodes as [SimNode, SimNode, SimNode, SimNode];
  paused.containers.add();
  cluster.runUntil(25_000);
  expect(paused.containers.running).toHaveLength(1);
  paused.pausedUntilMs = 200_000;
  for (const other of cluster.nodes) {
    if (other === paused) continue;
    cluster.links.cut(other, paused);
    cluster.links.cut(paused, other);
    cluster.links.disconnect(other, paused);
  }
  cluster.runUntil(40_000);
  tellForget(operator, paused.member, false);
  cluster.runUntil(199_000);
  expect(operator.forgotten.map(({ outcome }) => outcome)).toEqual(['done']);
  return { cluster, paused };
}

// Otherwise it would allocate addresses that other nodes own by then.
it('a node that resumes from a long suspension allocates nothing until its blocks are confirmed', () => {
  const { cluster, paused } = forgottenWhilePaused();
  cluster.runUntil(201_000);
  expect(paused.state && areBlocksConfirmed(paused.state)).toBe(false);
  const { failures } = paused.containers;
  paused.containers.add();
  cluster.runUntil(220_000);
  expect([paused.containers.running.length, paused.containers.failures]).toEqual([1, failures + 1]);
});

it('a node that resumes from a long suspension allocates again at once if it was not forgotten', () => {
  const cluster = new Cluster(1, 5, { tuning });
  cluster.runUntil(20_000);
  const paused = cluster.nodes[3] as SimNode;
  paused.pausedUntilMs = 200_000;
  cluster.runUntil(202_000);
  expect(paused.state && areBlocksConfirmed(paused.state)).toBe(true);
  paused.containers.add();
  cluster.runUntil(210_000);
  expect(paused.containers.running).toHaveLength(1);
});
