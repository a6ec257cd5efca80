// A member is forgotten while its containers run. The agents run in the sandboxes that they ship with.
import { contains, prefixOf } from '@hedgerow/core/address';
import { afterEach, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { createLan, type Host, ip, type Lan, type Namespace } from '../support/namespaces.ts';
import { formCluster, startReady, untilGuarded } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, hedgerow, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShippedNode } from './shippedHosts.ts';
import { sandboxPrograms } from './shippedSandbox.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', 'nft', 'nsenter', ...sandboxPrograms, hedgerow, hedgerowIpam],
});
const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** A pool on the link of the hosts, and one that is routed. */
const cases = [
  {
    sandbox: 'unit',
    lan: '2001:db8:1::/120,block=125,routes=none',
    routed: '10.244.0.0/24,block=29',
  },
  {
    sandbox: 'pod',
    lan: '203.0.113.0/25,block=29,routes=none',
    routed: 'fd00:244::/120,block=125',
  },
] as const;
const timing = ['--heartbeat', '1s', '--hold-down', '4s', '--routes', 'host-gw'];

function inside({ enter: [command = 'ip', ...words] }: Namespace, args: string[], input = '') {
  return mustRun(command, [...words, ...args], { input });
}

const batch = (where: Namespace, ...lines: string[]) =>
  inside(where, ['ip', '-batch', '-'], `${lines.join('\n')}\n`);

const firewall = (where: Namespace, hook: string, rule: string) =>
  inside(
    where,
    ['nft', '-f', '-'],
    `table inet t { chain c { type filter hook ${hook} priority 0; ${rule}; }; }\n`,
  );

async function addMember(lan: Lan, home: string, at: number, sandbox: 'unit' | 'pod' = 'unit') {
  const host = await lan.addHost(`n${at}`, `203.0.113.${200 + at}`);
  const six = `2001:db8:1::${200 + at}`;
  await ip(host, ['address', 'add', `${six}/64`, 'dev', 'eth0', 'nodad']);
  await inside(host, ['sysctl', '-qw', 'net.ipv4.ip_forward=1', 'net.ipv6.conf.all.forwarding=1']);
  const { node, host: inner } = await createShippedNode(cleanup, home, `n${at}`, host, sandbox);
  const told = [host.address, six].flatMap((address) => ['--node-address', address]);
  const add = (pool: string) =>
    callCni({
      plugin: hedgerowIpam,
      verb: 'ADD',
      containerId: pool,
      config: networkConfig(node.place.runDir, { pool, waitMs: 20_000 }),
      prefix: inner.enter,
    });
  return {
    host,
    node,
    add,
    options: [...timing, ...told, '--hold-down-probe', 'on'],
  };
}

/** One container on the link, which drops all UDP, and one behind its host. */
async function addContainers(lan: Lan, host: Host, [near = '', far = '']: string[]) {
  const isSix = near.includes(':');
  const onLink = await lan.addHost('link', isSix ? '192.0.2.1' : near);
  if (isSix) await batch(onLink, `address add ${near}/64 dev eth0 nodad`);
  await firewall(onLink, 'input', 'meta l4proto udp drop');
  const routed = await lan.addContainer('routed');
  await batch(
    host,
    `link add pod type veth peer name eth0 netns ${routed.name}`,
    'link set pod up',
    'address add fe80::1/64 dev pod nodad',
    `route add ${far} dev pod`,
  );
  await batch(
    routed,
    'link set eth0 up',
    `address add ${far} dev eth0${far.includes(':') ? ' nodad' : ''}`,
    `route add default via ${host.address} dev eth0 onlink`,
    'route add ::/0 via fe80::1 dev eth0',
  );
  return [onLink, routed];
}

async function holdDownsOf(agent: AgentProcess) {
  const { pools: all, waiting } = await agent.status();
  const causes = (cause: string) =>
    waiting.filter((each) => each.code === 'hold-down' && each.cause === cause);
  const resting = all.flatMap(({ holdings }) => holdings).filter(({ use }) => use === 'resting');
  return {
    blocks: resting.map(({ prefix }) => prefixOf(prefix)),
    failed: causes('probe-failed').map(({ message }) => message),
    answering: causes('answers').flatMap(({ args }) => args['addresses'] as string[]),
  };
}

describe.skipIf(blocked)('the probe before a hold-down ends', () => {
  it.each(cases)(
    'in the $sandbox sandbox, extends it for addresses that still answer in $lan and $routed',
    async ({ sandbox, ...pools }) => {
      const [lan, home] = [await createLan(cleanup), createHome(cleanup)];
      const heir = await addMember(lan, home, 1, sandbox);
      const [other, victim] = [await addMember(lan, home, 2), await addMember(lan, home, 3)];
      const words = Object.entries(pools).map((each) => each.join('='));
      const hosts = [heir, other, victim] as const;
      const { started } = await formCluster(
        hosts,
        words,
        (each) => startReady(each, ...each.options),
        'at once',
      );
      await untilGuarded(started);
      let [agent, , victimAgent] = started;
      const live: string[] = [];
      for (const pool of Object.keys(pools)) live.push(addressOf(await victim.add(pool)));
      const containers = await addContainers(lan, victim.host, live);
      await firewall(heir.host, 'output', 'udp dport 9 drop');
      await victimAgent.kill();
      await until(
        'it is forgotten',
        async () => (await heir.node.cli('forget', 'n3', '--yes')).code === 0,
      );

      // A probe that cannot be sent releases nothing.
      const blind = await until('the probe fails in every pool', async () => {
        const found = await holdDownsOf(agent);
        return found.failed.length === 2 && found;
      });
      expect(blind.failed[0]).toContain('EPERM');
      expect(blind.blocks.length).toBeGreaterThan(2);

      // An exclusion does not end the protection. The unit's case later treats that address as a printer's.
      const [onLink = '', isPrinter] = [live[0], sandbox === 'unit'];
      const release = (...flags: string[]) => heir.node.cli('addr', 'release', onLink, ...flags);
      expect((await release('--force')).stderr).toContain(`pool set lan exclude+=${onLink}`);
      if (isPrinter)
        expect((await heir.node.cli('pool', 'set', 'lan', `exclude+=${onLink}`)).code).toBe(0);

      // The routes to the forgotten member are long gone when the heir starts again.
      await agent.kill();
      await inside(heir.host, ['nft', 'delete', 'table', 'inet', 't']);
      agent = heir.node.start(...heir.options);
      const held = await until('only the blocks of the containers are held', async () => {
        const found = await holdDownsOf(agent);
        return found.blocks.length === 2 && found.answering.length === 2 && found;
      });
      expect(held.answering.sort()).toEqual([...live].sort());
      for (const address of live) {
        const one = prefixOf(`${address}/${address.includes(':') ? 128 : 32}`);
        expect(held.blocks.some((block) => contains(block, one))).toBe(true);
      }
      const { stdout } = await heir.node.cli('status');
      expect(stdout).toContain(`still answer: ${live[0]}.`);
      expect(stdout).not.toContain('usable in');
      expect(stdout).toContain('addr release ADDRESS --force');
      expect((await agent.status()).foreign).toBeUndefined();
      expect((await heir.node.cli('addr', 'show', onLink)).stdout).toContain('extended hold-down');

      expect((await release()).stderr).toContain('is in hold-down');
      if (isPrinter) expect((await release('--force')).stdout).toContain('no longer extends');
      for (const container of containers.slice(isPrinter ? 1 : 0))
        await ip(container, ['link', 'set', 'eth0', 'down']);
      await until('all are released', async () => (await holdDownsOf(agent)).blocks.length === 0);
      expect(await holdDownsOf(agent)).toEqual({ blocks: [], failed: [], answering: [] });
    },
  );
});
