// A node whose state was removed while its containers ran: `init` and `join` must not let a new cluster allocate their addresses.

import { existsSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import {
  createHome,
  createNode,
  hedgerowIpam,
  networkConfig,
  type TestNode,
} from '../support/testNode.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
let node: TestNode;
let address: string;
let ownToken: string;
let otherToken: string;

beforeAll(async () => {
  node = await createNode(cleanup, home, 'a');
  ownToken = await node.init('default=10.244.0.0/16');
  const agent = node.start();
  await agent.untilReady();
  address = addressOf(await node.cni('ADD', 'web'));
  await agent.kill();
  rmSync(node.place.stateDir, { recursive: true });
  otherToken = await (await createNode(cleanup, home, 'b')).init('default=10.244.0.0/16');
});
afterAll(() => cleanup.run());

async function outcome(...words: readonly string[]) {
  const { stdout } = await node.cli(...words, '--json');
  const made = existsSync(node.place.stateDir);
  rmSync(node.place.stateDir, { recursive: true, force: true });
  return { ...JSON.parse(stdout), made };
}

const init = (pool: string, ...more: readonly string[]) =>
  outcome('init', '--pool', pool, '--listen', node.address, ...more);

it('init refuses a pool with a live address, under any name, and names the container', async () => {
  expect(await init('renamed=10.244.0.0/15')).toEqual({
    code: 'live-addresses',
    message: expect.stringContaining(`${address} (pods/web:eth0)`),
    made: false,
  });
});

it('init accepts a pool without live addresses, or any pool with --ignore-live-addresses', async () => {
  expect(await init('default=10.9.0.0/16')).toMatchObject({ made: true });
  const forced = await init('default=10.244.0.0/16', '--ignore-live-addresses');
  expect(forced).toMatchObject({ made: true });
});

it.each([['join'], ['join', '--if-needed'], ['rejoin']])(
  "%s refuses another cluster's token while addresses are live",
  async (...words) => {
    expect(await outcome(...words, otherToken)).toMatchObject({
      code: 'live-addresses',
      made: false,
    });
  },
);

it("join does not object to a live address that the token's own cluster allocated", async () => {
  expect(await outcome('join', ownToken)).toMatchObject({ code: 'refused' });
});

it('init accepts the pool once the container has ended', async () => {
  expect(await node.cni('DEL', 'web')).toMatchObject({ ok: true });
  expect(await init('default=10.244.0.0/16')).toMatchObject({ made: true });
});

it('init and join advise a reboot if only the old tunnel device has an address', async () => {
  const config = { ...networkConfig(node.place.runDir), name: 'hedgerow-tunnel' };
  const call = { plugin: hedgerowIpam, containerId: 'tunnel-default', config };
  const tunnel = addressOf(await callCni({ ...call, verb: 'ADD' }));
  const refusal = {
    code: 'live-addresses',
    message: expect.stringMatching(`^The tunnel device .* has ${tunnel} .* Reboot this machine`),
    made: false,
  };
  expect(await init('default=10.244.0.0/16')).toEqual(refusal);
  expect(await outcome('join', otherToken)).toEqual(refusal);
});
