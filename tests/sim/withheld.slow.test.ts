// Other machines use addresses of a node, and its agent withholds them.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { minute, nodeAt, startCluster, wait } from './mutants/helpers.ts';

const pools = [{ name: 'lan', prefix: '10.32.0.0/24', blockLength: 28, subnet: 'pool' }] as const;
const holdingsOf = (node: testing.SimNode) => node.state?.register.value.estate.holdings ?? [];

it('a node whose addresses are all withheld gets other blocks, and no node allocates the withheld ones', () => {
  const cluster = startCluster(testing, 5, 3, { pools });
  const node = nodeAt(cluster, 1);
  const prefixes = holdingsOf(node).map(({ prefix }) => prefix);
  const ranges = prefixes.map((prefix) => cluster.space.numbersOf('lan', prefix));
  const isWithheld = (address: number): boolean =>
    ranges.some(({ from, to }) => address >= from && address < to);
  const used = () =>
    cluster.nodes
      .flatMap(({ containers }) => containers.running)
      .flatMap(({ addresses }) => addresses);
  const add = (to: testing.SimNode, count: number): void => {
    for (let done = 0; done < count; done++) {
      to.containers.add();
      wait(cluster, 1_000);
    }
    wait(cluster, minute);
  };
  node.take({ type: 'withheld', pool: 'lan', prefixes });
  add(node, 20);
  expect(node.containers.running).toHaveLength(20);
  add(nodeAt(cluster, 0), 256);
  expect(used().filter(isWithheld)).toEqual([]);
  node.take({ type: 'withheld', pool: 'lan', prefixes: [] });
  add(node, 30);
  expect(used().filter(isWithheld)).not.toEqual([]);
  expect(cluster.violation).toBe(undefined);
});

const seeds = Array.from({ length: 24 }, (_, seed) => seed + 1);

it.each(sample(seeds, 12))('withholding breaks no invariant under faults, seed %i', (seed) => {
  const faults = { withhold: 120, crash: 12, partition: 4, surge: 6, seek: 20, lose: 0.02 };
  const script = { seed, nodes: 4, lastsMs: 10 * minute, events: { faults } };
  const blockLength = seed % 2 === 0 ? 28 : 32;
  const options = { pools: [{ ...pools[0], blockLength }] };
  expect(testing.simulate(script, options).violation).toBe(undefined);
});
