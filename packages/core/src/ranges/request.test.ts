// Requests and counts of ranges, on three simulated peers that each have their first range.
import { expect, it } from 'vitest';
import type { Env } from '../cluster/contract/index.ts';
import { parsePoolSpec } from '../pool/index.ts';
import { must, ok } from '../result.ts';
import { Cluster, type SimNode } from '../testing/index.ts';
import { RangeKeeper } from './keeper.ts';
import { countRanges } from './use.ts';

const pool = must(parsePoolSpec('default=10.32.0.0/26,block=29,subnet=block,static=10.32.0.57'));

function setUp() {
  const tuning = { lowFree: 1, highFree: 1 };
  const cluster = new Cluster(1, 3, { ranges: true, pools: [pool], tuning });
  const wait = (ms: number) => cluster.runUntil(cluster.nowMs + ms);
  wait(30_000);
  const [a, b, c] = cluster.nodes as [SimNode, SimNode, SimNode];
  /** Returns the new ranges, or the code of the refusal. */
  function request({ program }: SimNode, cidr?: string) {
    const count = program?.ranges.length;
    program?.requestRange(cidr);
    wait(11_000);
    return program?.lastRefusal ?? program?.ranges.slice(count);
  }
  return { a, b, c, wait, request };
}

function countsOn({ state, replica, disk }: SimNode) {
  if (state === undefined) throw new Error('the peer is down');
  const ports = { state, env: { replica } as Env, dispatch() {}, store: () => ok(undefined) };
  return countRanges(new RangeKeeper(ports, disk.ranges), pool);
}

it('an open block becomes no range until a quorum has stored its pin', () => {
  const { a, b, c, wait, request } = setUp();
  const before = a.program?.ranges ?? [];
  a.take({ type: 'rangeWanted', pool: pool.name, excluded: before });
  wait(1_000);
  expect(a.state?.blocks.size).toBe(2);
  for (const other of [b, c]) other.crash('crash', true);
  expect(request(a)).toBe('not-ready');
  expect(a.disk.ranges?.ranges.map(({ prefix }) => prefix)).toEqual(before);
  b.start();
  wait(10_000);
  expect(request(a)).toHaveLength(1);
});

it("another peer's range is taken until that peer returns it", () => {
  const { a, b, request } = setUp();
  const [range = ''] = b.program?.ranges ?? [];
  expect(request(a, range)).toBe('taken');
  b.program?.returnRange(range);
  expect(request(a, range)).toEqual([range]);
});

it('the count of free ranges is the number of requests that succeed, and leaves out a static block', () => {
  const { a, b, request } = setUp();
  expect(countsOn(b)).toEqual({ used: 3, free: 4 });
  for (let count = 0; count < 4; count += 1) expect(request(a)).toHaveLength(1);
  expect(request(a)).toBe('no-space');
  expect(countsOn(b)).toEqual({ used: 7, free: 0 });
  expect(request(a, '10.32.0.56/29')).toEqual(['10.32.0.56/29']);
  expect(countsOn(a)).toEqual({ used: 8, free: 0 });
});

it('a restart keeps the stored ranges, and revives no returned one', () => {
  const { a, wait, request } = setUp();
  const [first = ''] = a.program?.ranges ?? [];
  const second = request(a);
  a.program?.returnRange(first);
  wait(1_000);
  a.crash('crash', true);
  wait(6_000);
  a.start();
  wait(10_000);
  expect(a.program?.own).toEqual(second);
});
