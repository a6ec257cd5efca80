// Clusters of agent processes, on loopback or on hosts that the test has made.

import type { AgentProcess } from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import { createHome, createNode, type TestNode } from './testNode.ts';
import { until } from './until.ts';

/** A node, or whatever a test keeps one in. */
type Host = TestNode | { readonly node: TestNode };

/** One value for each item of a list. A tuple keeps its length. */
export type MappedTuple<List extends readonly unknown[], Value> = {
  readonly [At in keyof List]: Value;
};

interface FormedCluster<Hosts extends readonly unknown[], Started> {
  /** The join token that `init` printed. */
  readonly token: string;
  /** What `start` resolved to. */
  readonly started: MappedTuple<Hosts, Started>;
}

const nodeOf = (host: Host): TestNode => ('node' in host ? host.node : host);

/**
 * Founds a cluster on the first host with `args` for `init`, and adds the others. `start` resolves when the host's
 * agent is ready. With `at once`, the others all join before any of them starts, so they compete for space.
 */
export async function formCluster<const Hosts extends readonly Host[], Started>(
  hosts: Hosts,
  args: readonly string[],
  start: (host: Hosts[number]) => Promise<Started>,
  order: 'one by one' | 'at once' = 'one by one',
): Promise<FormedCluster<Hosts, Started>> {
  const [first, ...others] = hosts;
  if (first === undefined) throw new Error('a cluster needs a host');
  const token = await nodeOf(first).init(...args);
  const started = [await start(first)];
  for (const group of order === 'at once' ? [others] : others.map((host) => [host])) {
    for (const host of group) await nodeOf(host).join(token);
    started.push(...(await Promise.all(group.map((host) => start(host)))));
  }
  return { token, started: started as MappedTuple<Hosts, Started> };
}

/** Starts the host's agent with these options, and waits until it is ready. */
export async function startReady(host: Host, ...args: readonly string[]): Promise<AgentProcess> {
  const agent = nodeOf(host).start(...args);
  await agent.untilReady();
  return agent;
}

/** Nodes on loopback that are not members yet. */
export function createNodes<const Names extends readonly string[]>(
  cleanup: Cleanup,
  names: Names,
  home: string = createHome(cleanup),
): Promise<MappedTuple<Names, TestNode>> {
  const nodes = Promise.all(names.map((name) => createNode(cleanup, home, name)));
  return nodes as Promise<MappedTuple<Names, TestNode>>;
}

/** The names n0, n1 and so on. */
export function numberedNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => `n${at}`);
}

/** Waits until each agent is ready and reaches at least three guardians. An agent can be ready before it has any. */
export async function untilGuarded(agents: Iterable<AgentProcess>): Promise<void> {
  const all = [...agents];
  await until('all are ready, and reach three guardians', async () => {
    const statuses = await Promise.all(all.map((agent) => agent.status()));
    return statuses.every(({ state, guardians }) => state === 'ready' && guardians.reachable >= 3);
  });
}
