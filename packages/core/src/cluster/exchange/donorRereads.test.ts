// Case 2 of donor.ts: the requester reports more accepted grants than the donor knows of.
import { expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { pool } from '../reducer/testEntries.ts';

function request(inCounter: number): Message {
  return { type: 'request', pool: pool.name, length: pool.blockLength, needed: true, inCounter };
}

it('a donor that knows of fewer grants than the requester rereads its register, and raises no alarm', () => {
  const donor = new TestCluster(['a', 'b', 'c']).node('a');
  const said = donor.receive('b', request((donor.estate.out.b ?? 0) + 1));
  expect(said.slice(0, 3)).toEqual(['b: prepare', 'c: prepare', 'b: refusal not-ready']);
  expect(donor.alarms).toEqual([]);
});

it('a donor that returns after a reclaim grants space to the reclaiming member on its second request', () => {
  const cluster = new TestCluster(['a', 'b', 'c', 'd', 'e'], { reclaimMs: 300_000 });
  cluster.down('a');
  cluster.advance(600_000);
  const donor = cluster.node('a');
  const takenBy = (member: string): number => cluster.node(member).estate.in.a ?? 0;
  const [heir = ''] = ['b', 'c', 'd', 'e'].filter(
    (member) => takenBy(member) > (donor.estate.out[member] ?? 0),
  );
  const message = request(takenBy(heir));
  expect(donor.receive(heir, message)).toContain(`${heir}: refusal not-ready`);
  cluster.up('a');
  cluster.advance(20_000);
  const said = cluster.apply('a', { type: 'message', from: heir, message });
  expect(said.join()).toContain(`${heir}: grant`);
  expect(donor.alarms).toEqual([]);
});
