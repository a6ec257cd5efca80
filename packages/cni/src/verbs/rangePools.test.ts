import { publishPool } from '@hedgerow/core/internal/claims';
import { describe, expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { add, config, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

const subnet = '10.244.0.0/16';
const perHost = '10.9.0.0/16';
const latest = { cniVersion: '1.1.0' };

describe("host-local's subnet and ranges", () => {
  test.each([
    { subnet: perHost, dataDir: '/var/lib/cni/networks' },
    { subnet: perHost, ranges: null, gateway: '', rangeStart: '' },
    { ranges: [[{ subnet: perHost, _comment: 'pods' }]] },
  ])('%j selects the pool with that prefix in every verb', (ipam) => {
    const node = createTestNode('10.9.0.8/29');
    const prevResult = add(node, 'c', ipam).answer;
    expect(prevResult?.ips).toEqual([{ address: '10.9.0.10/29', gateway: '10.9.0.9' }]);
    const call = (verb: string) =>
      node.call(envOf(verb, 'c'), config(ipam, { ...latest, prevResult }));
    for (const verb of ['STATUS', 'CHECK', 'DEL']) expect(call(verb).status).toBe(0);
    expect(call('CHECK').answer?.code).toBe(104);
  });

  test('the subnet and then each range set supply one address each, with the gateway of their own range', () => {
    const node = createTestNode(ipv4Block, ipv6Block, '10.9.0.8/29');
    const six = { name: 'six', prefix: 'fd00::/64', blockLength: 126, gateway: 'fe80::1' };
    publishPool(node.files, node.place, { ...six, subnet: 'pool' }, 30_000);
    const ranges = [[{ subnet: 'FD00:0::/64', gateway: 'fe80::1' }], [{ subnet: perHost }]];
    expect(add(node, 'c', { ranges, subnet, gateway: '10.244.0.1' }).answer?.ips).toEqual([
      { address: '10.244.0.4/16', gateway: '10.244.0.1' },
      { address: 'fd00::4/64', gateway: 'fe80::1' },
      { address: '10.9.0.10/29', gateway: '10.9.0.9' },
    ]);
  });

  test('a range set allocates only within the bounds of its ranges, and moves to its next pool when they are full', () => {
    const node = createTestNode(ipv4Block, '10.9.0.8/29');
    const set = [
      { subnet, rangeEnd: '10.244.0.4' },
      { subnet, rangeStart: '10.244.0.7' },
      { subnet: perHost, rangeStart: '10.9.0.12', rangeEnd: '10.9.0.12' },
    ];
    const allocated = ['a', 'b', 'c'].flatMap((id) => ips(add(node, id, { ranges: [set] })));
    expect(allocated).toEqual(['10.244.0.4/16', '10.244.0.7/16', '10.9.0.12/29']);
    expect(add(node, 'd', { ranges: [set] }).answer?.code).toBe(11);
  });

  test.each([
    [{ ipRange: '10.244.0.6/31' }, '10.244.0.6/16'],
    [{ ipRange: '10.244.0.7/31' }, '10.244.0.6/16'],
    [
      { ipRange: '10.244.0.4/30', rangeStart: '10.244.0.5', rangeEnd: '10.244.0.7' },
      '10.244.0.5/16',
    ],
    [{ ipRange: '' }, '10.244.0.4/16'],
  ])("nerdctl's %j limits the range, unless rangeStart does", (keys, first) => {
    const range = { subnet, gateway: '10.244.0.1', ...keys };
    for (const ipam of [range, { ranges: [[range]] }])
      expect(ips(add(createTestNode(ipv4Block), 'c', ipam))).toEqual([first]);
  });

  const lan = { subnet: '10.1.0.0/24', rangeStart: '10.1.0.200', rangeEnd: '10.1.0.216' };
  const lanPool = '10.1.0.0/24,range=10.1.0.200-10.1.0.216,routes=none';
  const bridge = { type: 'bridge', isGateway: true };
  const large = { subnet: '10.1.0.0/16' };
  test.each<readonly [object, object, string]>([
    ...['macvlan', 'ipvlan', 'vlan', 'host-device', 'sriov', 'bridge'].map(
      (type) => [{ type }, lan, lanPool] as const,
    ),
    [{ type: 'macvlan' }, { ...lan, gateway: '10.1.0.254' }, `${lanPool},gateway=10.1.0.254`],
    [{ type: 'macvlan' }, large, '10.1.0.0/16,routes=none'],
    [{ type: 'macvlan' }, { ranges: [[lan, { subnet: lan.subnet }]] }, '10.1.0.0/24,routes=none'],
    [{ type: 'ptp' }, lan, '10.1.0.0/24'],
    [bridge, large, '10.1.0.0/16,block=24,subnet=block'],
    [bridge, { subnet: 'fd01::/64' }, 'fd01::/64,block=120,subnet=block'],
    [bridge, { ...large, gateway: '10.1.0.1' }, '10.1.0.0/16,gateway=10.1.0.1'],
    [bridge, { ...large, routes: [{ dst: '0.0.0.0/0', gw: '10.1.0.1' }] }, '10.1.0.0/16'],
    [bridge, { subnet: lan.subnet }, '10.1.0.0/24'],
  ])('for %j with %j, the error advises the pool %s', (main, ipam, pool) => {
    const { answer } = add(createTestNode(ipv4Block), 'c', ipam, main);
    expect(answer?.details).toContain(`\`hedgerow pool add pods=${pool}\``);
  });

  test("for a bridge whose subnet may be this host's alone, the error also advises a range for each host", () => {
    const ipam = { subnet: lan.subnet, gateway: '10.1.0.1' };
    const { answer } = add(createTestNode(ipv4Block), 'c', ipam, bridge);
    expect(answer?.details).toMatch(/all hosts then share .* subnet on each host, .*subnet=block/);
  });

  test('a requested address must lie in the range', () => {
    const node = createTestNode(ipv4Block);
    const request = (address: string) =>
      add(node, 'c', { subnet, rangeStart: '10.244.0.6' }, { runtimeConfig: { ips: [address] } });
    expect(request('10.244.0.5').answer?.code).toBe(103);
    expect(ips(request('10.244.0.7'))).toEqual(['10.244.0.7/16']);
  });

  test('a network allocates only within its configured subnet after the pool has grown beyond it', () => {
    const node = createTestNode(ipv4Block, '10.245.0.4/30');
    const pool = { name: 'default', prefix: '10.244.0.0/15', blockLength: 30, grownFrom: [subnet] };
    publishPool(node.files, node.place, { ...pool, subnet: 'pool' }, 30_000);
    for (const last of [4, 5, 6, 7]) {
      const expected = { address: `10.244.0.${last}/16`, gateway: '10.244.0.1' };
      expect(add(node, `c${last}`, { subnet }).answer?.ips).toEqual([expected]);
    }
    expect(add(node, 'more', { subnet }).answer?.code).toBe(11);
    expect(ips(add(node, 'more', { subnet: pool.prefix }))).toEqual(['10.245.0.4/15']);
  });

  test('ADD refuses a subnet in which host-local has a lease', () => {
    const node = createTestNode(ipv4Block);
    const ipam = { subnet, dataDir: '/data' };
    for (const folder of ['/data', '/data/pods']) node.files.mkdir(folder);
    for (const name of ['lock', '10.1.0.2']) node.files.writeText(`/data/pods/${name}`, '');
    expect(add(node, 'a', ipam).status).toBe(0);
    node.files.writeText('/data/pods/10.244.0.5', 'old');
    expect(add(node, 'b', ipam).answer?.msg).toContain('still has a lease of 10.244.0.5');
  });

  test('ADD asks the runtime to retry (code 11) for an unknown subnet while the agent is starting', () => {
    const node = createTestNode(ipv4Block);
    node.writeAgent({ ready: false, wasReady: false });
    expect(add(node, 'c', { subnet: '10.1.0.0/16' }).answer?.code).toBe(11);
  });

  test('ADD refuses a range set with two IPv4 subnets if the bridge is the gateway', () => {
    const ranges = [[{ subnet }, { subnet: perHost }]];
    const { answer } = add(createTestNode(ipv4Block), 'c', { ranges }, bridge);
    expect(answer?.msg).toMatch(/^ipam.ranges: .* only one IPv4 subnet/);
  });

  test.each([
    ['My_net.1', 'my-net-1'],
    ['default', 'default-2'],
    ['n'.repeat(70), 'n'.repeat(56)],
  ])(
    'for an unknown subnet in network %s, the error suggests adding a pool named %s',
    (name, pool) => {
      const { answer } = add(createTestNode(ipv4Block), 'c', { subnet: '10.1.0.0/16' }, { name });
      expect(answer?.details).toContain(`pool add ${pool}=10.1.0.0/16`);
    },
  );

  test("ipam.gateway overrides the pool's gateway if the network selects its pool by name", () => {
    const { answer } = add(createTestNode(ipv4Block), 'c', {
      pools: ['default'],
      gateway: '10.244.0.9',
    });
    expect(answer?.ips).toEqual([{ address: '10.244.0.4/16', gateway: '10.244.0.9' }]);
  });

  test.each([
    [{ subnet: '10.1.0.0/16' }, '`hedgerow pool add pods=10.1.0.0/16`'],
    [{ subnet: '10.1.0.0/16', gateway: '10.1.0.9' }, 'add pods=10.1.0.0/16,gateway=10.1.0.9`'],
    [
      { subnet, gateway: '10.244.0.9' },
      '`hedgerow pool set default gateway=10.244.0.9 exclude+=10.244.0.1`',
    ],
    [{ subnet, gw: '10.244.0.9' }, 'set default gateway=10.244.0.9'],
    [{ ranges: [[{ subnet, gateway: '10.244.0.9' }]] }, 'set default gateway=10.244.0.9'],
    [{ subnet: '10.244.1.0/24' }, 'write 10.244.0.0/16 on every host'],
    [{ subnet: '10.244.0.1/16' }, 'ipam.subnet is not valid'],
    [{ subnet: '' }, 'ipam.subnet is not valid'],
    [{ subnet: null }, "ipam.subnet must be a pool's prefix"],
    [{ subnet, pools: ['six'] }, 'ipam.subnet conflicts with ipam.pools'],
    [{ subnet, resolvConf: '/etc/resolv.conf' }, '`ipam.dns`'],
    [{ subnet, rangeStart: '10.1.0.1' }, 'ipam.rangeStart must be inside 10.244.0.0/16'],
    [{ subnet, rangeStart: '10.244.0.9', rangeEnd: '10.244.0.8' }, 'at or after rangeStart'],
    [{ subnet, ipRange: '10.1.0.0/24' }, 'ipam.ipRange must be a prefix inside 10.244.0.0/16'],
    [{ subnet, ipRange: '10.244.0.0/33' }, 'ipam.ipRange must be a prefix'],
    [{ subnet, ipRange: '10.244.0.0' }, 'ipam.ipRange must be a prefix'],
    [{ subnet, ip_range: '10.244.0.0/24' }, 'write `ipRange`'],
    [{ subnet, range_end: '10.244.0.8' }, 'write `rangeEnd`'],
    [{ subnet, gateway: 'fd00::1' }, 'ipam.gateway must be an IPv4 address'],
    [{ subnet: perHost, gateway: '10.9.0.1' }, 'each have their own gateway'],
    [{ ranges: [] }, 'a list of lists'],
    [{ ranges: [[]] }, 'a list of lists'],
    [{ ranges: [{ subnet }] }, 'a list of lists'],
    [{ ranges: [[{ subnet }]], gateway: '10.244.0.9' }, 'move it into its range'],
    [{ ranges: [[{ subnet }]], rangeEnd: '10.244.0.9' }, 'move it into its range'],
    [{ ranges: [[{ subnet, routes: [] }]] }, 'ipam.ranges[0][0].routes is not a key'],
    [{ ranges: [[{ subnet }, { subnet: 'fd00::/64' }]] }, 'mixes IPv4 and IPv6'],
    [{ ranges: [[{ subnet }], [{ subnet }]] }, 'only one address of a pool'],
    [{ ranges: [[{ subnet }, { subnet, gateway: '10.244.0.1' }]] }, 'differ in subnet or gateway'],
  ])('ADD and STATUS refuse %j, and DEL succeeds', (ipam, text) => {
    const node = createTestNode(ipv4Block);
    for (const verb of ['ADD', 'STATUS']) {
      const { answer } = node.call(envOf(verb), config(ipam, latest));
      expect(answer?.code).toBe(7);
      expect(`${answer?.msg}: ${answer?.details}`).toContain(text);
    }
    expect(node.call(envOf('DEL'), config(ipam)).status).toBe(0);
  });
});
