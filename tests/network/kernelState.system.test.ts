// An agent in the sandbox of its unit keeps the whole desired state in a real kernel, with both backends of iptables.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { patienceMs } from '../support/patience.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createSubnets, type Subnets, shellIn } from '../support/subnets.ts';
import { createHome, createNode, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { leftovers, type Member, startPod, statusOf, untilReached } from './routedCluster.ts';
import { sandboxPrograms, unitSandbox } from './shippedSandbox.ts';

const binaries = ['ptp', 'nft', 'ping', 'iptables-nft', 'iptables-legacy', ...sandboxPrograms];
const options = ['--routes', 'vxlan', '--forwarding', 'on', '--preserve-source', 'on'];
/** A pool with an exclusion gets policy rules. */
const pools = [
  'default=10.244.0.0/16',
  'more=10.250.0.0/16',
  'six=fd00:244::/112,block=122,exclude=fd00:244::ff00/120',
];
const realNodeSource = new URL(
  '../../packages/node-agent/src/cli/commands/up/realNode.ts',
  import.meta.url,
);
/** Shorter than the periodic reading of the tunnel and the rules, so only a kernel event can cause their repair. */
const patience = { timeout: patienceMs, interval: 250 };

describe.skipIf(requires({ root: true, netns: true, binaries })).each(['nft', 'legacy'])(
  'with iptables-%s',
  (backend) => {
    const cleanup = createCleanup();
    let subnets: Subnets;
    let a: Member;
    let founder: Member;
    let home: string;
    let path: string;
    let device: string;
    const sh = (script: string) => shellIn(a.host, `export ${path} device=${device}; ${script}`);
    const run = (command: string, { node }: Member = a) =>
      sh(`${hedgerow} ${command} --state ${node.place.stateDir} --run ${node.place.runDir} || :`);

    /** Removes a pool. Until the packet filter goes, `ip` refuses to change its prefix, so that the agent cannot clean it. */
    async function removePoolUncleaned(name: string, prefix: string): Promise<void> {
      const ip = (await shellIn(a.host, 'command -v ip')).trim();
      const wrapper = `#!/bin/sh
        case "$*" in *-batch*) ;; *) exec ${ip} "$@" ;; esac
        lines=$(cat)
        case "$lines" in *blackhole*${prefix}*) nft list tables | grep -q _dns && exit 1 ;; esac
        echo "$lines" | ${ip} "$@"`;
      writeFileSync(`${home}/bin/ip`, wrapper, { mode: 0o755 });
      onTestFinished(() => rmSync(`${home}/bin/ip`));
      await run(`pool disable ${name}`, founder);
      expect(await run(`pool rm ${name} --yes 2>&1`, founder)).toContain('Removed');
      await until("the pool's rules are gone", async () => {
        const rules = await sh('nft list ruleset; iptables-save; ip6tables-save');
        return !rules.includes(prefix);
      });
      expect(await leftovers(a)).toContain(prefix);
    }

    beforeAll(async () => {
      home = createHome(cleanup);
      mkdirSync(`${home}/bin`);
      for (const name of ['iptables', 'ip6tables'])
        for (const suffix of ['', '-save', '-restore'])
          writeFileSync(
            `${home}/bin/${name}${suffix}`,
            `#!/bin/sh\nexec ${name}-${backend}${suffix} "$@"`,
            { mode: 0o755 },
          );
      path = `PATH=${home}/bin:${process.env['PATH']}`;
      subnets = await createSubnets(cleanup);
      const sandbox = await unitSandbox(home);
      const add = async (name: string) => {
        const host = await subnets.addHost(name);
        await shellIn(
          host,
          `iptables-${backend} -P FORWARD DROP; sysctl -qw net.ipv6.conf.default.accept_dad=0`,
        );
        const prefix = [...host.enter, ...sandbox, 'env', path];
        return { host, node: await createNode(cleanup, home, name, prefix, '') };
      };
      const hosts = [await add('b'), await add('a')] as const;
      const words = pools.map((pool) => `${pool},rest=1s`);
      const { started } = await formCluster(hosts, words, (each) => startReady(each, ...options));
      a = { ...hosts[1], agent: started[1] };
      founder = { ...hosts[0], agent: started[0] };
      device = (await statusOf(a)).tunnel?.device ?? '';
    });
    afterAll(() => cleanup.run());

    test('a container gets out through a firewall that drops by default', async () => {
      const pod = await startPod(subnets, a);
      // The router has no route to the pools, so it answers only masqueraded packets.
      await shellIn(subnets.router, 'ip address add 2001:db8::1/64 dev port2 nodad');
      await sh('ip address add 2001:db8::2/64 dev eth0 nodad');
      await untilReached(pod, { addresses: ['198.18.1.2', '2001:db8::1'] });
      await sh('ip address delete 2001:db8::2/64 dev eth0');
      await pod.remove();
    });

    test.each([
      ['ip link delete $device', 'ip route show proto 104', 'onlink'],
      ['ip address flush dev $device', 'ip address show $device', 'inet 10.'],
      ['ip neigh flush dev $device nud permanent', 'ip neigh show dev $device', 'PERMANENT'],
      ['bridge fdb delete $(bridge fdb show dev $device) dev $device', 'bridge fdb', '198.18.1.2'],
      ['ip route flush proto 104', 'ip route show proto 104', 'onlink'],
      ['ip route flush type blackhole', 'ip route', 'blackhole'],
      ['ip -6 route flush table 4710', 'ip -6 route show table 4710', 'blackhole'],
      ['ip -6 rule delete priority 32764', 'ip -6 rule', '32764'],
      ['nft flush table inet "$device"_dns', 'nft list ruleset inet', 'drop'],
      ['nft flush ruleset', 'nft list ruleset', 'snat ip to'],
      ['iptables -w -t nat -F', 'iptables-save', 'MASQUERADE'],
      ['ip6tables -w -F', 'ip6tables-save', 'ESTABLISHED'],
      ['iptables -w -N DOCKER-USER', 'iptables-save', '-A DOCKER-USER'],
      ['sysctl -w net.ipv4.ip_forward=0', 'sysctl -n net.ipv4.ip_forward', '1'],
      ['ip link add hedgerow0 up type bridge', 'sysctl -n net.ipv4.conf.hedgerow0.proxy_arp', '1'],
    ])('the agent repairs the kernel state after "%s"', async (damage, listing, expected) => {
      await sh(damage);
      await expect.poll(() => sh(listing), patience).toContain(expected);
    });

    test("the agent restores a deleted jump rule at its old position among the user's rules", async () => {
      await sh('iptables -w -I FORWARD -p sctp -j DROP; iptables -w -A FORWARD -j REJECT');
      await expect.poll(() => sh('iptables -w -S FORWARD'), patience).toMatch(/-transit\n$/);
      const before = await sh('iptables -w -S FORWARD');
      await sh('iptables -w -D FORWARD 3');
      await expect.poll(() => sh('iptables -w -S FORWARD'), patience).toBe(before);
    });

    test('the kernel state stays after the agent stops, and doctor prints the rules that go missing', async () => {
      await expect.poll(() => run('doctor --json'), patience).toContain('the kernel has');
      await a.agent.stop();
      expect(await run('doctor --json')).toContain('the kernel has');
      await sh('iptables -w -t nat -F');
      expect(await run('doctor --json')).toMatch(/iptables -t nat -A hedgerow\w+-nat .*MASQUERADE/);
    });

    /** Stops the agent, and runs the step of `down` that cleans the kernel. */
    async function down(): Promise<void> {
      const { network } = await statusOf(a);
      await a.agent.stop();
      // The sources read only what their own version has published, and that lacks the suffix of a build.
      await sh(`sed -i 's/+dev[^ ]*//' ${a.node.place.runDir}/kernel.json`);
      await sh(`${process.execPath} --input-type=module --eval "
        const { realNode } = await import('${realNodeSource}');
        const config = { run: '${a.node.place.runDir}' };
        await realNode({ config }, '0s').removeRouting('${network}');"`);
    }

    // Neither command depends on the backend, and a host can end only once.
    const ending = backend === 'nft' ? 'leave' : 'down';

    test(`${ending} removes all of the agent's kernel state, also that of a removed pool, and keeps the user's rules`, async () => {
      a.agent = a.node.start(...options);
      await a.agent.untilReady();
      await removePoolUncleaned('six', 'fd00:244:');
      await (ending === 'leave' ? run('leave --yes') : down());
      await expect
        .poll(() => sh('iptables-save; ip6tables-save'), patience)
        .not.toContain('hedgerow');
      await sh('ip link delete hedgerow0');
      expect(await leftovers(a)).toBe('');
      expect(await sh('iptables-save')).toContain('-p sctp -j DROP');
      expect(await sh('sysctl -n net.ipv4.ip_forward net.ipv6.conf.all.forwarding')).toBe('0\n0\n');
    });
  },
);
