// The ADD of a VM's pod, with the test in the agent's place.
import { must } from '@hedgerow/core';
import { publishPool, readVmQueries, writeVmReport } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { config } from './testVerbs.ts';

function stickyNode() {
  const node = createTestNode('10.244.0.4/32');
  const pool = must(parsePoolSpec('default=10.244.0.0/24,block=32,sticky=1d'));
  publishPool(node.files, node.place, pool, 0);
  const add = (pod = 'virt-launcher-db-x7k2p') =>
    node.call(
      envOf('ADD', 'c1', { CNI_ARGS: `K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${pod}` }),
      config(),
    );
  return { node, add, files: node.files, place: node.place };
}

const refused = { code: 11, msg: expect.stringContaining('stopped or still starting') };

test("while the agent is dead, ADD refuses a VM's pod, but serves other pods", () => {
  const { add } = stickyNode();
  expect(add().answer).toMatchObject(refused);
  expect(add('web-0').status).toBe(0);
});

test("a VM's ADD succeeds once the agent has reported the VM's addresses, and removes its query files", () => {
  const { node, add, files, place } = stickyNode();
  node.onSleep = () => {
    for (const { id } of readVmQueries(files, place, node.clock.passedMs))
      writeVmReport(files, place, id, { addresses: [] });
  };
  expect(add().status).toBe(0);
  expect(files.readdir(`${place.boot}/vms`)).toEqual([]);
});

test('a VM waits for an agent that systemd is restarting', () => {
  const { node, add, files, place } = stickyNode();
  const startMs = node.clock.passedMs;
  files.writeText('/run/hedgerow.starting', `${startMs / 1000} 0`);
  node.onSleep = () => {
    if (node.clock.passedMs < startMs + 10_000) return;
    for (const { id } of readVmQueries(files, place, node.clock.passedMs))
      writeVmReport(files, place, id, { addresses: [] });
  };
  expect(add().status).toBe(0);
});
