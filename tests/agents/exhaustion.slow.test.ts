// A cluster uses up its pool: every address is allocated exactly once, and a refused ADD gives the reason.

import { afterEach, beforeEach, expect, it } from 'vitest';
import { followAdvice, refusalText } from '../support/advice.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, type CniAnswer, callCni } from '../support/cni.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { hedgerowIpam, networkConfig, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

/** 4 blocks of 4 addresses; the network, gateway and broadcast addresses are reserved. */
const pool = 'default=10.79.0.0/28,block=30,gateway=10.79.0.1';
const usable = 13;
const onDemand = ['--low-free', '1', '--high-free', '1000', '--reserve-blocks', '0'];

let cleanup: Cleanup;
let nodes: readonly TestNode[];
beforeEach(async () => {
  cleanup = createCleanup();
  nodes = await createNodes(cleanup, ['a', 'b']);
  await formCluster(nodes, [pool], (node) => startReady(node, ...onDemand));
});
afterEach(() => cleanup.run());

it('one of two racing nodes allocates the last address, and the other reports that the pool is full', async () => {
  const given: string[] = [];
  let last: readonly CniAnswer[] = [];
  for (let round = 0; given.length < usable; round++) {
    last = await Promise.all(nodes.map((node) => node.cni('ADD', `pod-${round}`)));
    const got = last.filter(({ ok }) => ok).map(addressOf);
    expect(got.length, JSON.stringify(last)).toBeGreaterThan(0);
    given.push(...got);
  }
  // The number of addresses is odd, so two ADDs competed for one in the last round.
  expect(new Set(given).size).toBe(usable);
  expect(given).not.toContain('10.79.0.0');
  expect(last.map(({ ok }) => ok).sort()).toEqual([false, true]);
  expect(last.find(({ ok }) => !ok)?.answer).toMatchObject({ cniVersion: '1.0.0', code: 11 });

  for (const node of nodes) {
    const { answer } = await node.cni('ADD', 'one-too-many');
    expect(answer).toMatchObject({ code: 11, msg: expect.stringMatching(/^pool full/) });
    expect((await node.cli('status')).stdout).toContain('the pool is full');
  }
  const held = await Promise.all(
    nodes.map((node) => node.json<readonly { address: string }[]>('addr', 'ls')),
  );
  expect(
    held
      .flat()
      .map(({ address }) => address)
      .sort(),
  ).toEqual([...given].sort());

  const [first, second] = nodes as [TestNode, TestNode];
  const { stdout } = await second.cli('status');
  await followAdvice(first, stdout, 'pool grow', { CIDR: '10.79.0.0/27' });
  for (const node of nodes)
    await until('ADD succeeds', async () => addressOf(await node.cni('ADD', 'one-too-many')));
});

it('a network whose subnet is full says so, and gets addresses again once it has a second subnet', async () => {
  const [node] = nodes as [TestNode];
  const { runDir } = node.place;
  const add = (containerId: string, ...cidrs: string[]): Promise<CniAnswer> => {
    const subnets = cidrs.map((subnet) => ({ subnet }));
    const ipam = { type: 'hedgerow-ipam', runDir, subnets, waitMs: 60_000 };
    const config = { ...networkConfig(runDir), ipam };
    return callCni({ plugin: hedgerowIpam, verb: 'ADD', containerId, config });
  };
  for (const id of ['one', 'two']) expect((await add(id, '10.79.0.8/30')).ok).toBe(true);
  expect(refusalText(await add('three', '10.79.0.8/30'))).toMatch(
    /^network full: .*add another part of 10.79.0.0\/28 to ipam.subnets$/,
  );
  expect((await node.cli('status')).stdout).not.toContain('the pool is full');
  expect((await add('three', '10.79.0.8/30', '10.79.0.12/30')).ok).toBe(true);
});
