// What the methods of `openRanges` promise between two peers.
import { signPins } from '@hedgerow/core/internal/membership';
import { must } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import {
  backUp,
  listed,
  own,
  patiently,
  pods,
  refused,
  stop,
  useRangePeers,
  withInternals,
} from '../support/rangePeers.ts';

const { dirOf, tryOpen, open, found, add } = useRangePeers();

it('a peer leaves only once it has no allocations, and its range then goes to another', async () => {
  const a = await found('pods=10.244.0.0/23,block=24');
  const b = await add('b', a, { value: 'key', nodeAddresses: ['127.0.0.2'] });
  const [cidr = ''] = own(b);
  await expect
    .poll(() => must(a.list()).find((range) => range.cidr === cidr)?.peer)
    .toEqual({ id: b.id, name: 'b', addresses: ['127.0.0.2'], value: 'key' });
  expect(await a.requestRange({ cidr })).toMatchObject({
    error: { code: 'taken', message: expect.stringContaining('peer b (') },
  });
  expect(await a.remove('b')).toMatchObject(refused('cannot-remove'));
  must(await b.allocate('web'));
  expect(await b.leave()).toMatchObject(refused('held'));
  expect(own(b)).toEqual([cidr]);
  must(await b.release('web'));
  must(await b.leave());
  expect(b.own()).toMatchObject(refused('left'));
  expect(await b.allocate('web')).toMatchObject(refused('left'));
  expect(await a.requestRange(patiently)).toMatchObject({ value: [{ cidr }] });
});

it('a stopped peer keeps its range until remove() declares it destroyed, which needs `force` for one of two', async () => {
  const a = await found('pods=10.244.0.0/23,block=24');
  const b = await add('b', a);
  const all = [...own(a), ...own(b)];
  await expect.poll(() => listed(a)).toEqual(all);
  await stop(b, a);
  expect(await a.requestRange({ waitMs: 0 })).toMatchObject({
    error: { code: 'not-ready', message: expect.stringContaining('cannot reach b') },
  });
  expect(await a.requestRange(patiently)).toMatchObject(refused('no-space'));
  expect(await a.remove('b')).toMatchObject(refused('not-ready'));
  expect(listed(a)).toEqual(all);
  must(await a.remove('b', { force: true, now: true }));
  expect(listed(a)).toEqual(own(a));
  must(await a.requestRange(patiently));
  expect(own(a)).toEqual(all);
});

it("list() ignores what a peer states about another's blocks, or about a part of its own", async () => {
  const [a, { node }] = await withInternals(() =>
    open('a', { create: true, pools: [pods], ranges: ['10.244.0.0/24'] }),
  );
  const [b, { node: other }] = await withInternals(() =>
    add('b', a, { ranges: ['10.244.1.0/24'] }),
  );
  await expect.poll(() => listed(a)).toEqual(['10.244.0.0/24', '10.244.1.0/24']);
  must(await a.requestRange({ ...patiently, cidr: '10.244.2.0/24' }));
  await stop(b, a);
  const { shell, env } = node;
  const spare =
    Array.from({ length: 250 }, (_, at) => `10.244.${at + 3}.0/24`).find(
      (prefix) => env.replica.view.lookup('pods', prefix)?.owner === a.id,
    ) ?? '';
  const stated = ['10.244.1.0/24', '10.244.1.128/25', '10.244.2.0/24', spare].map((prefix) => ({
    pool: 'pods',
    prefix,
  }));
  must(await a.returnRange('10.244.2.0/24'));
  const statement = signPins(
    other.env.signer,
    shell.state.network,
    env.replica.pins.of(b.id),
    stated,
  );
  shell.dispatch({ type: 'membership', entries: [statement as never] });
  await expect.poll(() => env.replica.pins.of(b.id)?.blocks).toEqual(stated);
  expect(listed(a)).toEqual(['10.244.0.0/24', '10.244.1.0/24']);
  must(await a.requestRange({ ...patiently, cidr: spare }));
});

it("a watcher gets `changed` for a peer's new value, and not for a change that it cannot see", async () => {
  const a = await open('a', { create: true, pools: [pods], ranges: [] });
  const b = await add('b', a, { value: 1 });
  const changes = must(a.watch());
  const next = async () => (await changes.next()).value;
  expect(await next()).toMatchObject({ type: 'added', range: { peer: { value: 1 } } });
  const second = next();
  must(await a.setPool(`${pods},static+=10.244.200.0/24`));
  must(await b.requestRange(patiently));
  expect(await second).toMatchObject({ type: 'added' });
  await b.close();
  await open('b', { value: 2 });
  expect(await next()).toMatchObject({ type: 'changed', range: { peer: { value: 2 } } });
  // The change of the second range is known by now, but a closed peer reports no more.
  await a.close();
  expect(await changes.next()).toMatchObject({ done: true });
});

it('a restored peer has the range that it got after the backup, and not the one that it returned', async () => {
  const a = await found(pods);
  const b = await add('b', a);
  must(await b.requestRange(patiently));
  const [kept = '', returned = ''] = own(b);
  const web = must(await b.allocate('web', { ranges: [kept] }));
  must(await b.allocate('old', { ranges: [returned] }));
  const restore = backUp.copy(dirOf('b'));
  const [later] = must(await b.requestRange(patiently));
  must(await b.release('old'));
  must(await b.returnRange(returned));
  await expect.poll(() => listed(a)).toEqual([...own(a), ...own(b)].sort());
  await b.close();
  restore();

  const restored = await open('b');
  expect(own(restored)).toEqual([kept, later?.cidr]);
  expect(must(restored.allocations())).toEqual(web);
  expect(await restored.allocate('new')).toMatchObject(refused('unverified'));
  const join = must(await a.invite());
  expect(await tryOpen('c', { join, ranges: [later?.cidr ?? ''] })).toMatchObject(refused('taken'));
});
