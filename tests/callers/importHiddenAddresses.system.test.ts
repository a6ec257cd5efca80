// What an import cannot see on an interface: DPDK pods, other networks of the range, and duplicates from before.

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { createOldCluster, type Machine, networkText, oldClusterNeeds } from './oldCluster.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());
const slow = { timeout: 300_000 };
const range = '10.244.0.0/24';
const pool = `default=${range},gateway=none,rest=0s`;
const end = 'hedgerow migration end default';
const cacheDir = '/var/lib/cni/multus/results';

async function must(machine: Machine, script: string): Promise<string> {
  const { code, stdout, stderr } = await machine.type(script);
  expect({ script, code, stderr }).toMatchObject({ code: 0 });
  return stdout;
}

const macvlan = (name: string, ipam: object): string =>
  networkText(name, { type: 'macvlan', master: 'eth0', ipam });

const heldOn = async (machine: Machine): Promise<readonly string[] | undefined> =>
  (await machine.migration())?.members[0]?.held;

function cache({ host }: Machine, networkName: string, containerId: string): Promise<void> {
  const entry = { networkName, containerId, netns: `/run/netns/${containerId}` };
  return host.write(`${cacheDir}/${networkName}-${containerId}-eth0`, JSON.stringify(entry));
}

describe.skipIf(requires({ root: true, netns: true, binaries: oldClusterNeeds }))('import', () => {
  it.concurrent(
    'keeps addresses that no interface shows while their sandboxes may exist',
    slow,
    async () => {
      const conf = '/etc/cni/net.d/fast.conflist';
      const [a] = (await createOldCluster(cleanup, 1)).machines as [Machine];
      await a.host.write(conf, macvlan('fast', { type: 'host-local', subnet: range }));
      const addresses: string[] = [];
      for (const id of ['cached', 'uncached', 'ended', 'unlisted'])
        addresses.push((await a.add(conf, id)) ?? '');
      const [cached, uncached, ended, unlisted] = addresses;
      await must(
        a,
        'for id in cached uncached ended; do ip -n $id address flush eth0; done; ip netns del ended',
      );
      await must(a, `: >/var/lib/cni/networks/fast/${unlisted}`);
      for (const id of ['cached', 'ended', 'unlisted']) await cache(a, 'fast', id);
      await a.host.write(`${cacheDir}/fast-uncached-eth0`, '{"netns": "/run/ne');
      await a.node.init(pool);
      await a.node.start().untilReady();

      const said = await must(a, `hedgerow import host-local --conf ${conf} --yes`);
      expect(said).toContain(`adopt   ${cached}`);
      expect(said).toMatch(
        new RegExp(`fence   ${uncached} .*/run/netns/uncached may be its sandbox`),
      );
      expect(said).toContain(`leave   ${ended}`);
      await must(a, end);
      expect(await a.node.json('addr', 'show', cached ?? '')).toMatchObject({
        holder: { netns: '/run/netns/cached' },
      });

      // By the time that the agent releases this address, the other has been on no interface for even longer.
      await must(a, 'ip netns del unlisted');
      await until(
        'the ended one is released',
        async () => !(await heldOn(a))?.includes(unlisted ?? ''),
      );
      expect(await heldOn(a)).toEqual([uncached]);
      await must(a, 'ip netns del uncached');
      await until('nothing is held', async () => (await heldOn(a))?.length === 0);
    },
  );

  it.concurrent('finds an address that only the CNI result cache lists', slow, async () => {
    const conf = '/etc/cni/net.d/fast.conflist';
    const [a] = (await createOldCluster(cleanup, 1)).machines as [Machine];
    await a.host.write(conf, macvlan('fast', { type: 'whereabouts', range }));
    await must(a, `ip netns add upf; echo '{"items":[]}' >/run/ippools.json`);
    await a.node.init(pool);
    await a.node.start().untilReady();
    const command = `hedgerow import whereabouts --conf ${conf} --yes`;
    expect((await a.type(command)).stderr).toContain('/run/netns/upf may use an address');
    const result = {
      interfaces: [{ sandbox: '/run/netns/upf' }],
      ips: [{ address: '10.244.0.7/24' }],
    };
    await a.host.write(
      `${cacheDir}/fast-upf-net1`,
      JSON.stringify({ networkName: 'fast', containerId: 'upf', result }),
    );
    expect(await must(a, `${command} --ippools /run/ippools.json`)).toContain(
      'adopt   10.244.0.7  fast/upf:net1',
    );
  });

  it.concurrent(
    'keeps a migration from ending while a network that was not imported allocates in the same range',
    slow,
    async () => {
      const { machines, ipPools } = await createOldCluster(cleanup, 1);
      const [a] = machines as [Machine];
      const files = {
        sales: '/run/a/sales.conflist',
        billing: '/run/b/billing.conflist',
        idle: '/run/a/idle.conflist',
      };
      for (const [name, path] of Object.entries(files))
        await a.host.write(path, macvlan(name, { type: 'whereabouts', range }));
      await a.host.write(
        '/run/a/far.conflist',
        macvlan('far', { type: 'whereabouts', range: '10.9.0.0/24' }),
      );
      for (const name of ['sales', 'billing'] as const) {
        await a.add(files[name], `${name}0`);
        await cache(a, name, `${name}0`);
      }
      await a.host.write('/run/ippools.json', ipPools(range));
      await a.node.init(pool);
      await a.node.start().untilReady();
      const importOf = (path: string, more = ''): Promise<string> =>
        must(
          a,
          `hedgerow import whereabouts --conf ${path} --ippools /run/ippools.json --yes ${more}`,
        );
      const named = (said: string): string[] =>
        [...said.matchAll(/WARNING network (\S+)/g)].map(([, name = '']) => name).sort();

      expect(named(await importOf(files.sales))).toEqual(['billing', 'idle']);
      expect((await a.type(end)).stderr).toContain('import not finished');
      expect(named(await importOf(files.billing))).toEqual([]);
      expect(named(await importOf(files.sales))).toEqual(['idle']);
      expect((await a.type(end)).stderr).toContain('import not finished');
      expect(await importOf(files.sales, '--ignore-network idle')).toContain('Done');
      await must(a, end);
    },
  );

  it.concurrent('reports duplicates on one node and on two', slow, async () => {
    const conf = '/etc/cni/net.d/lan.conflist';
    const { machines, store, ipPools } = await createOldCluster(cleanup, 2);
    const [a, b] = machines as [Machine, Machine];
    for (const { host } of machines)
      await host.write(conf, macvlan('lan', { type: 'whereabouts', range }));
    const twice = async (first: Machine, second: Machine, id: string): Promise<string> => {
      const address = (await first.add(conf, id)) ?? '';
      rmSync(join(store, address.replace(/.*\./, '')));
      expect(await second.add(conf, `${id}2`)).toBe(address);
      return address;
    };
    const [local, remote] = [await twice(a, a, 'web'), await twice(a, b, 'db')];
    for (const { host } of machines)
      writeFileSync(host.outside('/run/ippools.json'), ipPools(range));
    await formCluster([a, b], [pool], startReady);
    const command = `hedgerow import whereabouts --conf ${conf} --ippools /run/ippools.json --yes`;

    expect(await a.type(command)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        new RegExp(`${local} is a duplicate: it is in use in /run/netns/web2? and in`),
      ),
    });
    await must(a, `${command} --partly`);
    expect(await heldOn(a)).toContain(local);
    await until('the second node names the first', async () =>
      new RegExp(`${remote} (is|may be) a duplicate: .*host m1`).test(
        await must(b, command.replace('--yes', '')),
      ),
    );
  });
});
