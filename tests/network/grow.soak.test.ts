// Grows a pool as the pools page says, under a container of the real bridge plugin.
import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { debianPluginDir } from '../support/cni.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { commandsOf, readBlocks } from '../tidy/fencedBlocks.ts';
import { createShellHost, pageShowsLine } from './shellHost.ts';

const page = 'docs/how-to/pools.md';
const binaries = ['nsenter', 'ip', 'ping', 'bridge', hedgerow];

function block(start: string): readonly string[] {
  const commands = [page, 'docs/reference/pools.md'].flatMap(readBlocks).map(commandsOf);
  return commands.find(([first]) => first?.startsWith(start)) ?? [`echo no "${start}"; false`];
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('a pool that grows', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  it('keeps its gateway, and old containers reach new ones', async () => {
    const host = await (await createLan(cleanup)).addHost('alder', '192.0.2.1');
    const node = await createShellHost(cleanup, createHome(cleanup), host, {
      name: 'alder',
      config: '',
    });
    const type = async (line: string): Promise<string> => (await node.type(line)).stdout;
    /** What the bridge plugin answers to an ADD, or why it fails. */
    const add = async (name: string, ip: string, more: object = {}): Promise<unknown> => {
      const ipam = { type: 'hedgerow-ipam', routes: [{ dst: '0.0.0.0/0' }], waitMs: 20_000 };
      const bridge = { type: 'bridge', bridge: 'cni0', isGateway: true, ...more };
      const config = {
        cniVersion: '1.0.0',
        name: 'pods',
        ...bridge,
        ipam,
        runtimeConfig: { ips: [ip] },
      };
      const call = `CNI_COMMAND=ADD CNI_CONTAINERID=${name} CNI_NETNS=/run/netns/${name} CNI_IFNAME=eth0 CNI_PATH=$PWD/dist/bin`;
      const answer = JSON.parse(
        await type(
          `ip netns add ${name} && echo '${JSON.stringify(config)}' | ${call} ${debianPluginDir}/bridge; true`,
        ),
      );
      return answer.ips?.[0] ?? `${answer.msg}: ${answer.details}`;
    };
    await type('hedgerow init --pool default=10.245.0.0/16');
    node.start('hedgerow agent');
    await until('the agent is ready', () => type('hedgerow status --wait ready'));
    const gateway = '10.245.0.1';
    expect(await add('old', '10.245.0.9')).toMatchObject({ address: '10.245.0.9/16', gateway });

    const [grow = ''] = block('hedgerow pool grow');
    const command = grow.replace('FILE', '/var/lib/hedgerow/authority.key');
    const { stdout, stderr } = await node.type(command);
    expect(stderr).toContain('keep their address, their gateway and the subnet 10.245.0.0/16');
    expect(stdout).toContain(`gateway=${gateway} `);
    expect(stdout.split('\n').filter((line) => !pageShowsLine(page, line))).toEqual([]);
    expect(await type(command)).toContain('already has the prefix');

    expect(await add('early', '10.244.0.8')).toMatch(/already has an IP address/);
    for (const line of block('ip address add')) await type(line);
    expect(await add('new', '10.244.0.9')).toMatchObject({ address: '10.244.0.9/15', gateway });
    await type('ip netns exec old ping -c 1 -w 20 10.244.0.9');
    expect(await add('former', '10.245.0.0')).toMatch(/exclude/);

    const again = JSON.parse(await type('hedgerow pool grow default 10.244.0.0/14 --json'));
    expect(again).toMatchObject({ gateway, grownFrom: ['10.245.0.0/16', '10.244.0.0/15'] });
    expect(await add('newer', '10.247.0.9', { forceAddress: true })).toMatchObject({
      address: '10.247.0.9/14',
      gateway,
    });
    await type('ip netns exec old ping -c 1 -w 20 10.247.0.9');
    const lifted = await type('hedgerow pool set default exclude-=10.245.0.0 2>&1');
    expect(lifted).toContain('excludes the addresses that its earlier subnets reserved');
  });
});
