// `setPool` succeeds only once its change holds, whatever other peers do meanwhile.
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { found, add } = useRangePeers();

const poolOf = ({ agent }: Ranges, name: string) =>
  agent.pools().find((each) => each.name === name);
const staticOf = (peer: Ranges) => poolOf(peer, 'pods')?.static?.toSorted();
const subnets = [201, 202, 203, 204].map((third) => `10.244.${third}.0/24`);

it('simultaneous changes all hold, and a peer without a majority changes nothing', async () => {
  const a = await found(pods);
  const [b, c] = [await add('b', a), await add('c', a)];
  const peers = [a, b, c];
  await until('all are connected', () =>
    peers.every(({ agent }) => agent.status().peers.filter((each) => each.connected).length === 2),
  );
  const callers = [a, b, c, c];
  const edits = callers.map((peer, at) => peer.setPool(`${pods},static+=${subnets[at]}`));
  (await Promise.all(edits)).forEach(must);
  expect(peers.map(staticOf)).toEqual([subnets, subnets, subnets]);

  const additions = [b, c].map((peer, at) =>
    peer.setPool(`more=10.246.0.0/22,block=24,static+=10.246.${at}.0/24`),
  );
  (await Promise.all(additions)).forEach(must);
  expect(poolOf(c, 'more')?.static?.toSorted()).toEqual(['10.246.0.0/24', '10.246.1.0/24']);
  // The keystone's owner serves its own, narrower request first.
  (
    await Promise.all([
      a.setPool('more=10.246.0.0/21'),
      c.setPool('more=10.246.0.0/19'),
      b.setPool('more=10.246.0.0/20'),
    ])
  ).forEach(must);
  expect(poolOf(c, 'more')?.prefix).toBe('10.246.0.0/19');

  await stop(a, b);
  const withoutFounder = [b, c].map((peer, at) =>
    peer.setPool(`${pods},exclude+=10.244.21${at}.0/24`),
  );
  (await Promise.all(withoutFounder)).forEach(must);
  expect(poolOf(b, 'pods')?.exclude).toEqual(['10.244.210.0/23']);

  await stop(c, b);
  expect(await b.setPool(`${pods},static+=10.244.220.0/24,quota=50`)).toMatchObject({
    error: {
      code: 'not-ready',
      message: expect.stringMatching(
        /do not answer: (a, c|c, a)\. .*remove\(\['[ac]', '[ac]'\], \{ force: true \}\)/,
      ),
    },
  });
  const signal = AbortSignal.timeout(200);
  expect(await b.setPool(`${pods},static+=${subnets[2]}`, { signal })).toMatchObject(
    refused('aborted'),
  );
  expect(staticOf(b)).toEqual(subnets);
});
