// The driver on its socket, beside an agent that runs, and without one.
import { mkdtempSync, rmSync } from 'node:fs';
import { Agent as HttpAgent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must, ok } from '@hedgerow/core';
import { encodeEntry, signAddition } from '@hedgerow/core/internal/entries';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { type Allocator, openAllocator } from '../../containers/allocator/index.ts';
import { silentLog } from '../../contract/log.ts';
import { startAgent } from '../../entries/startAgent.ts';
import { loadAuthorityKey, signerOf } from '../../member/identity/keys/index.ts';
import { type Agent, initCluster } from '../../member/index.ts';
import { subnet as composeSubnet, startComposeDocker } from './composeDocker.fixture.ts';
import { type Driver, startDriver } from './driver.ts';
import { type Answer, callDriver, type FakeEngine, requestBodies, startEngine } from './testing.ts';

const home = mkdtempSync(join(tmpdir(), 'hg-docker-'));
const [stateDir, runDir] = [join(home, 'state'), join(home, 'run')];
const socket = join(home, 'driver.sock');
const engineSocket = join(home, 'engine.sock');
let agent: Agent;
let driver: Driver;
let engine: FakeEngine;
let docker: Allocator;

const call = (name: string, body?: object): Promise<Answer> => callDriver(socket, name, body);
const held = (): readonly string[] => must(docker.list()).map(({ address }) => address);

/** The id of a new network's pool. */
async function networkOn(subnet: string, range?: string): Promise<string> {
  const { PoolID = '', ...answer } = await call('RequestPool', requestBodies.pool(subnet, range));
  expect(answer).toMatchObject({ Pool: subnet });
  return PoolID;
}

let macs = 0;
const newMac = (): string => `02:42:0a:00:00:${(++macs).toString(16).padStart(2, '0')}`;

async function start(engineAt: string = engineSocket): Promise<void> {
  const places = { runDir, stateDir, socket, engine: engineAt };
  driver = must(await startDriver({ ...places, checkIntervalMs: 20, log: silentLog }));
}

beforeAll(async () => {
  const pools = [
    'default=10.244.0.0/22,block=28',
    'six=fd00::/112',
    'kept=10.7.0.0/24,block=28,sticky=10m',
    'lan=10.8.0.0/28,block=28',
    'far=10.201.0.0/24,zone=rack2',
    'slice=10.5.0.0/24,range=10.5.0.200-204,static=10.5.0.9',
    'grows=10.4.0.16/29,block=30',
    'bare=10.6.0.0/24,gateway=none',
    'blocks=10.9.0.0/24,subnet=block,block=28',
  ];
  must(initCluster({ stateDir, cluster: 'one', pools }));
  agent = must(await startAgent({ stateDir, runDir, listen: ['/ip4/127.0.0.1/tcp/0'] }));
  must(await agent.untilReady());
  docker = must(openAllocator({ network: 'docker', runDir }));
  await start();
}, 120_000);
afterAll(async () => {
  await driver.close();
  await agent.stop();
  engine?.close();
  rmSync(home, { recursive: true });
});
beforeEach(() => {
  for (const { attachment } of must(docker.list())) must(docker.release({ attachment }));
});

it('with names off, the driver refuses a new container in a clash, and status names the running ones', async () => {
  const { engine: compose, requests } = await startComposeDocker({
    'wiki-app-1': { dependsOn: 'db' },
    'wiki-app-2': { dependsOn: 'db', state: 'starting' },
    'shop-db-1': {},
  });
  await driver.close();
  await start(compose);
  onTestFinished(async () => {
    await driver.close();
    await start();
  });
  const body = requestBodies.named(await networkOn(composeSubnet), newMac(), 'wiki-app-2');
  expect((await call('RequestAddress', body)).Error).toContain('could lead to shop-db-1');
  expect(held()).toEqual([]);
  await expect
    .poll(() => JSON.stringify(agent.status().notices), { timeout: 30_000 })
    .toMatch(/will refuse wiki-app-1 at .* will refuse shop-db-1 at/);
  expect(requests.filter((each) => !each.startsWith('GET '))).toEqual([]);
}, 60_000);

it("the driver answers Docker's plugin handshake as an IPAM driver", async () => {
  expect(await call('Plugin.Activate')).toEqual({ Implements: ['IpamDriver'] });
  expect(await call('GetCapabilities')).toMatchObject({ RequiresMACAddress: true });
  const spaces = { LocalDefaultAddressSpace: 'docker', GlobalDefaultAddressSpace: 'docker' };
  expect(await call('GetDefaultAddressSpaces')).toEqual(spaces);
  expect(await call('NetworkDriver.CreateNetwork')).toHaveProperty('Err');
});

it('the driver closes each connection after its reply, because Docker retries without the body on a stale one', async () => {
  const ended = await new Promise((resolve, reject) => {
    const options = { socketPath: socket, path: '/Plugin.Activate', method: 'POST' };
    const agent = new HttpAgent({ keepAlive: true });
    request({ ...options, agent }, ({ headers }) => resolve(headers.connection))
      .on('error', reject)
      .end();
  });
  expect(ended).toBe('close');
  const answer = await call('RequestAddress');
  expect(answer.Error).toMatch(/start the container again/);
});

it('the driver skips the addresses in --ipam-opt exclude, and serves --ip from the static area', async () => {
  const create = (exclude: string): Promise<Answer> =>
    call('RequestPool', { ...requestBodies.pool('10.5.0.0/24'), Options: { exclude } });
  expect((await create('10.5.0.9-3')).Error).toMatch(/--ipam-opt exclude: .* lower one first/);
  expect((await create('10.4.0.1-9')).Error).toMatch(/is in no pool/);
  const { PoolID = '' } = await create('10.5.0.200-10.5.0.202, 10.5.0.204,fd00::1-fd00::9');
  const start = async (Address: string): Promise<unknown> => {
    const Options = { 'com.docker.network.endpoint.macaddress': newMac() };
    const answer = await call('RequestAddress', { PoolID, Address, Options });
    return answer.Address ?? answer.Error;
  };
  expect([await start(''), await start('10.5.0.9'), await start('10.5.0.201')]).toEqual([
    '10.5.0.203/24',
    '10.5.0.9/24',
    expect.stringContaining('this network excludes it'),
  ]);
});

it("a network with the host's range has its gateway, and gets no address outside it when it is full", async () => {
  const id = await networkOn('10.9.0.0/28');
  const gateway = await call('RequestAddress', requestBodies.gateway(id));
  expect(gateway.Address).toBe('10.9.0.1/28');
  const start = (): Promise<Answer> =>
    call('RequestAddress', requestBodies.container(id, newMac()));
  for (let last = 2; last <= 14; last++) expect((await start()).Address).toBe(`10.9.0.${last}/28`);
  expect((await start()).Error).toContain('no free address in 10.9.0.0/28, the range of this host');
  expect(must(docker.pools()).find(({ name }) => name === 'blocks')?.ranges).toEqual([
    '10.9.0.0/28',
  ]);
});

describe('a Docker network', () => {
  it.each([
    ['', undefined, /Specify the pool: .*--subnet 10\.244\.0\.0\/22 for default/],
    ['10.1.0.0/16', undefined, /No pool has the prefix 10\.1\.0\.0\/16/],
    ['10.244.1.0/24', undefined, /--subnet 10\.244\.0\.0\/22 --ip-range 10\.244\.1\.0\/24/],
    ['10.244.0.0/22', '10.9.0.0/28', /--ip-range 10\.9\.0\.0\/28 is outside pool default/],
    ['', undefined, /--subnet 10\.9\.0\.0\/28 for blocks/],
    ['10.9.0.0/24', undefined, /on this host, write --subnet 10\.9\.0\.0\/28$/],
    ['10.9.0.16/28', undefined, /on this host, write --subnet 10\.9\.0\.0\/28$/],
    ['10.9.0.0/29', undefined, /on this host, write --subnet 10\.9\.0\.0\/28$/],
  ])(
    'with subnet "%s" and range %s is refused with an explanation',
    async (subnet, range, words) => {
      const answer = await call('RequestPool', requestBodies.pool(subnet, range));
      expect(answer).toEqual({ Error: expect.stringMatching(words) });
    },
  );

  it.each([
    ['10.244.0.0/22', { 'com.docker.network.gateway': '10.244.0.1/22' }],
    ['fd00::/112', { 'com.docker.network.gateway': 'fd00::1/112' }],
    ['10.6.0.0/24', {}],
  ])("on %s gets its pool's gateway, if any, in the reply to RequestPool", async (subnet, Data) => {
    expect((await call('RequestPool', requestBodies.pool(subnet))).Data).toEqual(Data);
  });

  it.each([
    ['10.244.0.1/22', '10.244.0.77/28', '10.244.0.0/22', /^10\.244\.0\.(6[4-9]|7\d)\/22$/],
    ['10.244.0.0/22', '10.0.0.0/8', '10.244.0.0/22', /^10\.244\./],
    ['FD00:0::5/112', '', 'fd00::/112', /^fd00::/],
  ])(
    'accepts the non-canonical subnet "%s" or range "%s"',
    async (subnet, range, Pool, address) => {
      const { PoolID = '', ...answer } = await call(
        'RequestPool',
        requestBodies.pool(subnet, range),
      );
      expect(answer).toMatchObject({ Pool });
      const given = await call('RequestAddress', requestBodies.container(PoolID, newMac()));
      expect(given.Address).toMatch(address);
    },
  );

  it('reserves an address until the last network that names it is removed', async () => {
    const address = '10.244.0.12';
    const subnet = '10.244.0.0/22';
    const [first, second] = [await networkOn(subnet), await networkOn(subnet)];
    for (const id of [first, second])
      await call('RequestAddress', requestBodies.auxiliary(id, address));
    await driver.close();
    await start();
    const request = requestBodies.container(await networkOn(subnet), newMac(), address);
    await call('ReleaseAddress', requestBodies.release(first, address));
    expect((await call('RequestAddress', request)).Error).toMatch(/is reserved by/);
    await call('ReleasePool', { PoolID: second });
    expect(await call('RequestAddress', request)).toMatchObject({ Address: `${address}/22` });
  });

  it('gets the gateway of its pool, for which nothing is claimed', async () => {
    const id = await networkOn('10.244.0.0/22');
    expect(await call('RequestAddress', requestBodies.gateway(id))).toMatchObject({
      Address: '10.244.0.1/22',
    });
    expect(held()).toEqual([]);
    expect(await call('ReleaseAddress', requestBodies.release(id, '10.244.0.1'))).toEqual({});
    expect(await call('ReleasePool', { PoolID: id })).toEqual({});
  });

  it('keeps its gateway and auxiliary addresses from containers, even after the driver restarts', async () => {
    const id = await networkOn('10.8.0.0/28');
    const [router, printer] = ['10.8.0.14', '10.8.0.5'];
    expect(await call('RequestAddress', requestBodies.gateway(id, router))).toMatchObject({
      Address: `${router}/28`,
    });
    expect(await call('RequestAddress', requestBodies.auxiliary(id, printer))).toMatchObject({
      Address: `${printer}/28`,
    });
    expect(held()).toEqual([]);
    await driver.close();
    await start();
    const wanted = await call('RequestAddress', requestBodies.container(id, newMac(), printer));
    expect(wanted.Error).toMatch(/10\.8\.0\.5 is reserved by/);
    // 16 addresses without network, broadcast, the pool's own gateway, and these two.
    for (let count = 0; count < 11; count++)
      expect(await call('RequestAddress', requestBodies.container(id, newMac()))).toHaveProperty(
        'Address',
      );
    expect(held()).toHaveLength(11);
    expect(held()).not.toContain(router);
    expect(held()).not.toContain(printer);
    const taken = held()[0] ?? '';
    const late = await call('RequestAddress', requestBodies.auxiliary(id, taken));
    expect(late.Error).toContain(`A container already has ${taken}`);
  });
});

describe('a Docker container', () => {
  it('gets an address of each family, and releases both', async () => {
    const ids = [await networkOn('10.244.0.0/22'), await networkOn('fd00::/112')] as const;
    const mac = newMac();
    const four = await call('RequestAddress', requestBodies.container(ids[0], mac));
    const six = await call('RequestAddress', requestBodies.container(ids[1], mac));
    expect(four.Address).toMatch(/^10\.244\.[\d.]+\/22$/);
    expect(six.Address).toMatch(/^fd00::[\da-f]+\/112$/);
    expect(held()).toHaveLength(2);
    for (const [at, { Address = '' }] of [four, six].entries()) {
      const [address = ''] = Address.split('/');
      expect(await call('ReleaseAddress', requestBodies.release(ids[at] ?? '', address))).toEqual(
        {},
      );
    }
    expect(held()).toEqual([]);
  });

  it('gets the address that it asks for, or is told who has it', async () => {
    const id = await networkOn('10.244.0.0/22');
    const wanted = '10.244.0.9';
    const mac = newMac();
    expect(await call('RequestAddress', requestBodies.container(id, mac, wanted))).toMatchObject({
      Address: `${wanted}/22`,
    });
    const second = await call('RequestAddress', requestBodies.container(id, newMac(), wanted));
    expect(second.Error).toContain(`in use by docker/${mac.replaceAll(':', '-')}`);
  });

  it("gets an address in its network's --ip-range, unless it requests another", async () => {
    const id = await networkOn('10.244.0.0/22', '10.244.0.64/30');
    const given = await call('RequestAddress', requestBodies.container(id, newMac()));
    expect(given.Address).toMatch(/^10\.244\.0\.6[4-7]\/22$/);
    const outside = await call(
      'RequestAddress',
      requestBodies.container(id, newMac(), '10.244.0.9'),
    );
    expect(outside).toMatchObject({ Address: '10.244.0.9/22' });
  });

  it('is counted for the metrics, with or without an address', async () => {
    const id = await networkOn('10.244.0.0/22', '10.244.0.2/32');
    agent.takeAdds();
    for (const address of ['10.244.0.2', ''])
      await call('RequestAddress', requestBodies.container(id, newMac(), address));
    expect(agent.takeAdds()).toMatchObject([{ isGiven: true }, { isGiven: false }]);
  });

  it('gets its own address even if another has the same MAC address', async () => {
    const id = await networkOn('10.244.0.0/22');
    const mac = newMac();
    const both = [await call('RequestAddress', requestBodies.container(id, mac))];
    both.push(await call('RequestAddress', requestBodies.container(id, mac)));
    expect(new Set(both.map(({ Address }) => Address)).size).toBe(2);
  });
});

describe('a sticky pool', () => {
  /** Starts a container and stops it again. */
  async function run(id: string, mac: string, name?: string): Promise<string> {
    const body =
      name === undefined ? requestBodies.container(id, mac) : requestBodies.named(id, mac, name);
    const [address = ''] = (await call('RequestAddress', body)).Address?.split('/') ?? [];
    expect(address).toMatch(/^10\.7\./);
    await call('ReleaseAddress', requestBodies.release(id, address));
    return address;
  }
  const network = (): Promise<string> => networkOn('10.7.0.0/24');
  const task = (digit: string): string => `web.1.${digit.repeat(25)}`;

  it.each([
    ['a chosen MAC address', ['0a:00:00:00:00:01'], ['0a:00:00:00:00:01']],
    ['a name', ['6a:00:00:00:00:01', 'db'], ['ba:00:00:00:00:02', 'db']],
    ['a slot of a service', ['6a:00:00:00:00:03', task('a')], ['ba:00:00:00:00:04', task('b')]],
  ] as const)(
    'returns the same address to a container with %s, even in a new network',
    async (_, before, after) => {
      const first = await run(await network(), before[0], before[1]);
      const id = await network();
      expect(await run(id, newMac())).not.toBe(first);
      expect(await run(id, after[0], after[1])).toBe(first);
    },
  );

  it('gives a new Swarm task another address while the old one runs, and keeps the old address for their slot', async () => {
    const id = await network();
    const slot = (digit: string): string => `api.1.${digit.repeat(25)}`;
    const old = await call('RequestAddress', requestBodies.named(id, newMac(), slot('a')));
    const [own = ''] = old.Address?.split('/') ?? [];
    expect(await run(id, newMac(), slot('b'))).not.toBe(own);
    await call('ReleaseAddress', requestBodies.release(id, own));
    expect(await run(id, newMac(), slot('c'))).toBe(own);
  });

  it('does not keep an address for a MAC address that Docker generated', async () => {
    const [id, mac] = [await network(), newMac()];
    expect(await run(id, mac)).not.toBe(await run(id, mac));
  });

  it('returns a sticky address that 0.1.1 stored', async () => {
    const mac = '0a:00:00:00:00:02';
    const request = { attachment: 'old', pools: ['kept'], stickyName: `3f9a01bc/${mac}` };
    const [before] = must(await docker.allocate(request));
    must(docker.release({ attachment: 'old' }));
    expect(await run('kept 10.7.0.0/24 3f9a01bc', mac)).toBe(before?.address);
  });
});

describe('an address that Docker releases', () => {
  it('stays allocated if it belongs to a container of another runtime or network', async () => {
    const podman = must(openAllocator({ network: 'podman', runDir }));
    const [theirs] = must(await podman.allocate({ attachment: 'a', pools: ['default'] }));
    const [id, other] = [await networkOn('10.244.0.0/22'), await networkOn('10.244.0.0/22')];
    const given = await call('RequestAddress', requestBodies.container(id, newMac()));
    const [address = ''] = given.Address?.split('/') ?? [];
    for (const each of [theirs?.address ?? '', address])
      expect(await call('ReleaseAddress', requestBodies.release(other, each))).toEqual({});
    expect(must(podman.list())).toHaveLength(1);
    expect(held()).toEqual([address]);
    must(podman.release({ attachment: 'a' }));
  });
});

it('when a pool grows, an existing Docker network keeps its subnet, and a new one may use the old or the new prefix', async () => {
  const narrow = await networkOn('10.4.0.16/29');
  const authority = signerOf(must(loadAuthorityKey(join(stateDir, 'authority.key'))));
  const { addition } = must(agent.planGrowth('grows', '10.4.0.0/27', authority.member));
  must(agent.publishMembership([encodeEntry(signAddition(authority, addition))]));
  await expect
    .poll(() => must(docker.pools()).map(({ prefix }) => prefix))
    .toContain('10.4.0.0/27');
  const give = async (id: string, address?: string): Promise<string | undefined> =>
    (await call('RequestAddress', requestBodies.container(id, newMac(), address))).Address;
  expect(await give(await networkOn('10.4.0.0/27'), '10.4.0.5')).toBe('10.4.0.5/27');
  const given = [];
  for (const id of [narrow, await networkOn('10.4.0.16/29')])
    given.push(await give(id), await give(id));
  for (const address of given) expect(address).toMatch(/^10\.4\.0\.(18|19|2[0-2])\/29$/);
  expect(await call('RequestAddress', requestBodies.gateway(narrow))).toMatchObject({
    Address: '10.4.0.17/29',
  });
});

it('the driver allocates no address for a network of an earlier cluster whose subnet does not cover the pool', async () => {
  const foreign = 'grows 10.77.0.0/16 ff000001';
  for (const body of [requestBodies.container(foreign, newMac()), requestBodies.gateway(foreign)])
    expect(JSON.stringify(await call('RequestAddress', body))).toContain(
      'does not match pool grows',
    );
  const part = requestBodies.container('bare 10.6.0.16/28 ff000002', newMac());
  expect(JSON.stringify(await call('RequestAddress', part))).toContain('does not match pool bare');
  expect(must(docker.list())).toEqual([]);
  const wider = requestBodies.container('bare 10.6.0.0/16 ff000003', newMac());
  expect((await call('RequestAddress', wider)).Address).toMatch(/^10\.6\.0\.\d+\/16$/);
});

describe("the driver, with Docker's API and without an agent,", () => {
  beforeAll(async () => {
    await agent.stop();
    engine = await startEngine(engineSocket);
  });

  /** Waits for two whole looks. The engine counts a look midway: the first may have begun earlier, and the last has not ended. */
  async function twoLooks(): Promise<void> {
    const until = engine.pollCount + 4;
    while (engine.pollCount < until) await sleep(5);
  }

  it('releases the addresses that no endpoint has in two checks, and keeps the others', async () => {
    const id = await networkOn('10.8.0.0/28');
    engine.addresses = ['10.8.0.4/28'];
    for (const address of ['10.8.0.4', '10.8.0.6'])
      await call('RequestAddress', requestBodies.container(id, newMac(), address));
    await twoLooks();
    expect(held()).toEqual(['10.8.0.4']);
  });

  it('allocates an auxiliary address again once no network reserves it', async () => {
    const id = await networkOn('10.8.0.0/28');
    engine.auxiliary = ['10.8.0.7'];
    await call('RequestAddress', requestBodies.auxiliary(id, '10.8.0.7'));
    await twoLooks();
    const kept = await call('RequestAddress', requestBodies.container(id, newMac(), '10.8.0.7'));
    expect(kept.Error).toMatch(/is reserved by/);
    engine.auxiliary = [];
    await twoLooks();
    const given = await call('RequestAddress', requestBodies.container(id, newMac(), '10.8.0.7'));
    expect(given).toMatchObject({ Address: '10.8.0.7/28' });
  });

  it('releases nothing while Docker is down', async () => {
    const id = await networkOn('10.8.0.0/28');
    engine.close();
    await call('RequestAddress', requestBodies.container(id, newMac(), '10.8.0.8'));
    // Ten times as long as two looks take.
    await sleep(400);
    expect(held()).toEqual(['10.8.0.8']);
    expect(docker.holder('10.8.0.8')).toMatchObject(ok({ network: 'docker' }));
  });
});

describe('a pool of another zone', () => {
  const why = 'this host has no zone, but pool far serves only zone rack2';

  it('is refused as a subnet, and not suggested', async () => {
    expect(
      JSON.stringify(await call('RequestPool', requestBodies.pool('10.201.0.0/24'))),
    ).toContain(why);
    expect(JSON.stringify(await call('RequestPool', requestBodies.pool('')))).not.toContain(
      '10.201.',
    );
  });

  it('is skipped by the library, which refuses if no pool is left', async () => {
    const own = must(openAllocator({ network: 'zoned', runDir }));
    const refusal = { error: { code: 'outside', message: expect.stringContaining(why) } };
    expect(await own.allocate({ attachment: 'a', pools: ['far'] })).toMatchObject(refusal);
    expect(own.probe('10.201.0.9')).toMatchObject(refusal);
    const given = await own.allocate({ attachment: 'a', pools: ['far', 'default'] });
    expect(must(given).map(({ pool }) => pool)).toEqual(['default']);
  });
});
