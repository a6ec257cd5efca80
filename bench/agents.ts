// Forms clusters of real agents on loopback, and measures their start.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess } from '../tests/support/agentProcess.ts';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { createNode, type TestNode } from '../tests/support/testNode.ts';
import { logProgress, median } from './page.ts';

/** How many nodes join at a time. More would only wait for the CPUs. */
export const joinConcurrency = 4;

/** An agent, and what it took from the start of its process until it gave addresses. */
export interface StartedAgent {
  readonly node: TestNode;
  readonly agent: AgentProcess;
  readonly afterMs: number;
  readonly messages: number;
  readonly cpuMs: number;
}

/** Starts one, and reads in its log when it is ready: to ask it again and again would be a part of what is measured. */
export async function startAndMeasure(node: TestNode): Promise<StartedAgent> {
  const log = (): string => readFileSync(node.place.logFile, { encoding: 'utf8', flag: 'a+' });
  const logOffset = log().length;
  const agent = node.start();
  const beganMs = performance.now();
  for (let waitedMs = 0; waitedMs < 300_000; waitedMs = performance.now() - beganMs) {
    await sleep(Math.max(20, waitedMs / 50));
    const [line] = /^.*"ready to allocate addresses"}$/m.exec(log().slice(logOffset)) ?? [];
    if (line === undefined) continue;
    const { afterMs, messages } = JSON.parse(line);
    return { node, agent, afterMs, messages: messages.sent, cpuMs: usageOf(agent.pid).cpuMs };
  }
  throw new Error(`${node.place.name} gives no addresses:\n${log().slice(-3000)}`);
}

/** Forms a cluster of `count` agents. The first is the founder. */
export async function formTimedCluster(
  cleanup: Cleanup,
  home: string,
  count: number,
): Promise<readonly StartedAgent[]> {
  const first = await createNode(cleanup, home, 'n0');
  const token = await first.init('default=10.0.0.0/8');
  const all = [await startAndMeasure(first)];
  let next = 1;
  const joinNodes = async (): Promise<void> => {
    while (next < count) {
      const node = await createNode(cleanup, home, `n${next++}`);
      await node.join(token);
      all.push(await startAndMeasure(node));
      logProgress(`${all.length} of ${count}`);
    }
  };
  await Promise.all(Array.from({ length: joinConcurrency }, joinNodes));
  return all;
}

/** As in "12 / 49". */
export function formatMedianAndMax(all: readonly number[]): string {
  return `${median(all).toFixed(0)} / ${Math.max(...all).toFixed(0)}`;
}

/** The median of these milliseconds, in seconds. */
export function medianSeconds(all: readonly number[]): string {
  return (median(all) / 1000).toFixed(1);
}
