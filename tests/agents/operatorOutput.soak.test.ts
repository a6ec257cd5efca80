// What an operator sees of a node, from its first container until it leaves and rejoins.

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { createHome, createNode, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
beforeEach(() => {
  cleanup = createCleanup();
});
afterEach(() => cleanup.run());

interface Finding {
  readonly check: string;
  readonly level: string;
  readonly message: string;
}

it('a node lists its pods by name, passes doctor, stops its agent after a leave, and can rejoin', async () => {
  const home = createHome(cleanup);
  const [a, b] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'b')];
  const token = await a.init('default=10.79.0.0/24,block=28,cooldown=1s');
  const first = a.start();
  await first.untilReady();
  await b.join(token);
  b.start();
  expect(await b.cli('status', '--wait', 'ready')).toMatchObject({ code: 0 });

  const config = networkConfig(b.place.runDir);
  const args = 'IgnoreUnknown=1;K8S_POD_NAMESPACE=default;K8S_POD_NAME=web-1';
  const call = { plugin: hedgerowIpam, containerId: '0123456789abcdef', config, args };
  const address = addressOf(await callCni({ ...call, verb: 'ADD' }));
  expect((await b.cli('addr', 'ls')).stdout).toMatch(
    new RegExp(`${address} +default/web-1 +0123456789ab +eth0`),
  );
  await until('a knows what b has in use', async () => {
    const { nodes } = await a.json<{ nodes: readonly { name: string; told?: unknown }[] }>('map');
    return JSON.stringify(nodes.find(({ name }) => name === 'b')?.told).includes('"used":1');
  });

  const networks = join(home, 'net.d');
  mkdirSync(networks);
  const plugins = [{ type: 'hedgerow-ipam', ipam: config['ipam'] }];
  writeFileSync(join(networks, 'pods.conflist'), JSON.stringify({ name: 'pods', plugins }));
  const places = ['--bin-dir', dirname(hedgerowIpam), '--conf-dir', networks];
  const diagnosis = JSON.parse((await b.cli('doctor', '--json', ...places)).stdout);
  // Ignore the findings that depend on the test machine.
  const ours = (diagnosis.findings as readonly Finding[]).filter(({ check }) =>
    ['agent', 'directories', 'nodes', 'clocks', 'plugin', 'networks'].includes(check),
  );
  expect(ours.filter(({ level }) => level !== 'ok')).toEqual([]);
  expect(ours.length).toBeGreaterThan(6);

  expect((await callCni({ ...call, verb: 'DEL' })).ok).toBe(true);
  expect(await b.cli('leave')).toMatchObject({ code: 0, stdout: expect.stringMatching(/stopped/) });
  // `status` must not advise starting the agent of a node that has left.
  expect((await b.cli('status')).stderr).toMatch(
    /last agent reported: This host has left its cluster/,
  );
  const again = await b.cli('agent');
  expect(again.stderr).toMatch(/This host has left its cluster/);

  expect(await b.cli('rejoin', token)).toMatchObject({ code: 0 });
  expect((await b.cli('status')).stderr).not.toMatch(/rejoin/);
  const early = await b.cni('ADD', 'early', { waitMs: 0 });
  expect(early.ok).toBe(false);
  expect(JSON.stringify(early.answer)).not.toMatch(/rejoin/);
  await b.start().untilReady();
  expect((await b.cni('ADD', 'returned')).ok).toBe(true);
});
