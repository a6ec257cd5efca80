// A slice of a LAN on real agents: it is used up from random nodes, one more container is refused, and half of them move.
import { expect } from 'vitest';
import type { AgentStatus } from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import { addressOf, type CniAnswer, callCni } from './cni.ts';
import { createNodes, formCluster, numberedNames, startReady } from './processCluster.ts';
import { hedgerowIpam, networkConfig, type TestNode } from './testNode.ts';
import { until } from './until.ts';

/** A container that has an address. */
interface RunningContainer {
  readonly node: TestNode;
  readonly id: string;
  readonly address: string;
}

/** Ready agents that share the addresses from 192.0.2.200 on. */
export async function startSlice(
  cleanup: Cleanup,
  agents: number,
  addresses: number,
): Promise<readonly TestNode[]> {
  const nodes = await createNodes(cleanup, numberedNames(agents));
  const range = `192.0.2.200-192.0.2.${199 + addresses}`;
  await formCluster(nodes, [`default=192.0.2.0/24,block=32,range=${range},rest=3s`], startReady);
  return nodes;
}

/** Plays the whole story. Resolves to the duration of each successful ADD, in milliseconds. */
export async function exhaustSlice(
  nodes: readonly TestNode[],
  addresses: number,
): Promise<readonly number[]> {
  const durations: number[] = [];
  let seed = 1;
  const pick = (candidates: readonly TestNode[]): TestNode => {
    seed = (seed * 48_271) % 2_147_483_647;
    return candidates[seed % candidates.length] as TestNode;
  };
  async function start(node: TestNode, id: string): Promise<RunningContainer> {
    const startMs = performance.now();
    const answer = await node.cni('ADD', id);
    durations.push(performance.now() - startMs);
    expect(answer.ok, JSON.stringify(answer)).toBe(true);
    return { node, id, address: addressOf(answer) };
  }
  const running: RunningContainer[] = [];
  while (running.length < addresses) {
    const ids = Array.from(
      { length: Math.min(3, addresses - running.length) },
      (_, at) => `c${running.length + at}`,
    );
    running.push(...(await Promise.all(ids.map((id) => start(pick(nodes), id)))));
  }
  const all = Array.from({ length: addresses }, (_, at) => `192.0.2.${200 + at}`);
  expect(running.map(({ address }) => address).sort()).toEqual(all);
  await expectFull(pick(nodes));

  const ended = running.splice(0, Math.floor(addresses / 2));
  for (const { node, id } of ended) expect((await node.cni('DEL', id)).ok).toBe(true);
  for (const { node, id } of ended)
    running.push(await start(pick(nodes.filter((each) => each !== node)), `${id}-moved`));
  expect(running.map(({ address }) => address).sort()).toEqual(all);
  await expectFull(pick(nodes));
  return durations;
}

/** The wait is long so that the answer on a busy machine is the same. */
async function expectFull(node: TestNode): Promise<void> {
  const { answer } = await node.cni('ADD', 'one-too-many', { waitMs: 60_000 });
  expect(answer).toMatchObject({
    code: 11,
    msg: expect.stringMatching(/^pool full/),
    details: expect.stringContaining('every address is allocated'),
  });
}

/** CNI STATUS on a node. */
export function cniStatus({ place }: TestNode): Promise<CniAnswer> {
  const config = { ...networkConfig(place.runDir), cniVersion: '1.1.0' };
  return callCni({ plugin: hedgerowIpam, verb: 'STATUS', containerId: '', config });
}

/** Resolves once the node is ready, has no alarm and waits for nothing. */
export async function untilHealthy(node: TestNode): Promise<void> {
  await until(`${node.place.name} is ready and waits for nothing`, async () => {
    const { state, waiting, alarms } = await node.ask<AgentStatus>('/v1/status');
    return state === 'ready' && waiting.length + alarms.length === 0;
  });
}
