// The agent's rules, written with only the image's programs and the capabilities of the chart's agent, beside the node's
// own iptables and nft, which may be older or newer.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  applyState,
  desiredState,
  type KernelAccess,
  type Outcome,
  realKernel,
} from '../../packages/node-agent/src/network/index.ts';
import type { KernelInputs } from '../../packages/node-agent/src/network/state.ts';
import { testInputs, testPools } from '../../packages/node-agent/src/network/testKernel.ts';
import { installBaseSystem } from '../../scripts/package/contents/baseSystem.ts';
import { targets } from '../../scripts/package/targets.ts';
import { createCleanup } from '../support/cleanup.ts';
import { inlineChains } from '../support/iptables.ts';
import { addNamespace, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';

const binaries = ['iptables-nft', 'iptables-legacy', 'nft', 'setpriv', 'readelf', 'apt-get'];
const pools = { iptables: '10.0.0.0/16', ip6tables: 'fd00:9::/64' } as const;
const ofKubeProxy = '-A FORWARD -m conntrack --ctstate INVALID -j DROP';

describe.skipIf(requires({ root: true, netns: true, binaries }))('the image', () => {
  const cleanup = createCleanup();
  let root: string;
  const started: string[] = [];
  beforeAll(async () => {
    root = createHome(cleanup);
    const target = targets.find(({ arch }) => arch === process.arch);
    if (target === undefined) throw new Error(`there is no image for ${process.arch}`);
    await installBaseSystem(root, target);
  }, 600_000);
  afterAll(() => cleanup.run());

  async function round(
    node: Namespace,
    forwarding: 'accept' | 'off',
    changes: Partial<KernelInputs> = {},
  ): Promise<Outcome> {
    const rights = '--bounding-set=-all,+net_admin,+net_raw,+sys_chroot';
    const mountProc = `mount -t proc proc ${root}/proc && exec "$@"`;
    const enter = [`--net=${node.path}`, 'unshare', '--mount', 'sh', '-c', mountProc, 'sh'];
    const files = new Map<string, string>();
    for (const path of ['/proc/self/net/ip_tables_names', '/proc/self/net/ip6_tables_names'])
      files.set(path, await shellIn(node, `cat ${path} || :`));
    const kernel: KernelAccess = {
      ...realKernel,
      run(program, args, input) {
        started.push(program);
        const command = [...enter, 'setpriv', rights, 'chroot', root, program, ...args];
        return realKernel.run('nsenter', command, input);
      },
      readFile: (path) => files.get(path) ?? '',
    };
    const inputs = testInputs({
      pools: testPools(`a=${pools.iptables}`, `six=${pools.ip6tables}`),
      options: { forwarding },
      ...changes,
    });
    return applyState(desiredState(inputs), kernel, ({ scope }) => scope === 'firewall');
  }

  it.each([[['nft']], [['legacy']], [['nft', 'legacy']]])(
    'adds accept rules for the pools only to the iptables backends that the node uses: %j',
    async (used) => {
      const node = await addNamespace(`hg-${used.join('-')}-${process.pid}`, cleanup);
      for (const program of Object.keys(pools).flatMap((name) =>
        used.map((backend) => `${name}-${backend}`),
      ))
        await shellIn(node, `${program} -w -P FORWARD DROP; ${program} -w ${ofKubeProxy}`);
      expect((await round(node, 'accept')).failures).toEqual({});
      expect(await round(node, 'accept')).toEqual({ failures: {}, written: {}, refusedRoutes: [] });
      for (const [name, pool] of Object.entries(pools)) {
        const accepts = ['-s', '-d'].map((end) => `-A FORWARD ${end} ${pool} -j ACCEPT`);
        for (const backend of ['nft', 'legacy']) {
          const rules = inlineChains(await shellIn(node, `${name}-${backend}-save`));
          expect(rules).toEqual(used.includes(backend) ? [ofKubeProxy, ...accepts] : []);
        }
      }
      await round(node, 'off');
      expect(await shellIn(node, 'nft list ruleset; iptables-legacy-save')).not.toContain(
        'hedgerow',
      );
    },
  );

  it.each(['nft', 'legacy'])(
    'keeps the masquerading of pods in the backend %s, until it is turned off',
    async (backend) => {
      const node = await addNamespace(`hg-nat-${backend}-${process.pid}`, cleanup);
      const programs = Object.keys(pools).map((name) => `${name}-${backend}`);
      const runAll = (args: string) =>
        shellIn(node, programs.map((each) => `${each}${args}`).join('; '));
      const masquerading = async () => inlineChains(await runAll('-save -t nat'));
      const expected = Object.values(pools).map(
        (pool) =>
          `-A POSTROUTING -s ${pool} ! -d ${pool} -m addrtype --dst-type UNICAST -j MASQUERADE`,
      );
      const on = { masqueradedPools: ['a', 'six'] };
      await runAll(' -w -P FORWARD DROP');
      await round(node, 'accept');
      for (const fault of ['-F', '-F', '-F POSTROUTING', '-F hedgerowabcdef-nat']) {
        await runAll(` -w -t nat ${fault}`);
        expect((await round(node, 'accept', on)).failures).toEqual({});
        expect(await masquerading()).toEqual(expected);
      }
      started.length = 0;
      expect((await round(node, 'accept', on)).written).toEqual({});
      // These programs would read all of kube-proxy's rules.
      expect(started.filter((program) => program.endsWith(`${backend}-save`))).toEqual([]);
      await round(node, 'accept', { masqueradedPools: [] });
      expect(await masquerading()).toEqual([]);
    },
  );

  describe.each([
    ['vxlan', {}],
    ['wireguard', { sessions: { key: 'key', endpoints: new Map(), expired: [] } }],
  ] as const)('with routes: %s', (routes, more) => {
    const options = { routes, forwarding: 'on', preserveSource: 'on', dns: 'on' } as const;
    const members = new Map(
      ['birch', 'cedar'].map((name, at) => [
        name,
        { nodeAddresses: [`192.0.2.${at + 2}`], dial: [], tunnelKey: name },
      ]),
    );
    const inputs = {
      ...more,
      options,
      members,
      pools: testPools(
        `a=${pools.iptables}`,
        'b=10.1.0.0/16',
        'c=10.2.0.0/16,isolated=true',
        `six=${pools.ip6tables}`,
      ),
    };

    // nft 1.0 crashes on any named set of nft 1.1.2 or later.
    it('writes the filter after a newer nft has written a named set', async () => {
      const node = await addNamespace(`hg-new-${routes}-${process.pid}`, cleanup);
      const [, version = ''] =
        /v(\S+)/.exec(await shellIn(node, `chroot ${root} nft --version`)) ?? [];
      expect(version.localeCompare('1.1.2', 'en', { numeric: true })).toBeGreaterThanOrEqual(0);
      await shellIn(
        node,
        `chroot ${root} nft 'add table inet own; add set inet own banned { type ipv4_addr; }'`,
      );
      expect((await round(node, 'accept', inputs)).failures).toEqual({});
      expect(await shellIn(node, `chroot ${root} nft list ruleset`)).toContain(
        'jump tunnel_senders',
      );
    });

    it("writes nothing that the node's older nft and iptables cannot list", async () => {
      const node = await addNamespace(`hg-old-${routes}-${process.pid}`, cleanup);
      expect((await round(node, 'accept', inputs)).failures).toEqual({});
      expect(await shellIn(node, 'nft list ruleset')).toContain('jump tunnel_senders');
      for (const program of Object.keys(pools))
        expect(await shellIn(node, `${program}-nft-save`)).toMatch(/^-A FORWARD .*hedgerow/m);
      expect((await round(node, 'accept', inputs)).written).toEqual({});
    });
  });
});
