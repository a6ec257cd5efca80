// The names of a peer of `openRanges` beside disabled pools and full ranges, and in long loops.
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { patiently, pods, pods6, refused, useRangePeers } from '../support/rangePeers.ts';

const { open, found } = useRangePeers();

const reopen = () => open('a', { tuning: { listenMs: 1 } });
const addressesOf = async (allocating: ReturnType<Ranges['allocate']>) =>
  must(await allocating).map(({ address }) => address);
const noSpace = (text: string) => ({
  error: { code: 'no-space', message: expect.stringContaining(text) },
});

it('a plain allocate skips a disabled pool, except for the names that have an address there', async () => {
  const a = await found(pods, pods6);
  const old = must(await a.allocate('old'));
  must(await a.setPool(`${pods6},disabled=true`));
  expect(must(await a.allocate('old'))).toEqual(old);
  expect(await addressesOf(a.allocate('new'))).toEqual(['10.244.0.3']);
  expect(await addressesOf(a.allocate('db', { address: '10.244.0.9' }))).toEqual(['10.244.0.9']);
  expect(await addressesOf(a.allocate('db', { address: 'fd00:244::9' }))).toHaveLength(2);
  for (const scope of [{ pools: ['pods', 'pods6'] }, { ranges: ['fd00:244::/120'] }])
    expect(await a.allocate('named', scope)).toMatchObject(noSpace('pods6 is disabled'));
  must(await a.setPool(`${pods},disabled=true`));
  expect(await a.allocate('last')).toMatchObject(noSpace('pods is disabled'));
  must(await a.setPool(`${pods6},disabled=false`));
  expect(await addressesOf(a.allocate('last'))).toEqual(['fd00:244::3']);
});

it('a name does not lose its family if a fallback replaces the disabled pool', async () => {
  const a = await found(pods, pods6);
  must(await a.setPool('more=10.246.0.0/16,block=30'));
  must(await a.setPool(`${pods},disabled=true`));
  expect(await a.allocate('web')).toMatchObject(noSpace("requestRange({ pools: ['more'] })"));
  must(await a.requestRange({ ...patiently, pools: ['more'] }));
  expect(await addressesOf(a.allocate('web'))).toEqual(['10.246.0.2', 'fd00:244::2']);
  expect(await a.allocate('db')).toMatchObject(noSpace('ranges of pool more'));
});

it('allocate finds each gap in a full range before it uses the fallback, also after a restart', async () => {
  let a = await found('pods=10.244.0.0/28,block=28');
  for (let last = 14; last >= 2; last -= 1)
    must(await a.allocate(`vm${last}`, { address: `10.244.0.${last}` }));
  must(await a.setPool('more=10.246.0.0/16,block=24'));
  must(await a.requestRange({ ...patiently, pools: ['more'] }));
  expect(await addressesOf(a.allocate('first'))).toEqual(['10.246.0.2']);
  for (const name of ['vm14', 'vm2', 'vm10']) must(await a.release(name));
  expect(await addressesOf(a.allocate('second'))).toEqual(['10.244.0.2']);
  await a.close();
  a = await reopen();
  const later: string[] = [];
  for (const name of 'xyz') later.push(...(await addressesOf(a.allocate(name))));
  expect(later).toEqual(['10.244.0.10', '10.244.0.14', '10.246.0.3']);
});

it('lookup returns the addresses of a name, and allocates none', async () => {
  const a = await found(pods, pods6);
  must(await a.allocate('web', { pools: ['pods6'] }));
  const web = must(await a.allocate('web'));
  expect(must(a.lookup('web'))).toEqual(web);
  expect(must(a.lookup('web', { pools: ['pods6'] }))).toEqual(web.slice(1));
  expect(must(a.lookup('db'))).toEqual([]);
  expect(a.lookup('')).toMatchObject(refused('bad-name'));
  expect(a.lookup('web', { pools: ['other'] })).toMatchObject(refused('unknown-pool'));
  must(await a.release('web'));
  expect(must(a.lookup('web'))).toEqual([]);
  await a.close();
  expect(a.lookup('web')).toMatchObject(refused('stopped'));
});

it('each call that returns a promise lets the event loop turn, even if it has nothing to wait for', async () => {
  const a = await found(pods);
  const calls = {
    allocate: () => a.allocate('web'),
    release: () => a.release('web'),
    requestRange: () => a.requestRange({ cidr: '10.9.0.0/24' }),
    returnRange: () => a.returnRange('10.244.0.0/24'),
    confirmRestore: () => a.confirmRestore(),
    setPool: () => a.setPool(pods),
    invite: () => a.invite(),
    remove: () => a.remove('unknown'),
    leave: () => a.leave({ signal: AbortSignal.abort() }),
  };
  for (const [method, call] of Object.entries(calls)) {
    let hasTurned = false;
    setImmediate(() => {
      hasTurned = true;
    });
    await call();
    expect(hasTurned, method).toBe(true);
  }
});

it('a call that the program does not await still takes effect before close', async () => {
  const a = await found(pods);
  const [allocated] = await Promise.all([a.allocate('web'), a.close()]);
  expect(must((await reopen()).allocations())).toEqual(must(allocated));
});
