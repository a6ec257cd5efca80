// Allocation through the run directory alone, with and without a running agent.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startAgent } from '../../entries/startAgent.ts';
import { type Agent, initCluster } from '../../member/index.ts';
import { type Allocator, openAllocator } from './index.ts';
import { listImportedModules } from './testModules.ts';

const home = mkdtempSync(join(tmpdir(), 'hg-allocator-'));
const [stateDir, runDir] = [join(home, 'state'), join(home, 'run')];
let agent: Agent;
let docker: Allocator;

beforeAll(async () => {
  const pools = [
    'default=10.244.0.0/22,block=28',
    'six=fd00::/112',
    'lan=10.9.0.0/24,gateway=none',
  ];
  must(initCluster({ stateDir, cluster: 'one', pools }));
  agent = must(await startAgent({ stateDir, runDir, listen: ['/ip4/127.0.0.1/tcp/0'] }));
  docker = must(openAllocator({ network: 'docker', runDir }));
}, 120_000);
afterAll(async () => {
  await agent.stop();
  rmSync(home, { recursive: true });
});

describe('an allocator beside a running agent', () => {
  it("lists the cluster's pools", () => {
    const shared = { subnet: 'pool', blockLength: expect.any(Number) };
    expect(docker.pools()).toEqual(
      ok([
        { ...shared, name: 'default', prefix: '10.244.0.0/22', gateway: '10.244.0.1' },
        { ...shared, name: 'lan', prefix: '10.9.0.0/24', gateway: undefined },
        { ...shared, name: 'six', prefix: 'fd00::/112', gateway: 'fd00::1' },
      ]),
    );
  });

  it('allocates one address from each pool, and returns the same ones for a repeated request', async () => {
    const request = { attachment: 'a', pools: ['six', 'default'] };
    const given = must(await docker.allocate(request));
    expect(given).toMatchObject([
      { pool: 'six', cidr: expect.stringMatching(/^fd00::.*\/112$/), gateway: 'fd00::1' },
      { pool: 'default', cidr: expect.stringMatching(/^10\.244\..*\/22$/), gateway: '10.244.0.1' },
    ]);
    expect(await docker.allocate(request)).toEqual(ok(given));
  });

  it.each([
    [{ lan: ['default'] }, 'must map pools of `pools`'],
    [{ default: 'lan' }, 'lists of pool names'],
    [{ default: ['default'] }, 'only once'],
    [{ default: ['six'] }, 'must be IPv4 pools'],
  ])('refuses the invalid fallbackPools %j, and says why', async (fallbackPools, why) => {
    const request = { attachment: 'f', pools: ['default'], fallbackPools: fallbackPools as never };
    expect(await docker.allocate(request)).toMatchObject({
      error: { code: 'bad-option', message: expect.stringContaining(why) },
    });
  });

  it('allocates a fixed address from a block that was not open, and avoids excluded addresses', async () => {
    const requested = ['10.244.1.77/22'];
    const given = await docker.allocate({ attachment: 'b', pools: ['default'], requested });
    expect(given).toMatchObject({ value: [{ address: '10.244.1.77' }] });
    const exclude = ['10.9.0.0/25', '10.9.0.128/26'];
    const other = must(await docker.allocate({ attachment: 'c', pools: ['lan'], exclude }));
    expect(Number(other[0]?.address.split('.')[3])).toBeGreaterThanOrEqual(192);
    expect(other[0]?.gateway).toBe(undefined);
  });

  it('reports which pool could allocate an address, without claiming it', () => {
    expect(docker.probe('10.244.2.9')).toEqual(ok({ pool: 'default' }));
    expect(docker.holder('10.244.2.9')).toEqual(ok(undefined));
    expect(docker.probe('10.1.0.1')).toMatchObject({ error: { code: 'outside' } });
    expect(docker.probe('10.244.0.1')).toMatchObject({ error: { code: 'reserved' } });
    const taken = { code: 'taken', message: expect.stringContaining('in use by docker/b') };
    expect(docker.probe('10.244.1.77')).toMatchObject({ error: taken });
  });

  it('waits for a further block when more containers start than one block holds', async () => {
    const names = Array.from({ length: 20 }, (_, at) => `many-${at}`);
    const all = names.map((attachment) => docker.allocate({ attachment, pools: ['default'] }));
    const addresses = (await Promise.all(all)).map((each) => must(each)[0]?.address);
    expect(new Set(addresses).size).toBe(names.length);
    for (const attachment of names) must(docker.release({ attachment }));
  });

  it.each([
    [
      'unknown-pool',
      { pools: ['x'] },
      /there is no pool x: pools of this cluster: default, lan, six/,
    ],
    ['outside', { pools: ['lan'], requested: ['10.1.0.1'] }, /outside the pools/],
    [
      'excluded',
      { pools: ['lan'], requested: ['10.9.0.9'], exclude: ['10.9.0.0/24'] },
      /excludes it/,
    ],
    ['reserved', { pools: ['default'], requested: ['10.244.0.1'] }, /gateway/],
    ['taken', { pools: ['default'], requested: ['10.244.1.77'] }, /in use by docker\/b/],
    [
      'bad-name',
      { pools: ['lan'], attachment: { container: 'a/b', interface: 'eth0' } },
      /not allowed/,
    ],
    ['bad-name', { pools: ['lan'], attachment: 'é'.repeat(129) }, /258 bytes/],
    [
      'bad-option',
      { pools: 'lan' as unknown as string[] },
      /^`pools` must be a list of strings, not "lan"$/,
    ],
    ['bad-exclude', { pools: ['lan'], exclude: ['x'] }, /x/],
  ])(
    'refuses a request that it cannot serve with the code %s, and says why',
    async (code, request, message) => {
      const refused = await docker.allocate({ attachment: 'd', ...request });
      expect(refused).toMatchObject({ error: { code, message: expect.stringMatching(message) } });
    },
  );

  it('stops waiting when the caller aborts', async () => {
    const exclude = ['10.9.0.0/24'];
    const caller = new AbortController();
    const { signal } = caller;
    const request = { attachment: 'e', pools: ['lan'], exclude, signal, waitMs: 600_000 };
    // The first attempt is synchronous, so the call waits before the agent can report a full pool.
    const waiting = docker.allocate(request);
    caller.abort();
    expect(await waiting).toMatchObject({ error: { code: 'aborted' } });
  });
});

describe('an allocator whose agent has stopped', () => {
  beforeAll(() => agent.stop());

  it('allocates, lists and releases only the addresses of its own network', async () => {
    const podman = must(openAllocator({ network: 'podman', runDir }));
    const attachment = { container: 'web', interface: 'eth0' };
    const [given] = must(await podman.allocate({ attachment, pools: ['lan'] }));
    const held = { ...given, attachment, changedMs: expect.any(Number) };
    expect(podman.list()).toEqual(ok([held]));
    const address = given?.address ?? '';
    expect(docker.holder(address)).toEqual(ok({ network: 'podman', attachment }));
    expect(docker.release({ address })).toEqual(ok([]));
    expect(podman.release({ address, attachment: 'other' })).toEqual(ok([]));
    expect(podman.release({ address, attachment })).toEqual(ok([held]));
    expect(podman.release({ address })).toEqual(ok([]));
    expect(podman.list()).toEqual(ok([]));
    expect(docker.holder(address)).toEqual(ok(undefined));
  });

  it('refuses a release that names neither an address nor an attachment', () => {
    const refused = { error: { code: 'bad-option' } };
    expect(docker.release({} as { address: string })).toMatchObject(refused);
  });

  it('releases all addresses of an attachment, and none when the release is repeated', () => {
    const before = must(docker.list()).filter(({ attachment }) => attachment.container === 'a');
    expect(before).toHaveLength(2);
    expect(docker.release({ attachment: 'a' })).toEqual(ok(before));
    expect(docker.release({ attachment: 'a' })).toEqual(ok([]));
    expect(must(docker.list()).map(({ attachment }) => attachment.container)).toEqual(['b', 'c']);
  });
});

describe('an allocator on a host where no agent has run', () => {
  const nowhere = must(openAllocator({ network: 'docker', runDir: join(home, 'nowhere') }));

  it('lists no addresses, and refuses to allocate', async () => {
    expect(nowhere.list()).toEqual(ok([]));
    expect(nowhere.release({ attachment: 'a' })).toEqual(ok([]));
    expect(nowhere.pools()).toMatchObject({ error: { code: 'not-started' } });
    const request = { attachment: 'a', pools: ['default'], waitMs: 0 };
    expect(await nowhere.allocate(request)).toMatchObject({ error: { code: 'not-started' } });
  });

  it('refuses a relative run directory, and a network name with a slash', () => {
    expect(openAllocator({ network: 'a', runDir: 'run' })).toMatchObject({
      error: { code: 'relative-path', message: expect.stringMatching(/^`runDir` is "run", which/) },
    });
    expect(openAllocator({ network: 'a/b' })).toMatchObject({ error: { code: 'bad-name' } });
  });
});

it('the allocator imports no third-party package but zod, and no agent, store or transport code', async () => {
  const inputs = await listImportedModules(new URL('index.ts', import.meta.url));
  expect(inputs.filter((path) => path.includes('node_modules') && !path.includes('/zod/'))).toEqual(
    [],
  );
  expect(inputs.filter((path) => /node-agent\/src\/member/.test(path))).toEqual([]);
});
