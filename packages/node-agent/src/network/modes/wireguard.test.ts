import { prefixOf } from '@hedgerow/core/address';
import type { Fence } from '@hedgerow/core/internal/fence';
import { describe, expect, it } from 'vitest';
import { desiredState } from '../desiredState.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import { FakeKernel, testInputs, testPools } from '../testKernel.ts';
import { planWireguardPeers, type WireguardPeer } from '../tunnel/wireguardPeers.ts';

const sessions = { key: 'own', endpoints: new Map<string, string>(), expired: [] };

function membersWith(keys: Record<string, string>): KernelInputs['members'] {
  return new Map(
    Object.entries(keys).map(([member, tunnelKey], at) => [
      member,
      { nodeAddresses: [`192.0.2.${at + 2}`], dial: [], tunnelKey },
    ]),
  );
}

function stateOf(changes: Partial<KernelInputs>): KernelState {
  return desiredState(testInputs({ options: { routes: 'wireguard' }, sessions, ...changes }));
}

it('WireGuard mode blackholes the whole pool until the node knows its space, even without forwarding', () => {
  const { routes, blackholes } = stateOf({ holdings: undefined });
  expect(routes).toEqual([]);
  expect(blackholes?.prefixes).toContain('10.0.0.0/16');
});

it.each(['vxlan', 'host-gw'] as const)(
  'a node in mode %s blackholes the space of a member that uses WireGuard',
  (routes) => {
    const state = desiredState(
      testInputs({ options: { routes }, members: membersWith({ birch: 'B' }) }),
    );
    expect(state.routes).toEqual([]);
    expect(state.blackholes?.prefixes).toContain('10.0.128.0/17');
  },
);

it('the WireGuard tunnel has one peer for each key of a current member, with or without space', () => {
  const { tunnel } = stateOf({
    members: membersWith({
      birch: 'B',
      cedar: 'C',
      copy: 'B',
      twin: 'own',
      gone: 'G',
      revoked: 'R',
      stale: 'S',
    }),
    isGone: (member) => member === 'gone',
    isAdmitted: (member) => member !== 'revoked',
    sessions: { ...sessions, expired: ['S'] },
  });
  expect(tunnel?.peers).toMatchObject([
    { key: 'B', allowed: { length: 2 }, endpoint: '192.0.2.2:4710' },
    { key: 'C', allowed: { length: 1 }, endpoint: '192.0.2.3:4710' },
  ]);
});

it('the WireGuard peer for probing a former member has the endpoint that the member last used', () => {
  const tunnel = {
    device: 'hedgerowabcdef',
    host: '192.168.0.2',
    mac: '02:00:00:00:00:01',
    key: 'G',
  };
  const state = stateOf({
    probeRoutes: [{ prefix: '10.0.9.0/24', via: '240.0.0.1', tunnel }],
    sessions: { ...sessions, endpoints: new Map([['G', '192.0.2.9:61000']]) },
  });
  expect(state.tunnel?.peers).toMatchObject([
    { key: 'G', allowed: ['fe80::200:0:1/128'], endpoint: '192.0.2.9:61000' },
  ]);
});

it('the agent writes only changed WireGuard peers, and keeps an endpoint that had a handshake', async () => {
  const kernel = new FakeKernel();
  const rows = Object.entries({ roamed: 5, silent: 0, removed: 5 }).map(
    ([key, handshake]) => `${key}\t(none)\t192.0.2.9:9\tfe80::1/128\t${handshake}\t0\t0\t25`,
  );
  kernel.outputs.set('wg show', ['secret\town\t4710\toff', ...rows].join('\n'));
  const wanted = ['roamed', 'silent'].map((key) => ({
    key,
    allowed: ['fe80::1/128'],
    endpoint: '192.0.2.2:4710',
  }));
  const [repair] = await planWireguardPeers(kernel, 'w', wanted);
  expect(repair?.changes).toEqual([
    'wg set w peer removed remove',
    'wg set w peer silent endpoint 192.0.2.2:4710',
  ]);
});

describe.each(['on', 'off'] as const)('WireGuard mode with forwarding %s', (forwarding) => {
  const options = { routes: 'wireguard', forwarding } as const;
  const encrypted = { options, members: membersWith({ birch: 'B' }) };
  const tunnelled = ({ routes }: KernelState): readonly string[] =>
    routes.filter(({ tunnel }) => tunnel).map(({ prefix }) => prefix);
  const grown = testPools('a=10.0.0.0/16').map((pool) => ({
    ...pool,
    grownFrom: ['10.0.0.0/17'],
    exclude: ['10.0.127.255/32'],
  }));

  it.each([
    ['a grown pool', grown],
    ['a further pool', testPools('first=10.9.0.0/16', 'a=10.0.0.0/16')],
    ['the pool of another zone', testPools('a=10.0.0.0/16,zone=east')],
  ])('tunnels or drops all traffic for %s', (_, pools) => {
    const state = stateOf({ ...encrypted, pools, holdings: [] });
    expect(tunnelled(state)).toEqual(['10.0.128.0/17']);
    expect(state.blackholes?.prefixes).toEqual(pools.map(({ prefix }) => prefix));
  });

  it('tunnels or drops what the old network of a migration does not carry', () => {
    const imported = { generation: 1, stage: 'imported', own: [prefixOf('10.0.192.0/18')] };
    const fence = {
      generation: 1,
      isOpenToAll: true,
      range: ['10.0.0.0/18', '10.0.128.0/17'].map(prefixOf),
      statements: new Map(['alder', 'birch'].map((member) => [member, imported])),
    } as unknown as Fence;
    const migrating = {
      ...encrypted,
      fenced: ['a'],
      fencedRanges: fence.range,
      takeovers: new Map([['a', fence]]),
    };
    expect(tunnelled(stateOf(migrating))).toEqual(['10.0.192.0/18']);
    for (const isAdmitted of [() => true, () => false])
      expect(stateOf({ ...migrating, isAdmitted }).blackholes?.prefixes).toEqual([
        '10.0.64.0/18',
        '10.0.192.0/18',
      ]);
  });
});

it.each([
  ['replaces its address', ['192.0.2.7'], '192.0.2.2:4710', true],
  ['drops the address that it answers from', ['192.0.2.2'], '192.0.2.3:4710', true],
  ['is reached at its other address', ['192.0.2.3', '192.0.2.2'], '192.0.2.2:4710', true],
  ['gains an address', ['192.0.2.2', '192.0.2.3', '192.0.2.7'], '192.0.2.3:4710', false],
  ['replaces its address behind NAT', ['192.0.2.7'], '198.51.100.1:4710', false],
])(
  'when a WireGuard peer %s and announces %j, its working endpoint %s is replaced: %s',
  async (_, addresses, endpoint, isReplaced) => {
    const peersFor = (nodeAddresses: readonly string[], written: readonly WireguardPeer[]) =>
      stateOf({
        members: new Map([['birch', { nodeAddresses, dial: [], tunnelKey: 'B' }]]),
        sessions: { ...sessions, written },
      }).tunnel?.peers ?? [];
    const peers = peersFor(addresses, peersFor(['192.0.2.2', '192.0.2.3'], []));
    const kernel = new FakeKernel();
    const row = `B\t(none)\t${endpoint}\t${peers[0]?.allowed}\t5\t0\t0\t25`;
    kernel.outputs.set('wg show', `secret\town\t4710\toff\n${row}`);
    const changes = (await planWireguardPeers(kernel, 'w', peers)).flatMap((each) => each.changes);
    expect(changes).toEqual(isReplaced ? [`wg set w peer B endpoint ${addresses[0]}:4710`] : []);
    // If the peer answers from its earlier endpoint again, the agent leaves that.
    expect(await planWireguardPeers(kernel, 'w', peersFor(addresses, peers))).toEqual([]);
  },
);
