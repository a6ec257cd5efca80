// A burst on one node, in a small pool that is spread over the cluster. Run with
//   npm run bench -- --only small [--whereabouts PATH] [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { startApiServer } from './cni/apiServer.ts';
import { type Caller, createCaller } from './cni/caller.ts';
import { measureBursts } from './cni/calls.ts';
import { foundCluster } from './cni/cluster.ts';
import { type Bursts, count, figure, ours, percentile } from './cni/results.ts';
import { whereabouts } from './cni/whereabouts.ts';
import { circumstances, createSection, machine, progress } from './page.ts';
import type { Program } from './spawner/plan.ts';
import { table } from './tables.ts';

const [nodes, size] = [12, 50];
const extent = { bursts: [size], rounds: 3, repeatLimitMs: 20_000, burstLimitMs: 40_000 };
const prefixOf = (round: number): string => `10.244.${round}.0/26`;
const { values: options } = parseArgs({
  options: { whereabouts: { type: 'string' }, write: { type: 'boolean', default: false } },
});
const cleanup = createCleanup();
/** For each round, how many nodes owned a part of the pool before it. */
const owners: number[] = [];
let cpuMsPerRound = 0;

async function measureHedgerow(caller: Caller): Promise<readonly Bursts[]> {
  progress(`forming a cluster of ${nodes}`);
  const pools = Array.from({ length: extent.rounds }, (_, at) => `p${at}=${prefixOf(at)},block=32`);
  const { founder, grow } = await foundCluster(cleanup, caller, thisBuild, ...pools);
  const agents = [founder, ...(await grow(nodes))];
  const plugin = caller.install(thisBuild.hedgerowIpam);
  const next = async (): Promise<Program> => {
    const pool = `p${owners.length}`;
    // The records of the previous round are still spreading.
    await sleep(2000);
    const all = (await Promise.all(agents.map((agent) => agent.status()))).flatMap(
      (each) => each.pools,
    );
    owners.push(all.filter(({ name, holdings }) => name === pool && holdings.length > 0).length);
    const runDir = agents.at(-owners.length)?.place.runDir;
    return caller.program(plugin, { type: 'hedgerow-ipam', runDir, pools: [pool] });
  };
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  const beforeMs = cpuMs();
  const bursts = await measureBursts(caller, ours, next, extent);
  cpuMsPerRound = (cpuMs() - beforeMs) / owners.length;
  await Promise.all(agents.map((agent) => agent.kill()));
  return bursts;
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
  const where = `${machine(base)}; ${circumstances()}`;
  const caller = await createCaller(cleanup, base);
  const peer = options.whereabouts ? await measureWhereabouts(caller, options.whereabouts) : [];
  const all = [...(await measureHedgerow(caller)), ...peer];
  const ownMs = percentile(all[0]?.rounds.flat() ?? [], 100);
  const rows = all.map(({ allocator, rounds, failed, unfinished, duplicates }) => [
    allocator,
    ...[rounds.length, failed, unfinished, duplicates].map(count),
    ...[50, 100].map((percent) => figure(percentile(rounds.flat(), percent))),
    figure(percentile(rounds.flat(), 100) / ownMs),
  ]);
  const counts = ['rounds', 'failed', 'unfinished', 'duplicates'];
  const section = createSection('A burst in a small pool');
  section.print(`${size} ADDs start at once on one of ${nodes} nodes (\`npm run bench -- --only small --whereabouts PATH\`). Each round has an unused /26 of single-address blocks,
spread over at least ${Math.min(...owners)} owners, so the node must collect addresses from the others.
The agents share this machine, and together use ${figure(cpuMsPerRound / 1000)} s of CPU per round, so the free CPU time sets the floor.
Times are milliseconds; the timing and the set-up are those of the [other bursts](#bursts).

Machine: ${where}.

${table(['<allocator', ...counts, 'p50', 'slowest', `slowest ÷ ${ours}'s`], rows)}`);
  if (options.write) section.write();
} finally {
  await cleanup.run();
}
