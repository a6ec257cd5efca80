// Imports running containers from host-local, and undoes the import, as docs/how-to/migrate.md says.

import { spawn } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  type CallerSetup,
  commonBinaries,
  createCallerSetup,
  listAllocations,
} from './callerSetup.ts';
import { expectNoAllocations } from './contract.ts';
import { openPage } from './docPage.ts';
import { type Call, createLibcni, type Libcni } from './libcni.ts';

const binaries = [...commonBinaries, 'bridge', 'ptp', 'host-local', 'ping'];
const page = openPage('how-to/migrate.md');
const conf = '/etc/cni/net.d/old.conflist';
const routes = [{ dst: '0.0.0.0/0' }];

const bridged = {
  ...{ cniVersion: '1.0.0', name: 'old' },
  plugins: [
    {
      ...{ type: 'bridge', bridge: 'cni0', isGateway: true },
      ipam: { type: 'host-local', subnet: '10.244.0.0/16', routes },
    },
  ],
};

const both = {
  ...{ cniVersion: '1.0.0', name: 'both' },
  plugins: [
    {
      type: 'ptp',
      ipam: {
        type: 'host-local',
        ranges: [
          [{ subnet: '10.244.1.0/24', rangeStart: '10.244.1.16', rangeEnd: '10.244.1.31' }],
          [{ subnet: 'fd00:244::/64' }],
        ],
      },
    },
  ],
};

describe.skipIf(requires({ root: true, netns: true, binaries }))('import from host-local', () => {
  let cleanup: Cleanup;
  let setting: CallerSetup;
  beforeAll(async () => {
    cleanup = createCleanup();
    setting = await createCallerSetup(cleanup);
  });
  afterAll(() => cleanup.run());

  /** The network as its file says now. */
  async function network(path: string): Promise<Libcni> {
    return createLibcni(setting, JSON.parse((await setting.host.must('cat', [path])).stdout));
  }

  /** Ends a container without a DEL. */
  async function end({ id }: Call): Promise<void> {
    await setting.host.must('sh', ['-c', `kill $(ip netns pids ${id}) && ip netns del ${id}`]);
  }

  /** A namespace with a process in it, which is all that a container is here. */
  async function container(id: string): Promise<Call> {
    const { host } = setting;
    await host.must('ip', ['netns', 'add', id]);
    const [command = '', ...enter] = host.enter;
    const child = spawn(command, [...enter, 'ip', 'netns', 'exec', id, 'sleep', '1000']);
    cleanup.add(id, () => child.kill());
    await until(
      `${id} lives`,
      async () => (await host.run('ip', ['netns', 'pids', id])).stdout !== '',
    );
    return { id, netns: `/run/netns/${id}` };
  }

  function pings(from: string, to: string, count = 1) {
    const ping = ['ping', '-q', '-i', '0.2', '-W', '2', '-c', String(count), to];
    return setting.host.must('ip', ['netns', 'exec', from, ...ping]);
  }

  const type = (script: string) => {
    const words = script.trim().split(' ').slice(1);
    return setting.host.must(hedgerow, words, { timeoutMs: 120_000 });
  };

  it('adopts the addresses of running containers without packet loss or duplicates, and can be undone', async () => {
    const { host } = setting;
    await host.write(conf, JSON.stringify(bridged));
    const before = await network(conf);
    const [one, two, gone] = [
      await container('one'),
      await container('two'),
      await container('gone'),
    ];
    const first = addressOf(await before.add(one));
    const second = addressOf(await before.add(two));
    const left = addressOf(await before.add(gone));
    await host.must('ip', ['-n', 'gone', 'link', 'del', 'eth0']);
    await end(gone);
    await pings('one', second);

    const dry = await type(page.after('review the plan:'));
    expect(dry.stdout).toContain(`adopt   ${first}  old/one:eth0`);
    expect(dry.stdout).toContain(`leave   ${left}  old/gone:eth0`);
    expect(await listAllocations(setting)).toEqual([]);

    const meanwhile = pings('one', second, 30);
    await type(page.after('`old.conflist.before-hedgerow`:'));
    expect((await meanwhile).stdout).toContain(' 0% packet loss');
    expect((await listAllocations(setting)).map(({ address }) => address)).toEqual(
      [first, second].sort(),
    );

    // The agent needs the namespace to release the address if no DEL arrives.
    const shown = await setting.node.json('addr', 'show', first);
    expect(shown).toMatchObject({ holder: { netns: '/run/netns/one', netnsState: 'present' } });

    const after = await network(conf);
    const three = await container('three');
    const third = addressOf(await after.add(three));
    expect([first, second]).not.toContain(third);
    await pings('three', first);
    expect(await after.del(one)).toMatchObject({ ok: true });
    await end(one);
    expect((await listAllocations(setting)).map(({ address }) => address)).toEqual(
      [second, third].sort(),
    );

    await type(openPage('reference/migration.md').after('and restores the file:'));
    const again = await network(conf);
    const four = await container('four');
    const fourth = addressOf(await again.add(four));
    expect([second, third]).not.toContain(fourth);
    await pings('four', third);
    for (const each of [two, three, four])
      expect(await again.del(each)).toMatchObject({ ok: true });
    expect((await host.must('ls', ['/var/lib/cni/networks/old'])).stdout).not.toMatch(/^10\./m);
    for (const address of [second, third])
      await setting.node.json('addr', 'release', address, '--force');
    await expectNoAllocations(setting);
  });

  it('adopts both addresses of a container', async () => {
    const path = '/etc/cni/net.d/both.conflist';
    await setting.host.write(path, JSON.stringify(both));
    const call = await container('dual');
    const { answer } = await (await network(path)).add(call);
    await type(`hedgerow import host-local --conf ${path} --yes`);
    const held = await listAllocations(setting);
    expect(held.map(({ address }) => address)).toEqual(
      answer?.ips?.map((ip) => ip.address.replace(/\/.*/, '')),
    );
    const after = await network(path);
    expect(await after.del(call)).toMatchObject({ ok: true });
    await expectNoAllocations(setting);
  });
});
