// A leave cannot be undone, so a peer first checks that the others can do without it.
import { expect, it } from 'vitest';
import { own, pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';

const { found, add } = useRangePeers();

it('a peer keeps its range and stays, if the others would have no quorum without it', async () => {
  const a = await found(pods);
  const [b, c] = [await add('b', a), await add('c', a)];
  const ranges = own(b);
  await stop(c, b);
  const signal = AbortSignal.timeout(20_000);
  expect(await b.leave({ signal })).toMatchObject(refused('cannot-remove'));
  expect(b.agent.leaving().state).toBe('no');
  expect(own(b)).toEqual(ranges);
});
