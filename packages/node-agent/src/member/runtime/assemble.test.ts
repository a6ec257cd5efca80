import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { bytesOf } from '@hedgerow/core/internal/replica';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { containers, hostOf } from '../../containers/feature.ts';
import type { Host } from '../../containers/host.ts';
import { runLocation } from '../../containers/locations.ts';
import { ipam } from '../../ipam/feature.ts';
import { effectiveCooldownMs } from '../addresses/cooldown.ts';
import { initCluster } from '../setup/initCluster.ts';
import { openParts } from '../startMember.ts';
import { type OpenedState, openState } from '../store/index.ts';

const bootId = '01234567-89ab-cdef-0123-456789abcdef';
let home = '';
let state: OpenedState;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hg-parts-'));
  const stateDir = join(home, 'state');
  const pool = { name: 'default', prefix: '10.0.0.0/20', blockLength: 26, subnet: 'pool' } as const;
  must(initCluster({ stateDir, cluster: 'one', pools: [pool] }));
  state = must(openState(stateDir));
});
afterEach(() => {
  state.store.close();
  rmSync(home, { recursive: true, force: true });
});

async function assembled(): Promise<Host> {
  const places = { stateDir: join(home, 'state'), runDir: join(home, 'run') };
  const parts = must(
    await openParts({ ...places, bootId, listen: [], name: 'alder' }, state, [
      ipam(),
      containers(),
    ]),
  );
  return hostOf(parts) as Host;
}

it('an assembled agent opens no block, relays no gossip and does not listen before it starts', async () => {
  const parts = await assembled();
  expect(parts.shell.dispatchGossip(new Uint8Array([1]), 'Kb')).toBe('ignore');
  parts.shell.dispatch({ type: 'tick' });
  const blocks = join(home, 'run', bootId, 'pools/default/blocks');
  expect(existsSync(blocks) ? readdirSync(blocks) : []).toEqual([]);
  expect(parts.transport.addresses()).toEqual([]);
  parts.runDirectory.stop();
});

it('an assembled agent has the pools, register and key of its state directory', async () => {
  const parts = await assembled();
  expect(parts.pools.map(({ name }) => name)).toEqual(['default']);
  expect(parts.register).toEqual(must(state.store.loadRegister()));
  expect(parts.shell.state.member).toBe(state.key.member);
  parts.runDirectory.stop();
});

it("the agent's path in the run directory contains the boot id", () => {
  const options = { stateDir: '', runDir: '/run/x' };
  expect(Object.values(runLocation({ options, bootId })).join()).toContain(`/run/x/${bootId}`);
  expect(() => runLocation({ options, bootId: '' })).toThrow('without a boot id');
});

it('the cooldown is 30 s unless an option sets it', () => {
  expect(effectiveCooldownMs({ stateDir: '' })).toBe(30_000);
  expect(effectiveCooldownMs({ stateDir: '', restMs: 5 })).toBe(5);
});

it('bytesOf returns an encoded update, and throws for one that is not encoded', () => {
  const bytes = new Uint8Array([1]);
  expect(bytesOf(bytes)).toBe(bytes);
  expect(() => bytesOf({} as never)).toThrow('a plain update');
});
