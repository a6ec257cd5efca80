// Tests that replicas found at most one cluster, and keep it available when one returns with an empty volume.
import { EventEmitter, once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { must } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createSite, secret, untilMembersAre } from '../support/listedReplicas.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let site: Awaited<ReturnType<typeof createSite>>;
beforeEach(async () => {
  site = await createSite(cleanup);
});
afterEach(() => cleanup.run());

const address = (at: number) => `/ip4/127.0.0.1/tcp/${site.entries[at]?.split(':')[1]}`;
/** The options of a replica that has `peers` instead of a list. */
const plain = (at: number) => ({
  replicas: undefined,
  secret: undefined,
  listen: [address(at)],
  peers: [0, 1, 2].map(address),
});

it.each([
  [{ secret: 'short' }, 'openssl rand'],
  [{ secret: undefined }, 'needs a `secret`'],
  [{ secret: [secret] }, 'must be a string.'],
  [{ replicas: undefined }, 'needs `replicas`'],
  [{ replicas: [] }, 'must list'],
  [{ replicas: ['localhost'] }, 'HOST:PORT'],
  [{ replicas: ['localhost:70000'] }, 'HOST:PORT'],
  [{ replicas: ['[::1]:4710', '[0::1]:4710'] }, 'twice'],
  [{ listen: [] }, 'fixed port'],
  [{ log: console.log }, 'such as `console`'],
  [{ log: { info() {} } }, 'debug, info, warn and error'],
  [{ create: true }, 'Remove `create`'],
])('openIpam refuses %j, and creates nothing', async (options: object, text) => {
  expect(await site.begin(0, options).result).toMatchObject({
    error: { code: 'bad-option', message: expect.stringContaining(text) },
  });
  expect(existsSync(site.volume(0))).toBe(false);
});

it('a new cluster serves only once all listed replicas have joined, also after an interrupted founding', async () => {
  const { begin, open, volume } = site;
  /** Stops all replicas at the moment of the founding, and returns the founder's number. */
  async function interrupt(): Promise<number> {
    const founding = new EventEmitter();
    const all = [0, 1, 2].map((at) => {
      const warn = (_: object, line: string) =>
        line.includes('founding a new') && founding.emit('founder', at);
      return begin(at, { log: { debug() {}, info() {}, warn, error() {} } });
    });
    const [founder] = await once(founding, 'founder');
    await Promise.all(all.map(({ stop }) => stop()));
    return founder;
  }
  // A crash just before the database exists leaves the mark and an authority key.
  const crashed = await interrupt();
  for (const file of ['key', 'hedgerow.db']) rmSync(`${volume(crashed)}/${file}`);
  const founder = await interrupt();
  const servers = { api: true, runDir: volume(4) };
  const socket = `${servers.runDir}/api.sock`;
  const waiting = [begin(founder, servers), begin((founder + 1) % 3)];
  for (const each of waiting) await each.says('serves once every listed replica has joined');
  expect(existsSync(socket)).toBe(false);
  for (const each of waiting) {
    await each.stop();
    expect(await each.result).toMatchObject({ error: { code: 'aborted' } });
  }
  await untilMembersAre(...(await Promise.all([open(0, servers), open(1), open(2)])));
  expect(existsSync(socket)).toBe(true);
  const keys = [0, 1, 2].map((each) => readFileSync(`${volume(each)}/authority.key`, 'utf8'));
  expect(new Set(keys).size).toBe(1);
});

it('only one of the replicas that start together with `create` and `peers` founds a cluster', async () => {
  const results = await Promise.all(
    [0, 1, 2].map((at) => site.begin(at, { ...plain(at), create: true }).result),
  );
  const outcomes = results.map((each) => (each.ok ? 'founded' : each.error.code));
  expect(outcomes.sort()).toEqual(['cluster-exists', 'cluster-exists', 'founded']);
});

it.each(['peer', 'member'])(
  'a replica raises an alarm if another cluster answers at the address of a %s',
  async (kind) => {
    const a = await site.open(0, {
      ...plain(0),
      create: true,
      ...(kind === 'member' && { peers: [] }),
    });
    if (kind === 'member')
      await (await site.open(2, { ...plain(1), join: must(await a.invite()) })).close();
    const codes: string[] = [];
    a.agent.on('alarm', ({ code }) => codes.push(code));
    await site.open(1, { ...plain(1), peers: [], create: true });
    await until('the alarm is raised', () => codes.includes('other-cluster'));
    expect(a.agent.status().alarms).toMatchObject([{ args: { address: address(1) } }]);
  },
);

it('an inviter that has lost its volume rejoins through `peers`, and replaces its old identity as a voter', async () => {
  const { open, wipe } = site;
  const a = await open(0, { ...plain(0), create: true });
  const join = must(await a.invite());
  const [b, c] = [await open(1, { ...plain(1), join }), await open(2, { ...plain(2), join })];
  await a.close();
  wipe(0);
  const successor = await open(0, { ...plain(0), join });
  expect(successor.agent.status().sharedNames?.voters).not.toContain(a.id);
  await b.close();
  await until('two replicas serve', async () => (await c.allocate('laptop')).ok);
});

it('the last replica keeps serving when all remove themselves at once', async () => {
  const a = await site.open(0, { ...plain(0), create: true });
  const join = must(await a.invite());
  const all = [
    a,
    await site.open(1, { ...plain(1), join }),
    await site.open(2, { ...plain(2), join }),
  ];
  const laptop = must(await a.allocate('laptop'));
  await until('all are connected', () =>
    all.every(({ agent }) => agent.members().filter(({ connected }) => connected).length === 3),
  );
  const results = await Promise.all(all.map((each) => each.remove(each.id)));
  expect(results.filter(({ ok }) => !ok)).toMatchObject([{ error: { code: 'cannot-remove' } }]);
  const last = results.findIndex(({ ok }) => !ok);
  expect(await all[last]?.lookup('laptop')).toEqual({ ok: true, value: laptop });
  await Promise.all(all.map((each) => each.close()));
  expect(must(await (await site.open(last, plain(last))).lookup('laptop'))).toEqual(laptop);
});
