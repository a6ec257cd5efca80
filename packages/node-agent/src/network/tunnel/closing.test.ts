import { beforeEach, describe, expect, it } from 'vitest';
import { desiredState, emptyState, unmanagedState } from '../desiredState.ts';
import { applyState } from '../reconcile.ts';
import type { KernelOptions, KernelState } from '../state.ts';
import { FakeKernel, testInputs } from '../testKernel.ts';

const device = 'hedgerowabcdef';
const { network, pools } = testInputs();
const sessions = { key: 'own', endpoints: new Map<string, string>(), expired: [] };

function stateOf(options: KernelOptions): KernelState {
  return desiredState(testInputs({ options, ...(options.routes === 'wireguard' && { sessions }) }));
}

const withoutTunnel = Object.entries({
  down: emptyState(network, pools),
  'an agent that manages nothing': unmanagedState(network, pools),
  none: stateOf({ routes: 'none', forwarding: 'on' }),
  'host-gw': stateOf({ routes: 'host-gw', forwarding: 'on' }),
  export: stateOf({ routes: 'export', forwarding: 'off' }),
});

let kernel: FakeKernel;
beforeEach(() => {
  kernel = new FakeKernel();
});

async function writesFor(state: KernelState): Promise<readonly string[]> {
  kernel.writes.length = 0;
  await applyState(state, kernel);
  return kernel.writes;
}

describe('an encrypted tunnel', () => {
  const encrypted = stateOf({ routes: 'wireguard', forwarding: 'on' });
  beforeEach(async () => {
    kernel.links.set(`${device}w`, { mtu: 1440, flags: [], addr_info: [] });
    await applyState(encrypted, kernel);
  });

  it.each([...withoutTunnel, ['vxlan', stateOf({ routes: 'vxlan' })] as const])(
    'is taken down before any other change when the new state does not use it: %s',
    async (_, state) => {
      expect((await writesFor(state))[0]).toBe(`link set ${device}w down`);
      expect(kernel.links.has(`${device}w`)).toBe(false);
    },
  );

  it('stays up while the configuration still uses it', async () => {
    expect((await writesFor(encrypted)).join()).not.toContain('down');
  });
});

describe('an unencrypted tunnel', () => {
  beforeEach(() => applyState(stateOf({ routes: 'vxlan' }), kernel));

  it.each([
    ...withoutTunnel,
    ['another port', stateOf({ routes: 'vxlan', tunnelPort: 471 })] as const,
  ])(
    'is taken down before any other change when the new state does not use it: %s',
    async (_, state) => {
      expect((await writesFor(state))[0]).toBe(`link set ${device} down`);
    },
  );

  it('closes after the blackholes of wireguard are written, and before its filter is replaced', async () => {
    const steps = ['route add blackhole 10.0.0.0/16', `link set ${device} down`, `nft ${device}`];
    const writes = await writesFor(stateOf({ routes: 'wireguard' }));
    const order = writes.flatMap((line) => steps.filter((step) => line.startsWith(step)));
    expect(order.slice(0, 3)).toEqual(steps);
  });
});
