// Many ADDs at once, against a real agent that gets no CPU time until all of them wait.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createHome, createNode, hedgerowIpam, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
let node: TestNode;
let agent: AgentProcess;

beforeAll(async () => {
  node = await createNode(cleanup, createHome(cleanup), 'a');
  await node.init('default=10.0.0.0/16,block=28', 'other=10.1.0.0/16,block=28');
  agent = node.start();
  await agent.untilReady();
}, 120_000);
afterAll(() => cleanup.run());

const namesIn = (path: string): readonly string[] =>
  readdirSync(join(node.place.runDir, bootId, path));
const allocator = () => must(openAllocator({ network: 'lib', runDir: node.place.runDir }));
/** The plugin's fallback on Node polls, and leaves no ticket. */
const isStatic = (): boolean => readFileSync(hedgerowIpam).subarray(1, 4).toString() === 'ELF';

it('no ADD of a burst fails, and the agent opens only a few more blocks than they need', async () => {
  const size = isStatic() ? 150 : 5;
  const ids = Array.from({ length: size }, (_, at) => `c${at}`);
  process.kill(agent.pid, 'SIGSTOP');
  const plugins = ids.map((id) => node.cni('ADD', id, { waitMs: 120_000 }));
  const programs = Array.from({ length: 150 }, (_, at) =>
    allocator().allocate({ attachment: `p${at}`, pools: ['default'], waitMs: 120_000 }),
  );
  const open = namesIn('pools/default/blocks').length * 16;
  const ticketed = 150 + (isStatic() ? size : 0) - open;
  await until('the ADDs wait', () => namesIn('waiting').length >= ticketed);
  process.kill(agent.pid, 'SIGCONT');
  const addresses = [
    ...(await Promise.all(plugins)).map(addressOf),
    ...(await Promise.all(programs)).map((given) => must(given)[0]?.address),
  ];
  expect(new Set(addresses).size).toBe(150 + size);
  expect(namesIn('waiting')).toEqual([]);
  // After a burst the low watermark rises to `highFree`, which takes some blocks more.
  expect(namesIn('pools/default/blocks').length).toBeLessThan((150 + size) / 16 + 20);
});

it('a failed ADD reports a paused agent as hung, and a killed one as not running', async () => {
  process.kill(agent.pid, 'SIGSTOP');
  const path = join(node.place.runDir, 'agent.json');
  const file = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...file, uptimeSeconds: file.uptimeSeconds - 20 }));
  const wish = { pools: ['other'], waitMs: 0 };
  for (let at = 0; (await allocator().allocate({ ...wish, attachment: `f${at}` })).ok; at += 1);
  const reasons = async (): Promise<readonly string[]> => [
    JSON.stringify(await allocator().allocate({ ...wish, attachment: 'last' })),
    ...(isStatic() ? [(await node.cni('ADD', 'last', { pool: 'other', waitMs: 0 })).stderr] : []),
  ];
  for (const reason of await reasons()) expect(reason).toContain('the agent is overloaded or hung');
  await agent.kill();
  for (const reason of await reasons()) expect(reason).toContain('the agent is not running');
});
