// docs/reference/cni-networks.md, docs/how-to/membership.md and runbooks, typed as they stand: three hosts on one link, with the
// paths that programs are built with, Debian's plugins, and nothing arranged but shorter times.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commonBinaries } from '../callers/callerSetup.ts';
import { createMainPlugin } from '../callers/mainPlugins.ts';
import { firstPlugin, pageFile, pageNetwork } from '../callers/page.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan, ip } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, pageLine, pageShowsLine, type ShellHost } from './shellHost.ts';

const binaries = [...commonBinaries, 'ping', 'npm', 'ptp', 'bridge', 'macvlan'];
const config = 'heartbeat: 1s\nreclaim-delay: 6s\nrest: 10s\n';
const cni = 'docs/reference/cni-networks.md';
const operations = 'docs/how-to/membership.md';
const deadNode = 'docs/runbooks/dead-node.md';
const returning = 'docs/runbooks/returning-node.md';
const files = ['10-pods', '20-bridged', '30-lan'].map((name) => `/etc/cni/net.d/${name}.conflist`);
const ready = 'hedgerow status --wait ready';

describe.skipIf(requires({ root: true, netns: true, binaries }))(
  'an operator who follows the docs',
  () => {
    const cleanup = createCleanup();
    let all: readonly [ShellHost, ShellHost, ShellHost];
    const agent = pageLine(cni, 'hedgerow agent');
    beforeAll(async () => {
      const lan = await createLan(cleanup);
      const home = createHome(cleanup);
      const make = async (name: string, at: number): Promise<ShellHost> => {
        const host = await lan.addHost(name, `192.0.2.${at}`);
        await ip(host, ['address', 'add', `2001:db8::${at}/64`, 'dev', 'eth0', 'nodad']);
        return createShellHost(cleanup, home, host, { name, config });
      };
      all = [await make('alder', 1), await make('birch', 2), await make('elm', 3)];
    });
    afterAll(() => cleanup.run());

    async function join(node: ShellHost, token: string): Promise<void> {
      await node.type(
        pageLine('docs/how-to/install.md', 'hedgerow join TOKEN').replace('TOKEN', token),
      );
      node.start(agent);
      await node.type(ready);
    }

    it('gets containers that reach each other on ptp, bridge and macvlan networks', async () => {
      const [first, ...others] = all;
      const made = await first.type(pageLine(cni, 'hedgerow init'));
      expect(made.stderr).toMatch(/^note: pool lan: .* strand up to 15 free addresses.*\n$/);
      first.start(agent);
      await first.type(ready);
      for (const other of others) await join(other, lastLine(made.stdout));
      await Promise.all(all.map(prepare));
      for (const file of files) await connectAll(all, file);
      await Promise.all(all.map(untilAllIsWell));
    });

    it('forgets a dead node, rejoins its machine, makes another leave, and sees the documented output', async () => {
      const [alder, birch, elm] = all;
      await elm.kill();
      const forget = `${pageLine(deadNode, 'hedgerow forget elm')} --yes`;
      const forgotten = await until('nobody hears elm', () => alder.type(forget));
      const sentences = forgotten.stderr.split('\n').filter((line) => !line.startsWith('  '));
      expect(sentences.filter((line) => !pageShowsLine(deadNode, line))).toEqual([]);
      expect(lastLine(forgotten.stdout)).toSatisfy((line: string) => pageShowsLine(deadNode, line));

      elm.start(agent);
      const alarm = await until('elm knows', async () => {
        const { alarms } = JSON.parse((await elm.type('hedgerow status --json')).stdout);
        return alarms[0]?.runbook as string | undefined;
      });
      expect(alarm).toBe(returning);
      await elm.kill();
      const token = lastLine(
        (await alder.type(pageLine(returning, 'hedgerow token create'))).stdout,
      );
      await elm.type(pageLine(returning, 'hedgerow rejoin').replace('TOKEN', token));
      elm.start(agent);
      await elm.type(ready);

      // A leaving node waits for the cooldown of its last addresses.
      for (const pool of ['default', 'default6', 'lan'])
        await alder.type(`hedgerow pool set ${pool} cooldown=1s`);
      const left = await birch.type(pageLine(operations, 'hedgerow leave'));
      expect(lastLine(left.stdout)).toSatisfy(isShown);
    });
  },
);

const isShown = (line: string): boolean => pageShowsLine(operations, line);

/** What each host needs before its first container. */
async function prepare({ host, type }: ShellHost): Promise<void> {
  for (const start of [
    'sysctl -w',
    'mkdir -p /opt',
    'cp -n /usr/lib/cni',
    'npm run install-plugin',
  ]) {
    await type(pageLine(cni, start));
  }
  for (const file of files) await host.write(file, pageFile(file));
}

/** The first checks may run before all agents are connected. */
async function untilAllIsWell({ name, type }: ShellHost): Promise<void> {
  await until(`nothing is wrong on ${name}`, async () => {
    const { stdout } = await type('hedgerow doctor');
    // This cluster has one operator and one authority key.
    if (/^ {2}(PROBLEM|warning +(?! |operators))/m.test(stdout)) throw new Error(stdout);
    return true;
  });
}

/** A container of this network on each host: each reaches those of the others, and then they go. */
async function connectAll(nodes: readonly ShellHost[], file: string): Promise<void> {
  const plugin = firstPlugin(pageNetwork(file));
  const name = String(plugin['name']);
  const containers = await Promise.all(
    nodes.map(async (node) => {
      const caller = createMainPlugin(node, plugin);
      await node.host.must('ip', ['netns', 'add', name]);
      const { answer, stderr } = await caller.call(name, 'ADD');
      const ips = answer?.ips?.map(({ address }) => address.split('/')[0] ?? '');
      if (ips === undefined) throw new Error(`ADD on ${node.name}: ${stderr}`);
      const proxy = pageLine(cni, 'sysctl net.ipv4.conf.cni0');
      if (plugin['type'] === 'bridge') await node.type(proxy);
      return { node, caller, ips };
    }),
  );
  const pings = containers.flatMap(({ node, caller, ips }) =>
    containers
      .flatMap((each) => (each.ips === ips ? [] : each.ips))
      .map((address) =>
        until(`${name} on ${node.name} reaches ${address}`, async () => {
          const ping = ['ping', '-c', '1', '-W', '1', address];
          return (await caller.exec(name, ping)).code === 0;
        }),
      ),
  );
  await Promise.all(pings);
  await Promise.all(containers.map(({ caller }) => caller.remove(name)));
}
