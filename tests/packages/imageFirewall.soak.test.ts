// With only the image's programs and the capabilities of the chart's agent, `forwarding: accept` opens each iptables
// backend that a node uses.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  applyState,
  desiredState,
  type KernelAccess,
  type Outcome,
  realKernel,
} from '../../packages/node-agent/src/host/network/index.ts';
import { testInputs, testPools } from '../../packages/node-agent/src/host/network/testKernel.ts';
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
  beforeAll(async () => {
    root = createHome(cleanup);
    const target = targets.find(({ arch }) => arch === process.arch);
    if (target === undefined) throw new Error(`there is no image for ${process.arch}`);
    await installBaseSystem(root, target);
  }, 600_000);
  afterAll(() => cleanup.run());

  async function round(node: Namespace, forwarding: 'accept' | 'off'): Promise<Outcome> {
    const rights = '--bounding-set=-all,+net_admin,+net_raw,+sys_chroot';
    const mountProc = `mount -t proc proc ${root}/proc && exec "$@"`;
    const enter = [`--net=${node.path}`, 'unshare', '--mount', 'sh', '-c', mountProc, 'sh'];
    const files = new Map<string, string>();
    for (const path of ['/proc/self/net/ip_tables_names', '/proc/self/net/ip6_tables_names'])
      files.set(path, await shellIn(node, `cat ${path} || :`));
    const kernel: KernelAccess = {
      ...realKernel,
      run: (program, args, input) =>
        realKernel.run(
          'nsenter',
          [...enter, 'setpriv', rights, 'chroot', root, program, ...args],
          input,
        ),
      readFile: (path) => files.get(path) ?? '',
    };
    const inputs = testInputs({
      pools: testPools(`a=${pools.iptables}`, `six=${pools.ip6tables}`),
      options: { forwarding },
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
});
