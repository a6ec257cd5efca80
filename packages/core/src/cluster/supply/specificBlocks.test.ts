import { expect, it } from 'vitest';
import { formatPrefix, halves, prefixOf, subtract } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { type Use, wholeReserve } from '../../estate/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, pool } from '../reducer/testEntries.ts';

/** A cluster, and the first block that its founder has for this use. */
function clusterWith(use: Use): { readonly cluster: TestCluster; readonly block: Cidr } {
  const cluster = new TestCluster([founder, 'b', 'c']);
  const holding = cluster.node(founder).estate.holdings.find((each) => each.use === use);
  let block = prefixOf(holding?.prefix ?? '');
  while (block.length < pool.blockLength) [block] = halves(block) as readonly [Prefix, Prefix];
  return { cluster, block: formatPrefix(block) };
}

function wants(cluster: TestCluster, block: Cidr): readonly string[] {
  const requested = formatPrefix({ ...prefixOf(block), length: 32 });
  return cluster.apply('b', { type: 'wanted', pool: pool.name, requested });
}

it("a node gets the block of a requested address from its owner's reserve, and opens it at once", () => {
  const { cluster, block } = clusterWith('reserve');
  expect(wants(cluster, block)).toContain(`publishBlock ${block}`);
  expect(cluster.node('b').holdings).toContain(`${block} committed`);
  cluster.advance(5_000);
  expect(cluster.node('c').replica.view.lookup(pool.name, block)?.owner).toBe('b');
  expect(cluster.node('b').turn().state.sought.size).toBe(0);
});

it('a network that is confined to a small part of the pool gets a block of that part from its owner', () => {
  const { cluster, block } = clusterWith('reserve');
  const excluded = subtract(prefixOf(pool.prefix), [prefixOf(block)]).map(formatPrefix);
  cluster.apply('b', { type: 'wanted', pool: pool.name, excluded });
  expect(cluster.node('b').holdings).toContain(`${block} committed`);
});

it('a block that another node uses stays there, and the requester soon stops asking', () => {
  const { cluster, block } = clusterWith('committed');
  const before = cluster.node(founder).estate.holdings;
  expect(wants(cluster, block).join()).not.toContain('publishBlock');
  cluster.advance(5_000);
  expect(cluster.node(founder).estate.holdings).toEqual(before);
  cluster.apply('b', { type: 'tick' });
  expect(cluster.node('b').turn().state.sought.size).toBe(0);
});

it('an owner closes an unused open block for a requested address, and grants it without another request', () => {
  const { cluster, block } = clusterWith('committed');
  cluster.advance(60_000);
  const about = { pool: pool.name, prefix: block };
  cluster.apply(founder, { type: 'usage', blocks: [{ ...about, used: 1 }] });
  wants(cluster, block);
  expect(cluster.node(founder).blocks).toContain(`${block} open`);
  cluster.apply(founder, { type: 'usage', blocks: [] });
  cluster.advance(200);
  wants(cluster, block);
  expect(cluster.node(founder).blocks).toContain(`${block} withdrawing`);
  cluster.apply(founder, { type: 'withdrawn', ...about });
  expect(cluster.node('b').holdings).toContain(`${block} committed`);
  expect(cluster.node(founder).blocks).toHaveLength(1);
});

it('a donor refuses a request for a specific prefix that is larger than a block', () => {
  const { cluster, block } = clusterWith('reserve');
  const { length, value, family } = prefixOf(block);
  const wide = formatPrefix({ family, value, length: length - 1 });
  const request = { type: 'request', pool: pool.name, length, needed: true, inCounter: 0 } as const;
  const given = cluster.node(founder).receive('c', { ...request, block: wide });
  expect(given.join()).toContain('refusal');
});

it('a node gets several requested blocks from one donor without a delay', () => {
  const { cluster } = clusterWith('reserve');
  const spare = wholeReserve(cluster.node(founder).estate, pool.name).map(prefixOf);
  const blocks = spare.flatMap(({ family, value, length }) =>
    length > pool.blockLength - 1
      ? []
      : [formatPrefix({ family, value, length: pool.blockLength })],
  );
  expect(blocks.length).toBeGreaterThan(3);
  for (const block of blocks) wants(cluster, block);
  const { holdings } = cluster.node('b');
  expect(blocks.filter((block) => !holdings.includes(`${block} committed`))).toEqual([]);
});

it("refused requests for a block in use do not count against the requester's rate limit", () => {
  const { cluster, block } = clusterWith('committed');
  const request = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
  const asks = (more: object): string => {
    const inCounter = cluster.node('c').estate.in[founder] ?? 0;
    return cluster
      .node(founder)
      .receive('c', { ...request, inCounter, ...more })
      .join();
  };
  for (let at = 0; at < 50; at += 1) expect(asks({ block })).toContain('refusal no-reserve');
  expect(asks({})).not.toContain('refusal');
});
