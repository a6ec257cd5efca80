import { beforeEach, describe, expect, test } from 'vitest';
import { desiredState, emptyState } from './desiredState.ts';
import { planSysctls } from './firewall/sysctls.ts';
import { applyState, differencesFrom, repairedParts } from './reconcile.ts';
import type { KernelInputs } from './state.ts';
import { FakeKernel, testInputs, testPools } from './testKernel.ts';

const device = 'hedgerowabcdef';
const filter = `${device}_dns`;
const ipForward = '/proc/sys/net/ipv4/ip_forward';
const pools = testPools('a=10.0.0.0/16', 'b=10.8.0.0/16,exclude=10.8.128.0/17');
let kernel: FakeKernel;
beforeEach(() => {
  kernel = new FakeKernel();
});

const apply = (changes?: Partial<KernelInputs>) =>
  applyState(desiredState(testInputs(changes)), kernel);
const contents = ({ links, rows, tables, chains } = kernel) =>
  structuredClone({ links, rows, tables, chains });
const chain = (name: string) => kernel.rulesFrom(name);

test.each(['none', 'host-gw', 'vxlan', 'export'] as const)(
  'mode %s converges in one round, even after another mode, and can be removed without a trace',
  async (routes) => {
    const inputs = testInputs({ pools, options: { ...testInputs().options, routes } });
    const fresh = new FakeKernel();
    await applyState(desiredState(inputs), fresh);
    await apply();
    expect((await apply(inputs)).failures).toEqual({});
    expect(contents()).toEqual(contents(fresh));
    kernel.writes.length = 0;
    await apply(inputs);
    expect(kernel.writes).toEqual([]);
    await applyState(emptyState(inputs.network, pools), kernel);
    expect(contents()).toEqual(contents(new FakeKernel()));
  },
);

test.each<[string, () => unknown]>([
  ['packet filter', () => kernel.tables.get(filter)?.pop()],
  ['packet filter', () => kernel.tables.get(filter)?.unshift('accept')],
  ['packet filter', () => kernel.tables.delete(filter)],
  ['packet filter', () => kernel.tables.set(device, ['drop'])],
  ['tunnel device', () => kernel.deleteLink(device)],
  ['tunnel device', () => kernel.links.get(device)?.addr_info.pop()],
  ['tunnel device', () => kernel.links.get(device)?.flags.pop()],
  ['tunnel peers', () => kernel.rows.fdb.clear()],
  ['tunnel peers', () => kernel.rows.neigh.clear()],
  ['blackholes', () => kernel.rows.blackhole.clear()],
  ['blackholes', () => kernel.rows.rule.clear()],
  ['routes', () => kernel.rows.route.clear()],
  ['nftables rules', () => kernel.tables.delete('hedgerow_abcdef0123456789')],
  ['IPv4 firewall rules', () => kernel.chains.get('nat POSTROUTING')?.shift()],
  ['IPv4 firewall rules', () => kernel.chains.get(`nat ${device}-nat`)?.reverse()],
  ['IPv4 firewall rules', () => kernel.chains.get(`filter ${device}-pools`)?.push('-j DROP')],
  ['IPv4 firewall rules', () => kernel.chains.get('filter FORWARD')?.reverse()],
  ['IPv4 firewall rules', () => kernel.chains.get('filter FORWARD')?.push(`-j ${device}-pools`)],
  ['forwarding settings', () => kernel.files.set(ipForward, '0')],
])('damage to the %s is reported and repaired (%#)', async (part, damage) => {
  const state = desiredState(testInputs({ pools, ownForwarding: [4] }));
  const outcome = await applyState(state, kernel);
  const before = contents();
  damage();
  kernel.writes.length = 0;
  expect((await differencesFrom(state, kernel))[0]?.part).toBe(part);
  expect(kernel.writes).toEqual([]);
  expect(repairedParts({ state, outcome }, state, await applyState(state, kernel))).toContain(part);
  expect(contents()).toEqual(before);
  expect(await differencesFrom(state, kernel)).toEqual([]);
});

test('the kernel writes for a new pool are not reported as a repair', async () => {
  const before = { state: desiredState(testInputs()), outcome: await apply() };
  const state = desiredState(testInputs({ pools }));
  expect(repairedParts(before, state, await applyState(state, kernel))).toEqual([]);
});

test('existing routes and blackholes stay while the node does not know its holdings and members yet', async () => {
  await apply({ options: { routes: 'host-gw' } });
  const before = contents();
  await apply({ options: { routes: 'host-gw' }, holdings: undefined, members: new Map() });
  expect(contents()).toEqual(before);
});

test('only a pool that is not blackholed as a whole gets policy rules', async () => {
  await apply({ pools });
  expect(kernel.writes.filter((write) => /^(rule|route add blackhole)/.test(write))).toEqual([
    'route add blackhole 10.0.0.0/16 table 254 proto 104 metric 2147483647',
    'route add blackhole 10.8.0.0/17 table 4710 proto 104',
    expect.stringMatching(/^rule add to 10.8.0.0\/16 table 254/),
    expect.stringMatching(/^rule add to 10.8.0.0\/16 table 4710/),
  ]);
});

describe('the tunnel', () => {
  test('is filtered before it opens, and leaves room for its headers', async () => {
    await apply();
    expect(kernel.writes[0]).toBe(`nft ${filter}`);
    expect(kernel.tables.get(filter)?.join()).toMatch(/\{ 192\.0\.2\.2 \} return.* drop/);
    expect(kernel.links.get(device)?.mtu).toBe(1450);
  });

  test('is recreated with its peers for another port', async () => {
    await apply();
    const state = desiredState(testInputs({ options: { routes: 'vxlan', tunnelPort: 4800 } }));
    await applyState(state, kernel, ({ name }) => name !== 'tunnel peers');
    expect(kernel.links.get(device)?.ifalias).toContain('dstport 4800');
    expect(await differencesFrom(state, kernel)).toEqual([]);
  });

  test('drops a revoked member', async () => {
    await apply();
    await apply({ isAdmitted: () => false });
    expect(kernel.tables.get(filter)?.join()).not.toContain('192.0.2.2');
    expect(kernel.rows.fdb.size + kernel.rows.neigh.size + kernel.rows.route.size).toBe(0);
  });

  test('accepts nothing from a forgotten member that still owns space', async () => {
    await apply({ isGone: () => true });
    expect(kernel.tables.get(filter)?.join()).not.toContain('192.0.2.2');
  });

  test('has no device while nft is missing, and returns with the filter', async () => {
    await apply();
    kernel.tables.clear();
    kernel.missing.add('nft');
    expect((await apply()).failures).toEqual({ 'packet filter': 'nft: not installed' });
    expect(kernel.links.has(device)).toBe(false);
    expect([...kernel.rows.blackhole.keys()]).toContain('10.0.128.0/174711');
    kernel.missing.clear();
    await apply();
    expect(kernel.rows.route.size).toBe(1);
    expect([...kernel.rows.blackhole.keys()].join()).not.toContain('4711');
  });

  test('does not open another port under the filter of the former one', async () => {
    await apply();
    const run = kernel.run.bind(kernel);
    kernel.run = async (program, args, input) =>
      program === 'nft' && args.join().includes('dport 4800')
        ? { status: 1, stdout: '', stderr: 'Error: Cannot allocate memory' }
        : run(program, args, input);
    await apply({ options: { routes: 'vxlan', tunnelPort: 4800 } });
    expect(kernel.links.has(device)).toBe(false);
  });
});

describe('the firewall', () => {
  /** FORWARD with rules of the user before, between and after ours. */
  const forward = (pool: string, comment = '', states = ['RELATED,ESTABLISHED', 'DNAT']) => [
    '-p tcp -j DROP',
    `-s ${pool} -d ${pool}${comment} -j ACCEPT`,
    '-p udp -j DROP',
    `-s ${pool}${comment} -j ACCEPT`,
    ...states.map((state) => `-d ${pool}${comment} -m conntrack --ctstate ${state} -j ACCEPT`),
    '-j REJECT',
  ];
  const ofScript = () =>
    forward('10.0.0.0/16', ' -m comment --comment hedgerow', ['RELATED,ESTABLISHED,DNAT']);

  test('is not read in host-gw mode without the forwarding option', async () => {
    kernel.files.set(ipForward, '0');
    await apply({ options: { routes: 'host-gw' } });
    expect(new Set(kernel.started)).toEqual(new Set(['ip']));
    expect(kernel.readFile(ipForward)).toBe('0');
  });

  test('exempts an added pool before it masquerades, and ignores unrouted pools', async () => {
    await apply();
    await apply({ pools: [...pools, ...testPools('lan=192.0.2.0/24,routes=none')] });
    expect(chain('nat POSTROUTING')).toEqual([
      '-s 10.0.0.0/16 -d 10.8.0.0/16 -j ACCEPT',
      expect.stringMatching(/^-s 10.0.0.0.*MASQUERADE/),
      '-s 10.8.0.0/16 -d 10.0.0.0/16 -j ACCEPT',
      expect.stringMatching(/^-s 10.8.0.0.*MASQUERADE/),
    ]);
  });

  test("replaces the old forwarding script's rules in place, and keeps those positions when the pool grows", async () => {
    const upgraded = { options: {}, script: 'unedited' } as const;
    kernel.chains.set('filter FORWARD', ofScript());
    await apply(upgraded);
    expect(chain('filter FORWARD')).toEqual(forward('10.0.0.0/16'));
    expect(kernel.writes.filter((write) => write === 'iptables-restore')).toHaveLength(1);
    const grown = { ...upgraded, pools: testPools('a=10.0.0.0/15') };
    await apply(grown);
    // The script runs again when Docker starts.
    kernel.chains.get('filter FORWARD')?.unshift(ofScript()[1] ?? '');
    await apply(grown);
    expect(chain('filter FORWARD')).toEqual(forward('10.0.0.0/15'));
  });

  test("loses the agent's rules once a forwarding script that the user edited has added its own", async () => {
    await apply({ options: {}, script: 'unedited' });
    await apply({ options: {}, script: 'edited' });
    expect(chain('filter FORWARD')).toHaveLength(4);
    kernel.chains.get('filter FORWARD')?.push(...ofScript());
    await apply({ options: {}, script: 'edited' });
    expect(chain('filter FORWARD')).toEqual(ofScript());
    expect(chain('nat POSTROUTING')).toEqual([]);
  });

  test('keeps the rules of another cluster, and of its forwarding script', async () => {
    await apply();
    kernel.chains.get('filter FORWARD')?.push(...ofScript());
    const before = contents();
    const other = { network: 'sha256:123456', pools: pools.slice(1) };
    await apply({ ...other, options: { forwarding: 'on' } });
    expect(chain('nat POSTROUTING')).toHaveLength(2);
    await apply({ ...other, options: { forwarding: 'off' } });
    expect(contents()).toEqual(before);
  });

  test('uses Docker-specific chains only if they exist', async () => {
    kernel.chains.delete('raw PREROUTING');
    expect((await apply()).failures).toEqual({});
    kernel.chains.set('filter DOCKER-USER', ['-j RETURN']);
    await apply();
    expect(chain('filter DOCKER-USER')).toEqual([
      '-s 10.0.0.0/16 -d 10.0.0.0/16 -j ACCEPT',
      '-j RETURN',
    ]);
  });

  test('creates the raw table only for Docker 28, ahead of its first container', async () => {
    kernel.chains.delete('raw PREROUTING');
    kernel.outputs.set('iptables -w -t raw -S', '');
    const isPlanned = async () =>
      JSON.stringify(await differencesFrom(desiredState(testInputs()), kernel)).includes('-t raw');
    expect(await isPlanned()).toBe(false);
    kernel.chains.set('filter DOCKER-FORWARD', []);
    expect(await isPlanned()).toBe(true);
  });

  test('with forwarding=accept, only accepts pool traffic at the end of FORWARD, even after forwarding=on', async () => {
    const options = { routes: 'host-gw', forwarding: 'accept' } as const;
    kernel.chains.set('filter FORWARD', ['-j KUBE-FORWARD', '-j REJECT']);
    await apply({ options: { ...options, forwarding: 'on' } });
    kernel.files.set(ipForward, '0');
    expect((await apply({ options })).failures).toEqual({});
    expect(chain('filter FORWARD')).toEqual([
      '-j KUBE-FORWARD',
      '-s 10.0.0.0/16 -j ACCEPT',
      '-d 10.0.0.0/16 -j ACCEPT',
      '-j REJECT',
    ]);
    expect([...chain('nat POSTROUTING'), ...chain('raw PREROUTING')]).toEqual([]);
    expect(kernel.tables.size).toBe(0);
    expect(kernel.readFile(ipForward)).toBe('0');
  });

  test("empties the agent's chain instead of deleting it, if a user's rule jumps to it", async () => {
    await apply();
    kernel.chains.get('filter FORWARD')?.push(`-i wg0 -j ${device}-forward`);
    await apply({ options: { forwarding: 'off' } });
    expect(chain('filter FORWARD')).toEqual([`-i wg0 -j ${device}-forward`]);
    expect(kernel.chains.get(`filter ${device}-forward`)).toEqual([]);
  });

  test('says that iptables is missing', async () => {
    kernel.missing.add('iptables-save').add('iptables-nft-save');
    expect((await apply()).failures['IPv4 firewall rules']).toBe('iptables-save: not installed');
  });

  test('adds nothing to a table that neither iptables nor nft can list', async () => {
    kernel.outputs.set('iptables-save', "# Table `filter' is incompatible, use 'nft' tool.");
    expect((await apply()).failures['IPv4 firewall rules']).toContain('nft: ');
    expect(chain('filter FORWARD')).toEqual([]);
  });
});

describe('forwarding', () => {
  test('is turned on only after the rules that drop unrelated transit traffic are written', async () => {
    kernel.files.set(ipForward, '0');
    await apply();
    expect(kernel.readFile(ipForward)).toBe('0');
    await apply({ ownForwarding: [4] });
    expect(kernel.writes.slice(-2)).toEqual(['iptables-restore', `${ipForward}=1`]);
    expect(chain('filter FORWARD').at(-1)).toBe('-j DROP');
  });

  test('rules of two clusters do not keep displacing each other at the end of FORWARD', async () => {
    const other = { network: 'sha256:123456', pools: pools.slice(1) };
    const round = async () => {
      kernel.writes.length = 0;
      for (const cluster of [{}, other])
        await apply({ ...cluster, options: { forwarding: 'on' }, ownForwarding: [4] });
      return kernel.writes;
    };
    await round();
    await round();
    expect(await round()).toEqual([]);
    expect(kernel.chains.get('filter FORWARD')?.slice(-2).join()).toMatch(/-transit,.*-transit$/);
  });

  test('for IPv6 sets accept_ra=2 first, so that an advertised default route stays', async () => {
    const paths = ['eth0.7/accept_ra', 'all/forwarding'].map(
      (path) => `/proc/sys/net/ipv6/conf/${path}`,
    );
    kernel.files.set(`${paths[0]}`, '1').set(`${paths[1]}`, '0');
    kernel.outputs.set('ip -6', '[{"dst":"default","dev":"eth0.7","protocol":"ra"}]');
    for (const repair of await planSysctls(kernel, { forwarded: [6], ownForwarding: [6] }))
      await repair.apply();
    expect(kernel.writes).toEqual([`${paths[0]}=2`, `${paths[1]}=1`]);
  });
});
