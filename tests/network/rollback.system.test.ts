// Real packets of both families flow while a host upgrades from the last release and goes back.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import * as current from '../../packages/node-agent/src/network/index.ts';
import { testPools } from '../../packages/node-agent/src/network/testKernel.ts';
import { createCleanup } from '../support/cleanup.ts';
import { readEchoCount } from '../support/echoes.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { type AttachedNamespace, createEdgeHost, type EdgeHost, edgePools } from './edgeHost.ts';

const release = lastRelease;
const needs = { root: true, netns: true, binaries: ['nft', 'iptables', 'ping'], release };
const device = 'hedgerowabcdef';
const pools = testPools(...edgePools.map((pool) => pool.replace(/^b.*/, '$&,isolated=true')));
const options = { routes: 'vxlan', forwarding: 'on', dns: 'on' } as const;
const unusedAddresses = ['10.0.99.9', 'fd00:a::9999'];

/** One rule each of the tunnel filter, the pool filter, the rules between pools, the segment clamp and the DNS rules. */
const guards = [/saddr 192.0.2.2 (accept|return)/, /iifkind/, /tcp reset/, /maxseg/, /redirect to/];

describe.skipIf(requires(needs))('the kernel state', () => {
  const cleanup = createCleanup();
  let old: typeof current;
  let host: EdgeHost;
  let web: AttachedNamespace,
    birch: AttachedNamespace,
    guest: AttachedNamespace,
    db: AttachedNamespace;
  const sh = (script: string) => shellIn(host, script);
  const layout = () =>
    sh(`(nft -s list ruleset inet; ip rule; ip -6 rule
      for family in -4 -6; do ip $family route show table all type blackhole; done) | sort`);

  /** Runs one round of a release's agent, and calls `afterWrite` after each change to the kernel. */
  async function round(agent: typeof current, afterWrite?: () => Promise<void>): Promise<void> {
    const run: current.KernelAccess['run'] = async (program, args, input) => {
      const output = await host.kernel.run(program, args, input);
      if (input || args[0]?.startsWith('add')) await afterWrite?.();
      return output;
    };
    const state = agent.desiredState(await host.inputs({ pools, options }));
    expect((await agent.applyState(state, { ...host.kernel, run })).failures).toEqual({});
  }

  async function expectGuards(): Promise<void> {
    const rules = await sh('nft list ruleset inet');
    for (const guard of guards) expect(rules).toMatch(guard);
    for (const address of unusedAddresses)
      await expect(sh(`ip route get ${address}`)).rejects.toThrow('Invalid argument');
  }

  beforeAll(async () => {
    const { tree } = await releaseBuild(release);
    old = createRequire(import.meta.url)(`${tree}/packages/node-agent/dist/network/index.js`);
    host = await createEdgeHost(cleanup);
    birch = await host.attach('eth0', '192.0.2', '2001:db8');
    guest = await host.attach('br-guests', '172.21.0', 'fd21');
    web = await host.attach('br-a', '10.0.0', 'fd00:a');
    db = await host.attach('br-b', '10.8.0', 'fd00:b');
    for (const address of birch.addresses) await sh(`ip route add default via ${address}`);
    await round(old);
    const route = current.tunnelRouteBuilder((await host.inputs()).network)('', 'birch', '');
    const mac = (await sh(`cat /sys/class/net/${device}/address`)).trim();
    await shellIn(
      birch,
      `ip link add tunnel address ${route.tunnel?.mac} up type vxlan id ${0xabcdef} remote 192.0.2.1 dstport 4710
      ip address add 10.0.128.2/16 dev tunnel`,
    );
    await shellIn(birch, `ip neigh add ${web.addresses[0]} lladdr ${mac} dev tunnel`);
    await shellIn(web, 'ping -c 1 -w 60 10.0.128.2');
  }, 1_200_000);
  afterAll(() => cleanup.run());

  test('of the last release is replaced and restored without a gap in traffic or protection', async () => {
    const original = await layout();
    const lost = async () => (await readEchoCount(web, 'Out')) - (await readEchoCount(birch));
    const count = async () => [await lost(), await readEchoCount(web), await readEchoCount(db)];
    const before = await count();
    const flows = [
      [web, ['10.0.128.2', ...birch.addresses]],
      [guest, [...web.addresses, ...db.addresses]],
      [db, web.addresses],
    ] as const;
    const pings = flows.flatMap(([from, addresses]) =>
      addresses.map((address) =>
        spawn('nsenter', [`--net=${from.path}`, 'ping', '-i', '0.005', address], {
          stdio: 'ignore',
        }),
      ),
    );
    const ended = pings.map((ping) => once(ping, 'exit'));
    try {
      for (const [from] of flows) {
        const sent = await readEchoCount(from, 'Out');
        await expect.poll(() => readEchoCount(from, 'Out')).toBeGreaterThan(sent);
      }
      await round(current, expectGuards);
      expect((await sh('nft list tables')).match(/hedgerow\w+/g)?.sort()).toEqual(
        ['_dns', '_nat', '_networks'].map((suffix) => device + suffix),
      );
      expect(await sh('ip rule; ip -6 rule')).not.toMatch(/10\.0\.0\.0|fd00/);
      await round(old, expectGuards);
    } finally {
      for (const ping of pings) ping.kill();
      await Promise.all(ended);
    }
    expect(await count()).toEqual(before);
    expect(await layout()).toBe(original);
  });

  test("lets a bridge that is created while the agent is down get the traffic to the pool's unused addresses", async () => {
    await round(current);
    await sh(`ip link add hedgerow0 up type bridge; ip link add port master hedgerow0 up type veth
      ip address add 10.0.0.1/16 dev hedgerow0; ip address add fd00:a::1/64 dev hedgerow0`);
    for (const address of unusedAddresses)
      expect(await sh(`ip route get ${address}`)).toContain('dev hedgerow0');
  });
});
