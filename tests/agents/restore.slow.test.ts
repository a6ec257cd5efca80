// Every export of the library restores whole into the same pools, whatever their settings were when a name got its address.

import { NameLog } from '@hedgerow/core/internal/nameLog';
import { type Ipam, must, openIpam } from '@hedgerow/node-agent';
import * as fc from 'fast-check';
import { afterAll, expect, test, vi } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
afterAll(() => cleanup.run());

const listen = ['/ip4/127.0.0.1/tcp/0'];
let clusters = 0;
async function found(...pools: string[]): Promise<Ipam> {
  const stateDir = `${home}/${clusters++}`;
  const ipam = must(await openIpam({ stateDir, listen, create: true, pools }));
  cleanup.add(stateDir, () => ipam.close());
  return ipam;
}

/** Allocates until a pool is full, and returns the addresses of the first pool. */
async function fill(ipam: Ipam): Promise<string[]> {
  const addresses: string[] = [];
  for (;;) {
    const value = [undefined, null, 'a,"b"', { owner: 'Zoë' }][addresses.length % 4];
    const outcome = await ipam.allocate(`peer-${addresses.length}`, { value });
    if (!outcome.ok) {
      expect(outcome.error.code).toBe('no-space');
      return addresses;
    }
    addresses.push(outcome.value[0].address);
  }
}

const vpn = 'vpn=10.8.0.16/28';
const six = 'six=fd08::/120,gateway=none';
const whole = ',range=10.8.0.17-10.8.0.30';
const settings = fc
  .tuple(
    fc.constantFrom('', ',gateway=none', ',gateway=10.8.0.20'),
    fc.constantFrom('', whole, ',range=10.8.0.22-10.8.0.25'),
    fc.constantFrom('', ',exclude=10.8.0.23'),
  )
  .map((each) => each.join(''));
const laterSettings = fc.oneof(
  settings,
  settings.map((each) => `${each},disabled=true`),
);

/** Keeps the pools of the new cluster, although the backup has other settings. */
const columns = { poolDefinitions: '' };

async function rowsOf(ipam: Ipam): Promise<object[]> {
  const rows: object[] = JSON.parse(must(await ipam.export()));
  return rows.map((row) => ({ ...row, poolDefinitions: undefined }));
}

test('every export can be imported in full into a new cluster, and a dry run predicts the result', async () =>
  await fc.assert(
    fc.property(
      settings,
      laterSettings,
      fc.constantFrom('json', 'csv'),
      async (first, later, format) => {
        const [old, fresh] = await Promise.all([found(vpn + first, six), found(vpn + later, six)]);
        const rows = 2 * (await fill(old)).length;
        const backup = must(await old.export({ format }));
        const options = { adopt: true, columns };
        const predicted = await fresh.import(backup, { ...options, dryRun: true });
        expect(must(predicted)).toEqual({ added: rows, unchanged: 0, unverified: true });
        expect(await fresh.import(backup, options)).toEqual(predicted);
        expect(await rowsOf(fresh)).toEqual(await rowsOf(old));
        expect(must(await fresh.lookup('peer-2'))).toMatchObject([
          { value: 'a,"b"' },
          { value: 'a,"b"' },
        ]);
        expect(must(await fresh.import(backup, { columns, complete: true }))).toEqual({
          added: 0,
          unchanged: rows,
        });
        await Promise.all([old.close(), fresh.close()]);
      },
    ),
    {
      numRuns: 8,
      examples: [
        [`,gateway=none${whole}`, `,gateway=none${whole}`, 'json'],
        [whole, whole, 'csv'],
        [`,gateway=none${whole}`, ',exclude=10.8.0.23,disabled=true', 'csv'],
      ],
    },
  ));

test.each([
  ['json', 'vpn=10.8.0.0/27', 'has the gateway 10.8.0.1 instead of 10.8.0.17'],
  ['csv', vpn, 'is 10.8.0.16/28 instead of 10.8.0.0/27'],
] as const)(
  'the import of a %s backup into the differing pool %s is refused, with the settings that repair it',
  async (format, spec, difference) => {
    const [old, fresh] = await Promise.all([found(vpn), found(spec)]);
    must(await old.allocate('laptop'));
    must(await old.setPool('vpn=10.8.0.0/27'));
    must(
      await old.setPool(
        'vpn=10.8.0.0/27,exclude+=10.8.0.5,static=10.8.0.7,range=10.8.0.3-10.8.0.29',
      ),
    );
    must(await old.setPool(`${six},exclude=fd08::5,disabled=true`));
    const backup = must(await old.export({ format }));
    const outcome = await fresh.import(backup, { adopt: true });
    expect(outcome).toMatchObject({
      error: { code: 'bad-pool', message: expect.stringContaining(difference) },
    });
    expect(await rowsOf(fresh)).toEqual([]);
    const repairs = outcome.ok ? [] : (outcome.error.pools ?? []);
    for (const repair of repairs) must(await fresh.setPool(repair));
    must(await fresh.import(backup, { adopt: true, complete: true }));
    expect(must(await fresh.export({ format }))).toBe(backup);
    expect(new Set(await fill(fresh))).toEqual(new Set(await fill(old)));
  },
);

test('a backup can be imported after its pool has grown, and its pool definitions can create a new cluster', async () => {
  const old = await found(vpn);
  must(await old.allocate('laptop'));
  const early = must(await old.export());
  must(await old.setPool('vpn=10.8.0.0/27'));
  expect(must(await old.import(early)).unchanged).toBe(1);
  const backup = must(await old.export());
  const fresh = await found(...JSON.parse(backup)[0].poolDefinitions);
  expect(must(await fresh.import(backup)).added).toBe(1);
  expect(await fresh.import(backup.replace('gateway=', 'gate='))).toMatchObject({
    error: { code: 'bad-file' },
  });
});

test('with gateway=none, the first address is allocated only on explicit request', async () => {
  const ipam = await found(`${vpn},gateway=none`);
  must(await ipam.allocate('server', { requested: ['10.8.0.17'] }));
  must(await ipam.release('server'));
  expect(await fill(ipam)).not.toContain('10.8.0.17');
  must(await ipam.setPool('vpn=10.8.0.0/27'));
  expect(await fill(ipam)).not.toContain('10.8.0.17');
});

test('`adopt` accepts the first and last address of a range', async () => {
  const ipam = await found(vpn + whole, `${six},range=fd08::1-fd08::9`);
  const requested = ['10.8.0.30', 'fd08::1'];
  const adopted = must(await ipam.allocate('server', { requested, adopt: true }));
  expect(adopted.map(({ address }) => address)).toEqual(requested);
});

test('an import that gives a name a second, different value reports a conflict, and keeps the stored value', async () => {
  const ipam = await found(vpn, six);
  const file = (...rows: string[]): string => `name,address,value\n${rows.join('\n')}\n`;
  must(await ipam.import(file('a,10.8.0.18,', 'a,fd08::2,1')));
  must(await ipam.import(file('a,10.8.0.18,')));
  expect(await ipam.import(file('a,10.8.0.18,2', 'b,10.8.0.19,1', 'b,fd08::3,2'))).toMatchObject({
    error: { conflicts: [{ row: 2 }, { row: 4 }] },
  });
  expect(await ipam.import(file('b,10.8.0.19,', `c,10.8.0.20,${'x'.repeat(1023)}`))).toMatchObject({
    error: { code: 'bad-file', message: expect.stringContaining('row 3') },
  });
  expect(must(await ipam.list()).allocations).toMatchObject([{ value: 1 }, { value: 1 }]);
});

test('any replica restores into a disabled pool, but only with adopt', async () => {
  const first = await found(`${vpn},disabled=true`);
  const join = must(await first.invite());
  await using second = must(await openIpam({ stateDir: `${home}/second`, listen, join }));
  for (const [at, ipam] of [first, second].entries()) {
    const file = `name,address,value\npeer-${at},10.8.0.2${at},1\n`;
    expect(await ipam.import(file)).toMatchObject({ error: { code: 'conflict' } });
    expect(must(await ipam.import(file, { adopt: true })).added).toBe(1);
  }
});

test('the names that a fork discarded can be exported by pool, and imported again', async () => {
  const ipam = await found(vpn, six);
  must(await ipam.allocate('kept'));
  using _discarded = vi.spyOn(NameLog.prototype, 'discarded', 'get').mockReturnValue([
    { name: 'lost', address: '10.8.0.25', pool: 'vpn', value: '7' },
    { name: 'lost', address: 'fd08::25', pool: 'six', value: '7' },
  ]);
  const file = must(await ipam.export({ discarded: true, pools: ['vpn'] }));
  expect(must(await ipam.import(file))).toEqual({ added: 1, unchanged: 0 });
  expect(must(await ipam.lookup('lost'))).toMatchObject([{ address: '10.8.0.25', value: 7 }]);
});
