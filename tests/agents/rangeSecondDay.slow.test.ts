// Peers of `openRanges` after the first day: a pool is full, or a host is reinstalled.
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { patiently, pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { tryOpen, found, add } = useRangePeers();
const fourRanges = 'pods=10.244.0.0/22,block=24';

const guardiansOf = ({ agent, id }: Ranges) =>
  agent.members().find(({ member }) => member === id)?.guardians?.members ?? [id];

it.each([2, 3])('%i peers survive an outage after a newcomer was refused', async (count) => {
  const a = await found(fourRanges);
  const peers = [a];
  for (const name of ['b', 'c'].slice(0, count - 1)) peers.push(await add(name, a));
  for (let taken = count; taken < 4; taken += 1) must(await a.requestRange(patiently));
  const join = must(await a.invite());
  expect(await tryOpen('late', { join })).toMatchObject(refused('no-space'));
  must(await a.setPool('pods=10.244.0.0/20'));
  const ids = peers.map(({ id }) => id);
  await until('the newcomer is no guardian', () =>
    peers.flatMap(guardiansOf).every((member) => ids.includes(member)),
  );
  await stop(peers.at(-1) as Ranges, a);
  must(await a.requestRange(patiently));
  must(await tryOpen('late'));
});

it('a peer without ranges stays a guardian while it is off', async () => {
  const a = await found(pods);
  await add('b', a);
  const proxy = await add('proxy', a, { ranges: [] });
  must(await a.requestRange(patiently));
  await stop(proxy, a);
  must(await a.requestRange(patiently));
  expect(guardiansOf(a)).toContain(proxy.id);
});
