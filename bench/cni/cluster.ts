// The measurements that need real agents: the wait for a new block, bursts on fresh nodes, and a killed agent.

import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess } from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { createHome, createNode, hedgerowIpam } from '../../tests/support/testNode.ts';
import { until } from '../../tests/support/until.ts';
import { logProgress } from '../section.ts';
import type { Program } from '../spawner/plan.ts';
import { type Caller, mustSucceed, subnet } from './caller.ts';
import { measureBursts } from './calls.ts';
import { measureOutage } from './outage.ts';
import { type Results, type RunSize, thisBuildLabel } from './results.ts';

/** After the last join, the agents still exchange space and compare their sets. */
const settleMs = 3000;

/** The founder, one node for each burst, and the node whose agent is killed. */
export function clusterSize({ bursts, rounds }: RunSize): number {
  return bursts.length * rounds + 2;
}

/** Forms a cluster with default settings, adds its figures to `results`, and stops it. */
export async function measureCluster(
  cleanup: Cleanup,
  caller: Caller,
  results: Results,
): Promise<void> {
  const { extent } = results;
  const plugin = caller.install(hedgerowIpam);
  const networkOf = ({ place }: AgentProcess, extraIpam: object = {}): Program =>
    caller.program(plugin, { type: 'hedgerow-ipam', runDir: place.runDir, ...extraIpam });
  const { founder, grow } = await startFounder(cleanup, caller, `default=${subnet}`);
  const measureNewBlocks = async (nodes: number): Promise<void> => {
    logProgress(`new blocks in a cluster of ${nodes}`);
    const ms = await timeNewBlocks(caller, founder, networkOf, `of${nodes}`, extent.newBlocks);
    results.newBlocks.push({ nodes, ms });
  };
  await measureNewBlocks(1);
  const freshAgents = await grow(clusterSize(extent));
  const all = [founder, ...freshAgents];
  await measureNewBlocks(all.length);
  const next = (): AgentProcess => freshAgents.pop() ?? fail('no fresh node is left');
  results.bursts.push(
    ...(await measureBursts(caller, thisBuildLabel, async () => networkOf(next()), extent)),
  );
  logProgress(`the agent is killed`);
  const victim = next();
  const outage = await measureOutage(caller, networkOf(victim), victim.kill, extent.outageLimitMs);
  results.outages.unshift(`With the agent killed, ${outage}.`);
  await Promise.all(all.map((agent) => agent.kill()));
}

/** A cluster of one agent. */
interface FoundedCluster {
  readonly founder: AgentProcess;
  /** Adds agents up to this size, and returns them once the cluster has settled. Call it once. */
  grow(size: number): Promise<AgentProcess[]>;
}

/** Starts a founder with default settings. */
export async function startFounder(
  cleanup: Cleanup,
  caller: Caller,
  ...pools: readonly string[]
): Promise<FoundedCluster> {
  const home = caller.directory();
  const prepareNode = async (name: string) => {
    const node = await createNode(cleanup, home, name);
    // The run directory is in memory, as /run is. The database belongs on a disk.
    mkdirSync(dirname(node.place.stateDir));
    symlinkSync(createHome(cleanup), node.place.stateDir);
    return node;
  };
  const first = await prepareNode('n0');
  const token = await first.init(...pools);
  const founder = first.start();
  await founder.untilReady();
  return {
    founder,
    async grow(size) {
      const joined: AgentProcess[] = [];
      for (let at = 1; at < size; at += 1) {
        const node = await prepareNode(`n${at}`);
        await node.join(token);
        joined.push(node.start());
      }
      for (const agent of [founder, ...joined]) await untilGuarded(agent, size);
      await sleep(settleMs);
      return joined;
    },
  };
}

async function untilGuarded(agent: AgentProcess, nodes: number): Promise<void> {
  await agent.untilReady(120_000);
  await until(`${agent.place.name} has its guardians`, async () => {
    const { guardians } = await agent.status();
    return nodes < 3 || guardians.members.length >= Math.min(3, nodes - 1);
  });
}

/** An agent opens blocks ahead of demand. So that an ADD has to wait for one, its network excludes all that are open. */
async function timeNewBlocks(
  caller: Caller,
  agent: AgentProcess,
  networkOf: (agent: AgentProcess, extraIpam: object) => Program,
  prefix: string,
  samples: number,
): Promise<readonly number[]> {
  const times: number[] = [];
  for (let at = 0; at < samples; at += 1) {
    const holdings = (await agent.status()).pools.flatMap((pool) => pool.holdings);
    const exclude = holdings.filter(({ use }) => use === 'committed').map((each) => each.prefix);
    await sleep(50);
    const programs = [networkOf(agent, { exclude })];
    const job = { kind: 'sequence', verbs: ['ADD'], count: 1, limitMs: 1000 } as const;
    const calls = await caller.run({ ...job, programs, prefix: `${prefix}-${at}-` });
    times.push(...mustSucceed('a new block', calls).map(({ ms }) => ms));
  }
  return times;
}

function fail(message: string): never {
  throw new Error(message);
}
