// A pool that is nearly full, in blocks as small as `init --members 3` advises: free addresses lie in open blocks of nodes that do
// not need them, while containers of another node wait. Pods never move, so addresses have to.
import { allCheckers, Cluster, Random } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { minute } from './mutants/helpers.ts';
import { settleAndCheck } from './scriptedCluster.ts';

const pools = [
  { name: 'small', prefix: '10.0.0.0/25', blockLength: 32, subnet: 'pool' as const },
] as const;
const pods = 120;
/** A Deployment replaces a quarter at a time. */
const batch = pods / 4;

/** How many pods each node is to have; its kubelet starts what is missing again and again. */
class Kubelets {
  readonly wanted: number[] = [0, 0, 0];
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  get running(): readonly number[] {
    return this.cluster.nodes.map(({ containers }) => containers.running.length);
  }

  /** Minutes until all pods run, or undefined when they never do. */
  settle(withinMinutes: number): number | undefined {
    const { cluster, wanted } = this;
    for (let sinceMs = 0; sinceMs < withinMinutes * minute; sinceMs += 10_000) {
      const missing = wanted.map((count, at) => count - (this.running[at] ?? 0));
      if (missing.every((count) => count === 0)) return sinceMs / minute;
      for (const [at, count] of missing.entries()) {
        for (let one = 0; one < count; one += 1) cluster.nodes[at]?.containers.add();
      }
      cluster.runUntil(cluster.nowMs + 10_000);
    }
    return undefined;
  }
}

it.each([1, 2, 3])('a rolling update of 120 pods on 128 addresses completes (seed %i)', (seed) => {
  const cluster = new Cluster(seed, 3, { checkers: allCheckers, pools });
  const kubelets = new Kubelets(cluster);
  const random = new Random(seed, 77);
  cluster.runUntil(2 * minute);
  kubelets.wanted.fill(pods / 3);
  expect(kubelets.settle(30), `${kubelets.running} run`).toBeDefined();
  for (let done = 0; done < pods; done += batch) {
    for (let gone = 0; gone < batch; gone += 1) {
      const busy = kubelets.wanted.flatMap((count, at) => (count > 0 ? [at] : []));
      const at = busy[random.below(busy.length)] ?? 0;
      cluster.nodes[at]?.containers.del(random.below(1024));
      kubelets.wanted[at] = (kubelets.wanted[at] ?? 0) - 1;
    }
    // The scheduler knows nothing of addresses.
    for (let come = 0; come < batch; come += 1) {
      const at = random.below(3);
      kubelets.wanted[at] = (kubelets.wanted[at] ?? 0) + 1;
    }
    expect(kubelets.settle(30), `${kubelets.running} of ${kubelets.wanted} run`).toBeDefined();
  }
  expect(cluster.violation).toBe(undefined);
  settleAndCheck(cluster);
});
