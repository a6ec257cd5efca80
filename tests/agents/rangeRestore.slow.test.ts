// A peer of `openRanges` whose state directory is restored has the ranges that it had last, and no others.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { freePort } from '../support/freePort.ts';
import {
  backUp,
  listed,
  own,
  patiently,
  refused,
  stop,
  useRangePeers,
} from '../support/rangePeers.ts';

const { dirOf, tryOpen, open, found, add } = useRangePeers();
const eightRanges = 'pods=10.244.0.0/21,block=24';

async function takeAll(peer: Ranges) {
  for (;;) {
    const requested = await peer.requestRange(patiently);
    if (!requested.ok) return expect(requested.error.code).toBe('no-space');
  }
}

it.each([
  ['copy', ['c']],
  ['snapshot', ['c']],
  ['copy', []],
] as const)(
  'after the restore of a %s beside the peers a and %j, a peer has the range that it got since, and not the one that it returned',
  async (kind, others) => {
    const a = await found(eightRanges);
    const b = await add('b', a);
    for (const name of others) await add(name, a);
    const [returned = ''] = own(b);
    must(await b.allocate('web'));
    const restore = backUp[kind](dirOf('b'));
    const later = must(await b.requestRange(patiently)).map(({ cidr }) => cidr);
    must(await b.release('web'));
    must(await b.returnRange(returned));
    await expect.poll(() => listed(a)).not.toContain(returned);
    await expect.poll(() => listed(a)).toContain(later[0]);
    await b.close();
    restore();

    const restored = await open('b');
    expect(own(restored)).toEqual(later);
    expect(must(restored.allocations())).toEqual([]);
    expect(await restored.allocate('new')).toMatchObject(refused('unverified'));
    await takeAll(a);
    expect(own(a)).toContain(returned);
    expect(own(a)).not.toContain(later[0]);
    await restored.close();
    expect(own(await open('b'))).toEqual(later);
  },
);

it('a founder that was restored from before a later peer joined is refused, with steps that work', async () => {
  const a = await found(eightRanges);
  const restore = backUp.copy(dirOf('a'));
  const b = await add('b', a);
  await stop(a, b);
  restore();
  const opened = await tryOpen('a', { peers: b.agent.listening });
  const message = opened.ok ? '' : opened.error.message;
  expect(message).toContain('call remove(id, { force: true })');
  expect(message).toContain(`id is ${a.id}.`);
  expect(message).not.toContain('close()');

  rmSync(dirOf('a'), { recursive: true });
  const replacement = await add('a', b);
  must(await b.remove(a.id, { force: true }));
  await expect.poll(() => listed(b)).toEqual([b, replacement].flatMap(own).sort());
  must(await b.remove(a.id, { now: true }));
  must(await replacement.requestRange(patiently));
});

it('a peer whose disk was reverted within one run chooses no address once its peers show a later range', async () => {
  const a = await found(eightRanges);
  const [b] = [await add('b', a), await add('c', a)];
  const restore = backUp.snapshot(dirOf('b'));
  must(await b.requestRange(patiently));
  await b.close();
  restore();
  expect(await (await open('b')).allocate('new')).toMatchObject(refused('unverified'));
});

it('ranges that were returned just before a stop, or while the peer was alone, stay returned, also in a database of 0.6.0', async () => {
  const fixed = { listen: [`/ip4/127.0.0.1/tcp/${await freePort()}`] };
  const a = await open('a', { create: true, pools: [eightRanges], ...fixed });
  const [b, c] = [await add('b', a), await add('c', a)];
  for (const _ of [1, 2, 3]) must(await b.requestRange(patiently));
  const [first = '', second = '', third = '', kept = ''] = own(b);
  for (const cidr of [first, second]) must(await b.returnRange(cidr));
  await Promise.all([b, a, c].map((peer) => peer.close()));
  const alone = await open('b');
  must(await alone.returnRange(third));
  await alone.close();
  const database = new DatabaseSync(join(dirOf('b'), 'hedgerow.db'));
  expect(database.prepare("DELETE FROM notes WHERE name = 'ranges sequence'").run().changes).toBe(
    1,
  );
  database.close();

  const [again] = await Promise.all([open('b'), open('a', fixed), open('c')]);
  must(await again.requestRange({ ...patiently, cidr: kept }));
  expect(own(again)).toEqual([kept]);
  must(await again.allocate('web'));
});

it('a peer that is destroyed right after the restore of another can be removed, and a new one then joins', async () => {
  const tuning = { heartbeatMs: 3_000 };
  const a = await open('a', { create: true, pools: [eightRanges], tuning });
  const [, c, d] = [
    await add('b', a, { tuning }),
    await add('c', a, { tuning }),
    await add('d', a, { tuning }),
  ];
  await c.close();
  const restore = backUp.copy(dirOf('c'));
  const again = await open('c', { tuning });
  must(await again.requestRange(patiently));
  const ofC = own(again);
  await again.close();
  restore();
  expect(own(await open('c', { tuning }))).toEqual(ofC);
  await stop(d, a);

  must(await a.remove('d', { force: true }));
  const all = [...ofC, ...own(await add('e', a, { tuning }))];
  await expect.poll(() => listed(a)).toEqual(expect.arrayContaining(all));
  must(await a.requestRange(patiently));
});

it('a reverted peer that returns a range while it is alone still gets its later one, and stays without the lost allocations', async () => {
  const fixed = { listen: [`/ip4/127.0.0.1/tcp/${await freePort()}`] };
  const pools = [`${eightRanges},static=10.244.7.0/24`];
  const a = await open('a', { create: true, pools, ...fixed });
  const [b, c] = [await add('b', a), await add('c', a)];
  must(await b.requestRange(patiently));
  const [first = '', second = ''] = own(b);
  must(await b.allocate('web', { ranges: [second] }));
  const restore = backUp.snapshot(dirOf('b'));
  must(await b.release('web'));
  for (const cidr of [first, second]) must(await b.returnRange(cidr));
  const cidr = '10.244.7.0/24';
  must(await b.requestRange({ ...patiently, cidr }));
  for (const peer of [a, c])
    await expect.poll(() => listed(peer)).toEqual([a, b, c].flatMap(own).sort());
  await Promise.all([a, b, c].map((peer) => peer.close()));
  restore();

  const alone = await open('b');
  must(await alone.returnRange(first));
  await Promise.all([open('a', fixed), open('c')]);
  await expect.poll(() => alone.own().ok && own(alone)).toEqual([cidr]);
  await alone.close();
  expect(must((await open('b')).allocations())).toEqual([]);
});
