import { ok } from '@hedgerow/core';
import { beforeEach, describe, expect, test } from 'vitest';
import { hasSubnet, interfaceAddresses } from '../../containers/networks/networks.ts';
import { silentLog } from '../../contract/log.ts';
import { applyState, desiredState, type KernelInputs } from '../index.ts';
import { FakeKernel, testInputs } from '../testKernel.ts';
import { Underlay } from './underlay.ts';

/** The addresses of birch: one that looks local, a routed one, and one in the VPN. */
const [near, far, inVpn] = ['192.0.2.77', '198.51.100.2', '100.64.0.2'];
const device = 'hedgerowabcdef';
const dialOf = (...hosts: readonly string[]) => hosts.map((host) => `/ip4/${host}/tcp/4710`);
const members = new Map<string, { nodeAddresses: string[]; dial: string[] }>();
let kernel: FakeKernel;
let hostAddresses: readonly string[];
let notes: Record<string, string>;

function announce(nodeAddresses: string[], advertised = nodeAddresses): void {
  members.set('birch', { nodeAddresses, dial: dialOf(...advertised) });
}

function startVpn(name = 'wg0', prefixlen = 24): void {
  const addresses = [{ local: '100.64.0.1', prefixlen, scope: 'global' }];
  const link = { mtu: 1420, flags: ['UP'], link_type: 'none', addr_info: addresses };
  kernel.links.set(name, link);
}

/** Returns a function that settles the kernel while birch is connected at the given addresses, and resolves to its endpoint. */
function startAgent(more: KernelInputs['options'] = {}) {
  const options = { routes: 'vxlan', ...more } as const;
  const connected = new Map<string, readonly string[]>();
  const store = {
    note: (name: string) => ok(notes[name]),
    putNotes: (added: object) => ok(Object.assign(notes, added)),
  };
  const needs = {
    options,
    log: silentLog,
    network: testInputs().network,
    env: { replica: { members, registers: { isGone: () => false } } },
    state: { store, key: { member: 'alder' } },
    transport: { remoteAddresses: () => connected },
  };
  const underlay = new Underlay(needs as never, kernel);
  return async (...connectedAt: readonly string[]) => {
    connected.set('birch', connectedAt);
    do {
      const paths = await underlay.inputs(
        (await interfaceAddresses(kernel.readIp)).filter(hasSubnet),
        hostAddresses,
      );
      await applyState(
        desiredState(testInputs({ options, members, hostAddresses, ...paths })),
        kernel,
      );
    } while (underlay.store());
    return underlay.status().endpoints?.[0]?.address;
  };
}

const guard = () => kernel.tables.get(device)?.find((rule) => rule.includes(' postrouting '));

beforeEach(() => {
  kernel = new FakeKernel();
  notes = {};
  hostAddresses = ['192.0.2.1'];
  announce([far, near, inVpn]);
});

test.each([
  ['its node address', [far], [inVpn], [inVpn], far],
  ['an advertised address', [near, far, inVpn], [inVpn], [far], inVpn],
  ['the address of a connection', [near, far], [near, far], [far], far],
  ['a local address, until it connects', [far, near], [far, near], [], near],
  ['an address that it announces', [near], [near], [far], near],
])(
  "the tunnel sends a member's packets to %s",
  async (_name, announced, advertised, connected, expected) => {
    announce(announced, advertised);
    expect(await startAgent()(...connected)).toBe(expected);
  },
);

test('the tunnel keeps a working endpoint after a second connection or a reboot, until the member stops announcing it', async () => {
  const settle = startAgent();
  await settle(inVpn);
  expect(await settle(near, inVpn)).toBe(inVpn);
  kernel = new FakeKernel();
  expect(await startAgent()()).toBe(inVpn);
  announce([far]);
  expect(await startAgent()()).toBe(far);
});

test('an upgraded agent keeps the endpoint that it finds in the kernel', async () => {
  await startAgent()(inVpn);
  notes = {};
  expect(await startAgent()()).toBe(inVpn);
});

test('a VPN that the tunnel does not use changes nothing', async () => {
  startVpn();
  expect(await startAgent()(far)).toBe(far);
  expect(guard()).toBeUndefined();
});

describe.each([
  ['advertise', { advertise: dialOf('100.64.0.1') }, 24],
  ['a node address without a network', { nodeAddresses: ['100.64.0.1'] }, 32],
  ['no option', {}, 24],
])('a tunnel over a VPN, with %s,', (_name, options, length) => {
  beforeEach(async () => {
    startVpn('wg0', length);
    await startAgent(options)(inVpn);
  });

  test("fits the VPN's MTU", () => expect(kernel.links.get(device)?.mtu).toBe(1370));

  test('stays on the VPN after a boot without it, although the agents connect outside it', async () => {
    kernel = new FakeKernel();
    expect(await startAgent(options)(far)).toBe(inVpn);
    expect(guard()).toContain('oifname != { "wg0" } drop');
  });

  test('follows a renamed interface', async () => {
    kernel.links.delete('wg0');
    startVpn('mesh', length);
    await startAgent(options)();
    expect(guard()).toContain('{ "mesh" }');
  });

  test('leaves the VPN when the node advertises another address', async () => {
    expect(await startAgent({ advertise: dialOf('192.0.2.1') })(far)).toBe(far);
    expect(guard()).toBeUndefined();
  });
});

describe.each([
  ['a network', {}, 24],
  ['a route to each peer', {}, 32],
  ['a network, beside an advertised address', { advertise: dialOf('192.0.2.1') }, 24],
  ['a network, beside host-gw', { routes: 'host-gw' } as const, 24],
])('an unrelated VPN with %s', (_name, options, length) => {
  beforeEach(async () => {
    startVpn('wg0', length);
    const routes = [{ dst: length === 32 ? inVpn : '128.0.0.0/1' }];
    kernel.outputs.set('ip -json route show table all dev wg0', JSON.stringify(routes));
    await startAgent(options)(near);
  });

  test('gets no traffic when the agents reconnect through it', async () => {
    expect(await startAgent(options)(inVpn)).toBe(near);
    expect(guard()).toBeUndefined();
  });

  test('carries traffic only while the member has lost its direct address', async () => {
    announce([inVpn]);
    expect(await startAgent(options)(inVpn)).toBe(inVpn);
    announce([near, inVpn]);
    expect(await startAgent(options)(inVpn)).toBe(near);
    expect(guard()).toBeUndefined();
  });

  test('stops carrying traffic once the member connects at a new direct address', async () => {
    announce(['192.0.2.78', inVpn]);
    await startAgent(options)(inVpn);
    expect(await startAgent(options)('192.0.2.78')).toBe('192.0.2.78');
  });
});

test('the tunnel follows the agents from one plain network to another', async () => {
  startVpn();
  await startAgent()(near);
  expect(await startAgent()(far)).toBe(far);
});

test.each([
  ['this host', { advertise: dialOf('100.64.0.1') }, [near, inVpn]],
  ['the member', {}, [inVpn]],
])('the tunnel stays in a VPN that %s advertises later', async (_name, options, announced) => {
  startVpn();
  await startAgent()(near);
  announce(announced);
  await startAgent(options)(inVpn);
  kernel = new FakeKernel();
  expect(await startAgent(options)(near)).toBe(inVpn);
  expect(guard()).toContain('oifname != { "wg0" } drop');
});

describe('when both hosts have addresses of both families', () => {
  const [ownSix, six] = ['2001:db8::1', '2001:db8::2'];

  function settleWith(own: 'six' | 'both', peer: 'six' | 'both', options = {}) {
    hostAddresses = own === 'six' ? [ownSix] : ['192.0.2.1', ownSix];
    announce(peer === 'six' ? [six] : [near, six], []);
    return startAgent(options)(six);
  }

  test('a tunnel that worked over IPv6 stays there, until an address is configured', async () => {
    await settleWith('six', 'six');
    expect(await settleWith('both', 'six')).toBe(six);
    expect(await settleWith('both', 'both')).toBe(six);
    expect(await settleWith('both', 'both', { advertise: dialOf('192.0.2.1') })).toBe(near);
  });

  test('a tunnel that never worked over IPv6 moves to IPv4', async () => {
    await settleWith('six', 'both');
    expect(await settleWith('both', 'both')).toBe(near);
  });

  test('a tunnel returns to IPv4 after a boot at which DHCP was late', async () => {
    await settleWith('both', 'both');
    await settleWith('six', 'six');
    expect(await settleWith('both', 'both')).toBe(near);
  });
});
