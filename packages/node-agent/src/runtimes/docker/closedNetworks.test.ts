import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  publishEnforcedRestrictions,
  readBridgeRestrictions,
  watchBridgeRestrictions,
} from '../../network/index.ts';
import { RestrictedNetworkWatcher } from './closedNetworks.ts';

function network(Subnet: string, more: object = {}): object {
  const IPAM = { Driver: 'hedgerow', Config: [{ Subnet }] };
  return { Id: '0123456789abcdef', Driver: 'bridge', IPAM, ...more };
}

test('the agent learns of internal and no-icc Docker networks once they exist, and keeps them while Docker fails', async () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'closed-'));
  const engine = join(stateDir, 'engine');
  const Options = {
    'com.docker.network.bridge.name': 'apart',
    'com.docker.network.bridge.enable_icc': 'False',
  };
  const created = [
    network('10.1.0.0/16', { Internal: true }),
    network('10.2.0.0/16', { Options }),
    network('10.3.0.0/16'),
    network('10.4.0.0/16', { Internal: true, Driver: 'macvlan' }),
  ];
  const answers = ['[]', JSON.stringify(created), 'no JSON', '[]'];
  const server = createServer((_request, response) => response.end(answers.shift()));
  await once(server.listen(engine), 'listening');
  const onChange = vi.fn();
  const watch = watchBridgeRestrictions(stateDir, onChange);
  onTestFinished(() => {
    watch.close();
    server.close();
    rmSync(stateDir, { recursive: true });
  });
  const closed = new RestrictedNetworkWatcher(
    { runDir: join(stateDir, 'run'), stateDir, engine, log: { warn: vi.fn() } },
    new AbortController().signal,
  );

  await closed.awaitNetwork('10.1.0.0/16');
  await expect.poll(() => onChange).toHaveBeenCalled();
  await closed.refresh();
  expect(readBridgeRestrictions(stateDir)).toEqual([
    { device: 'apart', subnet: '10.2.0.0/16', restriction: 'no-icc' },
    { device: 'br-0123456789ab', subnet: '10.1.0.0/16', restriction: 'internal' },
  ]);

  // The agent is down. Its rules override Docker's own only once it has published them.
  const runDir = join(stateDir, 'run');
  mkdirSync(runDir);
  const areOpen = () => Promise.all([1, 2, 3].map((at) => closed.isWronglyOpen(`10.${at}.0.0/16`)));
  expect(await areOpen()).toEqual([false, false, false]);
  publishEnforcedRestrictions(runDir, []);
  expect(await areOpen()).toEqual([true, true, false]);
  publishEnforcedRestrictions(runDir, readBridgeRestrictions(stateDir));
  expect(await areOpen()).toEqual([false, false, false]);

  await closed.refresh();
  expect(readBridgeRestrictions(stateDir)).toEqual([]);
});
