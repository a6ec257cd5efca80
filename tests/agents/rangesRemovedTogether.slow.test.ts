// What `remove` with `now` frees after one forced removal of two peers.
import { must } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { listed, own, patiently, stop, useRangePeers } from '../support/rangePeers.ts';

const { found, add, warned } = useRangePeers();

it("remove() with `now` frees one peer's range at once, and names the peer for which its other space waits", async () => {
  const a = await found('pods=10.244.0.0/20,block=24');
  const [b, c] = [await add('b', a), await add('c', a)];
  const [cidr = ''] = own(b);
  await expect.poll(() => listed(a)).toHaveLength(3);
  await Promise.all([stop(b, a), stop(c, a)]);
  must(await a.remove(['b', 'c'], { force: true }));

  must(await a.remove('b', { now: true }));
  await expect
    .poll(() => warned('HEDGEROW_HOLD_DOWN'))
    .toEqual([expect.stringContaining(`call remove('${c.id}', { now: true })`)]);
  must(await a.requestRange({ ...patiently, cidr }));

  must(await a.remove('c', { now: true }));
  while (own(a).length < 16) must(await a.requestRange(patiently));
  expect(warned('HEDGEROW_HOLD_DOWN')).toHaveLength(1);
});
