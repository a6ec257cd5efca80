// Tests `openIpam` with real replicas on loopback.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { errorCodes } from '../../packages/node-agent/src/library/errors.ts';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { applyFsGroup } from '../support/fsGroup.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let home = '';
beforeEach(() => {
  home = createHome(cleanup);
});
afterEach(() => {
  vi.restoreAllMocks();
  return cleanup.run();
});

async function tryOpen(name: string, more: Partial<IpamOptions> = {}) {
  const opened = await openIpam({
    stateDir: join(home, name),
    name,
    pools: ['vpn=10.218.0.0/24'],
    listen: ['/ip4/127.0.0.1/tcp/0'],
    tuning: { ...fastTuning, heartbeatMs: 1_000 },
    ...more,
  });
  if (opened.ok) cleanup.add(name, opened.value.close);
  return opened;
}

const open = async (name: string, more?: Partial<IpamOptions>) => must(await tryOpen(name, more));
const add = async (name: string, sponsor: Ipam) =>
  open(name, { join: must(await sponsor.invite()) });
const refused = (code: string) => ({ ok: false, error: { code } });

it.each([
  [{ create: false }, 'state-missing'],
  [{ create: false, join: '' }, 'state-missing'],
  [{ join: '' }, 'bad-option'],
  [{ create: 'false' }, 'bad-option'],
  [{ joinn: 'x' }, 'bad-option'],
  [{ tuning: { heartbeat: 1 } }, 'bad-option'],
  [{ peers: ['127.0.0.1:99999'] }, 'bad-option'],
  [{ http: '9710' }, 'bad-option'],
  [{ pools: [] }, 'bad-option'],
  [{ pools: ['vpn=10.8.0.0/33'] }, 'bad-pool'],
  [{ join: 'nonsense' }, 'cannot-join'],
  [{ signal: AbortSignal.abort() }, 'aborted'],
])('openIpam refuses %j with %s, and creates nothing', async (options: object, code) => {
  expect(await tryOpen('a', { create: true, ...options })).toMatchObject(refused(code));
  expect(existsSync(join(home, 'a'))).toBe(false);
});

it('openIpam founds no second cluster if `create` is left in the options', async () => {
  const a = await open('a', { create: true });
  const invitation = must(await a.invite());
  expect(await tryOpen('b', { create: true, peers: a.agent.listening })).toMatchObject(
    refused('cluster-exists'),
  );
  const b = await open('b', { create: true, join: invitation });
  expect(b.agent.network).toBe(a.agent.network);
  await Promise.all([a.close(), b.close()]);
  expect(await tryOpen('c', { create: true, join: invitation })).toMatchObject(
    refused('cannot-join'),
  );

  expect(await tryOpen('a', { create: true })).toMatchObject(refused('bad-option'));
  expect((await open('a', { create: true, join: invitation })).id).toBe(a.id);
});

it('openIpam refuses a truncated or foreign invitation, and gets the authority key only with an invitation', async () => {
  const a = await open('a', { create: true });
  const invitation = must(await a.invite());
  expect(await tryOpen('b', { join: invitation.slice(0, -4) })).toMatchObject(
    refused('cannot-join'),
  );
  await (await open('other', { create: true })).close();
  expect(await tryOpen('other', { join: invitation })).toMatchObject(refused('cannot-join'));

  const plain = await open('plain', { join: must(a.agent.createToken()) });
  const error = { code: 'not-allowed', message: expect.stringContaining('invite()') };
  for (const call of [plain.invite(), plain.remove('a')])
    expect(await call).toMatchObject({ error });
  const mixed = `${must(a.agent.createToken())}.${invitation.split('.')[1]}`;
  expect(await tryOpen('b', { join: mixed })).toMatchObject({ error: { cause: 'token-issuer' } });
  const b = await open('b', { join: invitation });
  expect(must(await b.invite())).toContain('.');
  rmSync(join(home, 'b/authority.key'));
  expect(must(await b.invite())).not.toContain('.');
});

it('a replica resends the authority key after an interrupted join, but not for an expired invitation', async () => {
  const a = await open('a', { create: true });
  const expired = must(await a.invite({ ttlMs: 1000 }));
  const b = await add('b', a);
  await b.close();
  mkdirSync(join(home, 'again'), { mode: 0o700 });
  cpSync(join(home, 'b/key'), join(home, 'again/prepared-key'));
  await until('it has expired', () =>
    must(a.agent.tokens()).some(({ state }) => state === 'expired'),
  );
  expect(await tryOpen('again', { join: expired })).toMatchObject({
    error: { cause: 'token-expired', message: expect.stringContaining('invite()') },
  });
  const keyFile = join(home, 'again/authority.key');
  expect(existsSync(keyFile)).toBe(false);

  const stop = new AbortController();
  const opening = tryOpen('again', { join: must(await a.invite()), signal: stop.signal });
  await until('the key is stored', () => existsSync(keyFile));
  stop.abort();
  await opening;
  expect(readFileSync(keyFile)).toEqual(readFileSync(join(home, 'a/authority.key')));
});

it('replicas can invite and join on volumes with Kubernetes fsGroup permissions', async () => {
  await (await open('a', { create: true })).close();
  mkdirSync(join(home, 'b'));
  for (const name of 'ab') applyFsGroup(join(home, name));
  const b = await add('b', await open('a', { api: true, runDir: join(home, 'run') }));
  expect(must(await b.invite())).toContain('.');
});

it('the methods of Ipam refuse unknown options, an aborted signal, and calls after close()', async () => {
  const a = await open('a', { create: true });
  expect(Object.values(a).filter((each) => typeof each === 'function')).toHaveLength(12);
  const waiting = (options: object) => [
    a.allocate('x', options),
    a.update('x', { value: 1, ...options }),
    a.lookup('x', options),
    a.release('x', options),
    a.list(options),
    a.export(options),
    a.import('[]', options),
    a.remove('b', options),
  ];
  const all = (options: object) => [...waiting(options), a.invite(options), a.watch(options)];
  for (const call of all({ pool: 'vpn' })) expect(await call).toMatchObject(refused('bad-option'));
  for (const call of waiting({ signal: AbortSignal.abort() }))
    expect(await call).toMatchObject(refused('aborted'));
  for (const method of [a.allocate, a.lookup, a.release]) {
    expect(await method(undefined as never)).toMatchObject(refused('bad-option'));
    expect(await method('')).toMatchObject(refused('bad-name'));
    expect(await method('x', { pools: ['lan'] })).toMatchObject(refused('unknown-pool'));
  }
  expect(await a.invite({ ttlMs: -1 })).toMatchObject(refused('bad-option'));
  must(await a.allocate('laptop'));
  expect(await a.remove('a')).toMatchObject({ error: { code: 'cannot-remove', cause: 'alone' } });
  await a.close();
  for (const call of all({})) expect(await call).toMatchObject(refused('stopped'));
});

it('allocate() uses a fallback pool when the first pool is full', async () => {
  const a = await open('a', {
    create: true,
    pools: ['vpn=10.218.0.0/24,range=10.218.0.9-10.218.0.9', 'more=10.219.0.0/24'],
  });
  const [pools, fallbackPools] = [['vpn'], { vpn: ['more'] }];
  must(await a.allocate('laptop', { pools }));
  expect(await a.allocate('phone', { pools })).toMatchObject(refused('no-space'));
  expect(await a.allocate('phone', { fallbackPools })).toMatchObject(refused('bad-option'));
  expect(must(await a.allocate('phone', { pools, fallbackPools }))).toMatchObject([
    { pool: 'more' },
  ]);
});

it('import() reports conflicts, and restores an export into a new cluster once they are resolved', async () => {
  const [a, b] = [await open('a', { create: true }), await open('b', { create: true })];
  const laptop = must(await a.allocate('laptop'));
  const backup = must(await a.export({ format: 'csv' }));
  must(await b.allocate('phone', { requested: [laptop[0].address] }));
  expect(await b.import(backup)).toMatchObject({
    error: { code: 'conflict', conflicts: [{ name: 'laptop' }] },
  });
  must(await b.release('phone'));
  expect(must(await b.import(backup))).toEqual({ added: 1, unchanged: 0 });
  expect(must(await b.lookup('laptop'))).toEqual([{ ...laptop[0], revision: 2 }]);
});

it("watch() yields other replicas' changes until an abort or close(), and list() marks a stale result", async () => {
  const a = await open('a', { create: true });
  const b = await add('b', a);
  const c = await add('c', b);
  const stop = new AbortController();
  const [short, long] = [must(b.watch({ signal: stop.signal })), must(b.watch())];
  const [laptop] = must(await a.allocate('laptop'));
  for (const each of [short, long])
    expect((await each.next()).value).toEqual({ ...laptop, type: 'allocated' });
  stop.abort();
  const allocations = must(await a.allocate('phone'));
  must(await c.release('laptop'));
  await long.next();
  expect((await long.next()).value).toEqual({ ...laptop, type: 'released' });
  expect((await short.next()).done).toBe(true);

  await Promise.all([a.close(), c.close()]);
  expect(must(await b.list({ allowStale: true }))).toMatchObject({ allocations, stale: true });
  expect(await b.lookup('phone', { signal: AbortSignal.timeout(50) })).toMatchObject(
    refused('aborted'),
  );
  await b.close();
  expect((await long.next()).done).toBe(true);
});

it('names survive the replacement of every replica in turn', async () => {
  const a = await open('a', { create: true });
  const laptop = must(await a.allocate('laptop'));
  const b = await add('b', a);
  const c = await add('c', a);

  await a.close();
  await until('b misses a', () => !must(b.agent.aboutForget('a')).isConnected);
  expect(await b.remove('b')).toMatchObject(refused('cannot-remove'));
  must(await b.remove('a'));
  const returned = await open('a');
  await until('a learns of its removal', () =>
    returned.agent.status().alarms.some(({ code }) => code === 'forgotten'),
  );
  expect(await returned.allocate('phone')).toMatchObject(refused('left'));
  await returned.close();
  expect(await tryOpen('a')).toMatchObject(refused('left'));
  const d = await add('d', b);

  const e = await add('e', d);
  must(await b.remove(b.id));
  expect(await b.lookup('laptop')).toMatchObject(refused('left'));
  await b.close();
  expect(await tryOpen('b')).toMatchObject(refused('left'));

  const f = await add('f', e);
  must(await f.remove('c'));
  expect(f.agent.status().sharedNames?.voters).toHaveLength(3);
  await c.close();
  must(await f.remove('c'));

  await d.close();
  expect(must(await f.lookup('laptop'))).toEqual(laptop);
  expect(must(await e.allocate('phone'))[0].address).not.toBe(laptop[0].address);
  const g = await add('g', f);
  expect(must(await g.list()).allocations).toHaveLength(2);
});

it('a new replica with an existing name warns with the id of the replica to remove', async () => {
  const a = await open('a', { create: true });
  const [b] = [await add('b', a), await add('c', a)];
  await b.close();
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const successor = await open('new', { name: 'b', join: must(await a.invite()) });
  const message = expect.stringContaining(b.id);
  expect(warn).toHaveBeenCalledWith(message, { code: 'HEDGEROW_NAME' });
  expect(await successor.remove('b')).toMatchObject({ error: { code: 'ambiguous', message } });
});

it('a cluster shrinks from three replicas to one', async () => {
  const a = await open('a', { create: true });
  const [b, c] = [await add('b', a), await add('c', a)];
  const laptop = must(await a.allocate('laptop'));
  for (const each of [a, b]) {
    must(await c.remove(each.id));
    expect(await each.allocate('phone')).toMatchObject(refused('left'));
    await each.close();
  }
  expect(must(await c.release('laptop'))).toEqual(laptop);
});

it('the library reference lists every error code', () => {
  const page = readFileSync(new URL('../../docs/reference/library.md', import.meta.url), 'utf8');
  expect(Object.keys(errorCodes).filter((code) => !page.includes(`\`${code}\``))).toEqual([]);
});
