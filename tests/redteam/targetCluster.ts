// Three real agents that are attacked, and the measurements taken on them.

import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { createNodes, formCluster, startReady, untilGuarded } from '../support/processCluster.ts';
import { usageOf } from '../support/processUsage.ts';
import { createHome, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import type { AttackConfig } from './attacks/attack.ts';
import { storedState } from './storedState.ts';

/** What the agents use, the worst of them each time. */
export interface ResourceUsage {
  readonly residentMb: number;
  readonly cpuMs: number;
  readonly logBytes: number;
  /** Open files, and each connection is one. */
  readonly files: number;
}

/** A cluster under attack. */
export interface TargetCluster {
  readonly home: string;
  readonly nodes: readonly TestNode[];
  readonly agents: readonly AgentProcess[];
  readonly order: AttackConfig;
  /** Their usage before any attack. */
  readonly idle: ResourceUsage;
}

const pool = 'default=10.91.0.0/16,block=24';

/** A cluster that has settled. */
export async function createTargetCluster(cleanup: Cleanup): Promise<TargetCluster> {
  const home = createHome(cleanup);
  const nodes = await createNodes(cleanup, ['a', 'b', 'c'], home);
  const { token, started: agents } = await formCluster(nodes, [pool], startReady, 'at once');
  const order = { targets: nodes.map(({ address }) => address), token, from: '127.0.0.66' };
  // A node can be ready before its register has moved to the guardians, which changes every database.
  await untilGuarded(agents);
  await untilAgreed({ agents });
  await untilWritesStop({ nodes, agents });
  return { home, nodes, agents, order, idle: maxUsage({ agents }) };
}

/** All that each node has on its disk. */
export function storedStates({ nodes }: Pick<TargetCluster, 'nodes'>): readonly string[] {
  return nodes.map(({ place }) => storedState(place.stateDir));
}

/** Resolves when nothing is written any more: what others published is stored a little later. */
export async function untilWritesStop(
  cluster: Pick<TargetCluster, 'nodes' | 'agents'>,
): Promise<void> {
  await until('the nodes write nothing any more', async () => {
    const before = storedStates(cluster).join();
    await sleep(500);
    // An agent that got no CPU time has written nothing either, so each must answer first.
    await Promise.all(cluster.agents.map((agent) => agent.status()));
    return storedStates(cluster).join() === before;
  });
}

/** The log lines of the ADDs and DELs that measure latency. The attacker does not cause them. */
const measurementLogLines = /^.*"code":"(allocated|released)".*\n/gm;

/** What the agents use now. */
export function maxUsage({ agents }: Pick<TargetCluster, 'agents'>): ResourceUsage {
  const each = agents.map(({ pid, place }) => ({
    ...usageOf(pid),
    logBytes: Buffer.byteLength(
      readFileSync(place.logFile, 'utf8').replaceAll(measurementLogLines, ''),
    ),
    files: readdirSync(`/proc/${pid}/fd`).length,
  }));
  const maxOf = (field: keyof ResourceUsage): number => Math.max(...each.map((use) => use[field]));
  return {
    residentMb: maxOf('residentMb'),
    cpuMs: maxOf('cpuMs'),
    logBytes: maxOf('logBytes'),
    files: maxOf('files'),
  };
}

/** Resolves to the seconds until no agent uses more than 1.1 times the memory of before; after five minutes at the latest. */
export async function secondsToRecover(cluster: TargetCluster): Promise<number> {
  const sinceMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - sinceMs) / 1000;
  while (maxUsage(cluster).residentMb > 1.1 * cluster.idle.residentMb && elapsedSeconds() < 300) {
    await sleep(500);
  }
  return elapsedSeconds();
}

/** Who owns what, as each agent sees it, as text. */
async function ownershipViews({
  agents,
}: Pick<TargetCluster, 'agents'>): Promise<readonly string[]> {
  const maps = await Promise.all(agents.map((agent) => agent.map()));
  return maps.map(({ pools }) => JSON.stringify(pools.map(({ pieces }) => pieces)));
}

/** Which blocks each agent has open for its containers, as text. */
export async function openBlocksText({ agents }: Pick<TargetCluster, 'agents'>): Promise<string> {
  const all = await Promise.all(agents.map((agent) => agent.status()));
  const holdings = all.map(({ pools }) => pools.flatMap((pool) => pool.holdings));
  const open = holdings.map((each) => each.filter(({ use }) => use === 'committed'));
  return JSON.stringify(open.map((each) => each.map(({ prefix, version }) => [prefix, version])));
}

/** Resolves when all agents are ready and connected, know the same members and have the same map. */
export async function untilAgreed(cluster: Pick<TargetCluster, 'agents'>): Promise<void> {
  const { agents } = cluster;
  await until('the agents agree', async () => {
    await sleep(200);
    const all = await Promise.all(agents.map((agent) => agent.status()));
    const areAllConnected = all.every(({ state, peers }) => {
      const connectedPeers = peers.filter(({ name, connected }) => connected && name !== '');
      return state === 'ready' && connectedPeers.length >= agents.length - 1;
    });
    const memberLists = all.map(({ member, peers }) => {
      const named = peers.filter(({ name }) => name !== '');
      return [member, ...named.map((peer) => peer.member)].sort().join();
    });
    const owned = await ownershipViews(cluster);
    return areAllConnected && new Set(memberLists).size === 1 && new Set(owned).size === 1;
  });
}

/**
 * Milliseconds that each of so many ADDs took, on all nodes in turn. Rejects when one fails. The container is the same each
 * time, which gets its own address back: others would fill the open block one day, and the states would change without any
 * attack.
 */
export async function timeAdds(
  { nodes }: Pick<TargetCluster, 'nodes'>,
  count: number,
): Promise<readonly number[]> {
  const durationsMs: number[] = [];
  for (let n = 0; n < count; n += 1) {
    const node = nodes[n % nodes.length] as TestNode;
    const added = await node.cni('ADD', 'measured');
    if (!added.ok) throw new Error(`ADD failed: ${JSON.stringify(added.answer)}`);
    durationsMs.push(added.ms);
    await node.cni('DEL', 'measured');
  }
  return durationsMs;
}
