import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prefixOf } from '@hedgerow/core/address';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dockerSubnetsPath, withDriverBridges } from '../../containers/networks/bridges.ts';
import { writeDurably } from '../../support/disk.ts';
import { desiredState } from '../desiredState.ts';
import type { KernelState } from '../state.ts';
import { testInputs, testPools } from '../testKernel.ts';

const unnamed = 'br-0123456789ab';
let stateDir: string;
beforeEach(() => {
  stateDir = mkdtempSync(join(tmpdir(), 'bridges-'));
});
afterEach(() => rmSync(stateDir, { recursive: true }));

function stateWith(device: string, address: string, listed: string, more = ''): KernelState {
  writeDurably(dockerSubnetsPath(stateDir), `${listed}\n`, 0o600);
  const prefix = prefixOf('10.0.0.0/16');
  const bridge = { device, isBridge: true, address: prefixOf(`${address}/32`), prefix };
  const networks = withDriverBridges([bridge], stateDir);
  return desiredState(testInputs({ networks, pools: testPools(`a=10.0.0.0/16${more}`) }));
}

test.each(['10.0.0.1', '10.0.0.254'])(
  "the agent manages the bridge of a Docker network that uses Hedgerow's driver, with the gateway %s",
  (gateway) => {
    const { routes, bridges, betweenPools, firewall } = stateWith(unnamed, gateway, '10.0.0.0/16');
    expect(routes.map(({ prefix }) => prefix)).toEqual(['10.0.128.0/17']);
    expect(bridges).toContain(unnamed);
    expect(betweenPools?.chains.map(({ name }) => name)).toEqual(['sources']);
    expect(firewall?.rules.at(-1)?.text).toBe(`-d 10.0.0.0/16 -o ${unnamed} -j DROP`);
  },
);

test("the agent does not manage a bridge of Docker's own allocator, although it has the pool's gateway", () => {
  const { routes, bridges } = stateWith(unnamed, '10.0.0.1', '10.9.0.0/16');
  expect([routes, bridges]).toEqual([[], ['hedgerow0']]);
});

test('the agent does not manage the LAN bridge of a macvlan network', () => {
  const { bridges, betweenPools } = stateWith('br0', '10.0.0.7', '10.0.0.0/16', ',routes=none');
  expect([bridges, betweenPools?.chains]).toEqual([['hedgerow0'], []]);
});

test("the agent manages Podman's bridge, so that it answers ARP there", () => {
  expect(stateWith('pods0', '10.0.0.1', '').bridges).toContain('pods0');
});

test('the Docker network that `up` creates needs no rules between pools', () => {
  const { betweenPools, separation } = stateWith('hedgerow0', '10.0.0.1', '10.0.0.0/16');
  expect([betweenPools?.chains, separation?.hooks]).toEqual([[], {}]);
});
