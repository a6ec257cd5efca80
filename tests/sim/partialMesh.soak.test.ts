// Partial meshes under all faults and checkers. A cluster normally forms a partial mesh from 13 members on; here it does from five.
import {
  allFaultEvents,
  Cluster,
  mixFaults,
  type Outcome,
  Random,
  type SimNode,
  simulate,
} from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';

function run(seed: number): Outcome {
  const faults = mixFaults(new Random(seed, 9), seed % 2 === 0 ? ['leave'] : []);
  const tuning = { meshUpTo: 4, heartbeatMs: 10_000, reclaimMs: 600_000, forgetRestMs: 1_800_000 };
  return simulate({ seed, nodes: 14, lastsMs: 1_800_000, events: { faults } }, { tuning });
}

describe('a partial mesh breaks no invariant', () => {
  it.each([1, 2, 3, 4, 5, 6])('seed %i', (seed) => {
    const { violation, cluster } = run(seed);
    expect(violation).toBeUndefined();
    expect(cluster.nodes.some(({ state }) => state?.stayConnectedTo !== undefined)).toBe(true);
  });
});

describe('a node that refuses dials, or is at its connection limit', () => {
  it.each([
    ['refuseDials', false],
    ['connectionLimit', true],
  ])(
    'rejects on-demand connections until the fault %s ends (accepts its guardian meanwhile: %s)',
    (fault, isTaken) => {
      const cluster = new Cluster(1, 20, { tokenPlaces: 4 });
      cluster.runUntil(300_000);
      const { links, nodes } = cluster;
      const node = nodes.at(-1) as SimNode;
      const reaches = (from: SimNode): boolean => {
        links.send(from, node.member, { type: 'resend', after: 0 });
        cluster.runUntil(cluster.nowMs + 100);
        return links.areLinked(from, node);
      };
      const visitor = nodes.find((each) => !links.areLinked(each, node)) as SimNode;
      const [{ member } = node] = node.replica?.registers.latest(node.member)?.members ?? [];
      const [guardian] = cluster.nodesOf(member) as [SimNode];
      allFaultEvents.find(({ name }) => name === fault)?.play(cluster, [node.index, 1_000, 0]);
      links.disconnect(guardian, node);
      links.connect(guardian, node);
      expect(links.areLinked(guardian, node)).toBe(isTaken);
      expect(reaches(visitor)).toBe(false);
      cluster.runUntil(cluster.nowMs + 1_000);
      expect(reaches(visitor)).toBe(true);
    },
  );
});
