// The work of a watcher depends on what has changed, and not on the length of the list.

import { RangeListFollower } from '@hedgerow/core/internal/ranges';
import { must } from '@hedgerow/node-agent';
import { expect, it, vi } from 'vitest';
import {
  listed,
  own,
  patiently,
  pods,
  useRangePeers,
  withInternals,
} from '../support/rangePeers.ts';

const { found, add } = useRangePeers();

it('a watcher reads only the range that another peer has added or returned', async () => {
  const [a, keeper] = await withInternals(() => found(pods));
  const b = await add('b', a);
  for (const peer of [a, b, a, b]) must(await peer.requestRange(patiently));
  await expect.poll(() => listed(a)).toHaveLength(6);
  const follower = new RangeListFollower(keeper);
  expect([...follower.update()].sort()).toEqual(listed(a));

  const [added] = must(await b.requestRange(patiently));
  const [returned = ''] = own(b);
  must(await b.returnRange(returned));
  await expect.poll(() => listed(a)).not.toContain(returned);
  const lookup = vi.spyOn(keeper.node.env.replica.view, 'lookup');
  expect(follower.update()).toEqual(new Set([added?.cidr, returned]));
  expect(lookup).toHaveBeenCalledTimes(1);
});
