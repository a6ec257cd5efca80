// A burst on one node, in a small pool that is spread over the cluster. Run with
//   npm run bench -- --only small [--whereabouts PATH] [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { AgentProcess } from '../tests/support/agentProcess.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { type Programs, thisBuild } from '../tests/support/testNode.ts';
import { startApiServer } from './cni/apiServer.ts';
import { type Caller, createCaller } from './cni/caller.ts';
import { measureBursts } from './cni/calls.ts';
import { startFounder } from './cni/cluster.ts';
import {
  type Bursts,
  formatCount,
  formatFigure,
  percentile,
  thisBuildLabel,
} from './cni/results.ts';
import { whereabouts } from './cni/whereabouts.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { buildOfVersion } from './releases.ts';
import { table } from './tables.ts';

const [nodes, size] = [12, 50];
const extent = { bursts: [size], rounds: 3, repeatLimitMs: 60_000, burstLimitMs: 40_000 };
const prefixOf = (round: number): string => `10.244.${round}.0/26`;
const { values: options } = parseArgs({
  options: { whereabouts: { type: 'string' }, write: { type: 'boolean', default: false } },
});
const cleanup = createCleanup();
const baseline = '0.2.0';
/** The last writes and records of a burst have spread after this time. */
const settleMs = 1_500;
/** After a cluster has formed, its agents collect their garbage within this time. That is no cost of a burst. */
const quietMs = 45_000;
/** For each round, how many nodes owned a part of the pool before it. */
const ownerCounts: number[] = [];

/** Bursts, with the CPU time of all agents for each address that changed its owner. */
type BurstsWithCpu = Bursts & { readonly cpuMsPerMove?: number };

/** How many addresses of the pool the agent owns. */
async function countOwned(agent: AgentProcess, pool: string): Promise<number> {
  const { holdings = [] } = (await agent.status()).pools.find(({ name }) => name === pool) ?? {};
  return holdings.reduce((sum, { prefix }) => sum + 2 ** (32 - Number(prefix.split('/')[1])), 0);
}

/** One build's cluster, and what its rounds have measured so far. */
interface BuildCluster {
  readonly allocator: string;
  readonly agents: readonly AgentProcess[];
  readonly plugin: string;
  readonly bursts: Bursts[];
  usedMs: number;
  moved: number;
}

async function formBuildCluster(
  caller: Caller,
  allocator: string,
  programs: Programs,
): Promise<BuildCluster> {
  logProgress(`${allocator}: forming a cluster of ${nodes}`);
  const pools = Array.from({ length: extent.rounds }, (_, at) => `p${at}=${prefixOf(at)},block=32`);
  const { founder, grow } = await startFounder(cleanup, caller, programs, ...pools);
  const agents = [founder, ...(await grow(nodes))];
  const plugin = caller.install(programs.hedgerowIpam);
  return { allocator, agents, plugin, bursts: [], usedMs: 0, moved: 0 };
}

async function measureRound(caller: Caller, subject: BuildCluster, round: number): Promise<void> {
  const { allocator, agents, plugin, bursts } = subject;
  const agent = agents.at(round - extent.rounds) as AgentProcess;
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  const pool = `p${round}`;
  const owned = await Promise.all(agents.map((each) => countOwned(each, pool)));
  ownerCounts.push(owned.filter((addresses) => addresses > 0).length);
  const ipam = { type: 'hedgerow-ipam', runDir: agent.place.runDir, pools: [pool] };
  const network = async () => caller.program(plugin, ipam);
  const [ownedBefore, beforeMs] = [await countOwned(agent, pool), cpuMs()];
  bursts.push(...(await measureBursts(caller, allocator, network, { ...extent, rounds: 1 })));
  await sleep(settleMs);
  subject.usedMs += cpuMs() - beforeMs;
  subject.moved += (await countOwned(agent, pool)) - ownedBefore;
}

function summaryOf({ allocator, bursts, usedMs, moved }: BuildCluster): BurstsWithCpu {
  const sumOf = (key: 'failed' | 'unfinished' | 'duplicates'): number =>
    bursts.reduce((sum, each) => sum + each[key], 0);
  return {
    allocator,
    size,
    rounds: bursts.flatMap(({ rounds }) => rounds),
    failed: sumOf('failed'),
    unfinished: sumOf('unfinished'),
    duplicates: sumOf('duplicates'),
    cpuMsPerMove: usedMs / moved,
  };
}

async function measureWhereabouts(caller: Caller, path: string): Promise<readonly Bursts[]> {
  const api = await startApiServer(cleanup, caller.directory());
  const { name, network } = await whereabouts(caller, api, path, prefixOf(0));
  const bursts = await measureBursts(caller, name, () => network(0), extent);
  await api.kill();
  return bursts;
}

try {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const machineDescription = `${describeMachine(base)}; ${describeDateAndLoad()}`;
  const caller = await createCaller(cleanup, base);
  const peer = options.whereabouts ? await measureWhereabouts(caller, options.whereabouts) : [];
  const released = await buildOfVersion(baseline);
  const current = await formBuildCluster(caller, thisBuildLabel, thisBuild);
  const old = await formBuildCluster(caller, `${thisBuildLabel} ${baseline}`, released);
  await sleep(quietMs);
  for (let round = 0; round < extent.rounds; round += 1)
    for (const subject of [current, old]) await measureRound(caller, subject, round);
  const currentSummary = summaryOf(current);
  const all: readonly BurstsWithCpu[] = [currentSummary, summaryOf(old), ...peer];
  const rows = all.map(({ allocator, rounds, failed, unfinished, duplicates, cpuMsPerMove }) => [
    allocator,
    ...[rounds.length, failed, unfinished, duplicates].map(formatCount),
    ...[50, 100].map((percent) => formatFigure(percentile(rounds.flat(), percent))),
    formatFigure(percentile(currentSummary.rounds.flat(), 50) / percentile(rounds.flat(), 50)),
    ...(cpuMsPerMove && currentSummary.cpuMsPerMove
      ? [formatFigure(cpuMsPerMove), formatFigure(currentSummary.cpuMsPerMove / cpuMsPerMove)]
      : ['not measured', 'not measured']),
  ]);
  const costs = ['CPU per moved address', `${thisBuildLabel}'s CPU ÷ this`];
  const counts = ['rounds', 'failed', 'unfinished', 'duplicates'];
  const section = createSection('A burst in a small pool');
  section.print(`${size} ADDs start at once on one of ${nodes} nodes (\`npm run bench -- --only small --whereabouts PATH\`). Each round has an unused /26 of single-address blocks,
spread over at least ${Math.min(...ownerCounts)} owners, so the node must collect addresses from the others.
The clusters of both builds run side by side and take turns, from ${quietMs / 1000} s after they have formed.
The agents share this machine, so the free CPU time sets the floor. The CPU is that of all agents, from the first ADD until ${settleMs / 1000} s after the last.
Three rounds are few: the ratio of CPU differs by up to 0.15 between runs.
Times are milliseconds; the timing and the set-up are those of the [other bursts](#bursts).

Machine: ${machineDescription}.

${table(['<allocator', ...counts, 'p50', 'slowest', `${thisBuildLabel}'s p50 ÷ this`, ...costs], rows)}`);
  if (options.write) section.write();
} finally {
  await cleanup.run();
}
