// Where the CPU of a register write and of a grant goes. Run with
//   npm run bench -- --only account [--write]
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess } from '../tests/support/agentProcess.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { createCaller, mustSucceed } from './cni/caller.ts';
import { startFounder } from './cni/cluster.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { table } from './tables.ts';

/** One agent's calls and their CPU time, by row. */
type Totals = Readonly<Record<string, { readonly count: number; readonly ms: number }>>;

const [nodes, singleCallCount, burstSize] = [12, 25, 50];
const pools = ['large=10.0.0.0/16', 'small=10.1.0.0/26', 'burst=10.2.0.0/26'];
/** The last writes and records of an ADD have spread after this time. */
const settleMs = 1_500;
const [remainderRow, totalRow] = ['the rest: libp2p, garbage collection, timers', 'all CPU'];
/** The protocol prescribes the calls of these rows. Their sum is a floor for tuning the code around them. */
const protocolRows = ['signatures', 'verifications', 'database commits', 'socket writes'];
const floorRow = 'the floor, and its share of all CPU';
const cleanup = createCleanup();

/** Returns what the agent has done since the previous call. */
async function readTotals({ pid }: AgentProcess): Promise<Totals> {
  const path = `${process.env['ACCOUNT_PROBE']}/${pid}`;
  rmSync(path, { force: true });
  process.kill(pid, 'SIGUSR2');
  await until('the probe has answered', async () => existsSync(path));
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** Runs `work`, and returns a column's cells by row. `unit` is the divisor, or the row whose count is the divisor. */
async function measureCosts(
  agents: readonly AgentProcess[],
  unit: string | number,
  work: () => Promise<unknown>,
): Promise<ReadonlyMap<string, string>> {
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  await Promise.all(agents.map(readTotals));
  const beforeMs = cpuMs();
  await work();
  await sleep(settleMs);
  const allMs = cpuMs() - beforeMs;
  const all = await Promise.all(agents.map(readTotals));
  const sumOf = (row: string, key: 'count' | 'ms'): number =>
    all.reduce((sum, each) => sum + (each[row]?.[key] ?? 0), 0);
  const divisor = typeof unit === 'number' ? unit : sumOf(unit, 'count');
  const formatPerUnit = (value: number): string => (value / divisor).toFixed(1);
  const rows = [...new Set(all.flatMap(Object.keys))].sort();
  const remainderMs = rows.reduce((left, row) => left - sumOf(row, 'ms'), allMs);
  const floorMs = protocolRows.reduce((sum, row) => sum + sumOf(row, 'ms'), 0);
  const cellOf = (row: string): string =>
    `${formatPerUnit(sumOf(row, 'count'))} / ${formatPerUnit(sumOf(row, 'ms'))}`;
  return new Map(rows.map((row) => [row, cellOf(row)]))
    .set(remainderRow, formatPerUnit(remainderMs))
    .set(totalRow, formatPerUnit(allMs))
    .set(floorRow, `${formatPerUnit(floorMs)} (${Math.round((100 * floorMs) / allMs)} %)`);
}

try {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const machineDescription = `${describeMachine(base)}; ${describeDateAndLoad()}`;
  const caller = await createCaller(cleanup, base);
  process.env['ACCOUNT_PROBE'] = base;
  process.env['NODE_OPTIONS'] = `--require "${import.meta.dirname}/account/probe.cjs"`;
  logProgress(`forming a cluster of ${nodes}`);
  const specs = pools.map((pool) => `${pool},block=32`);
  const { founder, grow } = await startFounder(cleanup, caller, thisBuild, ...specs);
  const agents = [founder, ...(await grow(nodes))];
  const plugin = caller.install(thisBuild.hedgerowIpam);
  const add = async (pool: string, count: number, prefix: string): Promise<void> => {
    const ipam = { type: 'hedgerow-ipam', runDir: agents.at(-1)?.place.runDir, pools: [pool] };
    const job = { kind: 'burst', verb: 'ADD', prefix, count, limitMs: 40_000 } as const;
    mustSucceed(pool, await caller.run({ ...job, programs: [caller.program(plugin, ipam)] }));
  };
  const idle = await measureCosts(agents, 5, () => sleep(5_000 - settleMs));
  const writes = await measureCosts(agents, 'register writes proposed', async () => {
    for (let at = 0; at < singleCallCount; at += 1)
      await founder.ask('/v1/durable', { name: `name${at}`, pools: ['large'] });
  });
  const grants = await measureCosts(agents, 'grants sent', async () => {
    for (let at = 0; at < singleCallCount; at += 1) await add('small', 1, `s${at}-`);
  });
  const moves = await measureCosts(agents, burstSize, () => add('burst', burstSize, 'b'));
  await Promise.all(agents.map((agent) => agent.kill()));
  const columns = [writes, grants, moves, idle];
  const rows = [...grants.keys()].map((row) => [
    row,
    ...columns.map((each) => each.get(row) ?? '0'),
  ]);
  const section = createSection('The cost of one write and one grant');
  section.print(`\`npm run bench -- --only account\` counts calls in ${nodes} agents, and sums them. Each cell has calls / CPU milliseconds. A row excludes the time of other rows
that it calls. The writes come from ${singleCallCount} durable allocations, and include the announcements of those.
The grants come from ${singleCallCount} ADDs in a row in a /26 of single-address blocks, and
include the writes that grant, accept, open and acknowledge a block. The burst is ${burstSize} ADDs at once in such a pool.
The figures include the probe's own cost, and the idle work until ${settleMs / 1000} s after the last call. The agents run with default timers.

The floor is the sum of signatures, verifications, database commits and socket writes, gossip included. Lowering it takes fewer writes or messages.
An agent reads /proc before it grants or opens a block, to find addresses that containers still use, so that row grows with the machine's processes.
It polls the run directory once a second, because plugins allocate there without the agent.

Machine: ${machineDescription}.

${table(['<work', 'one write', 'one grant', 'one ADD of a burst', 'one second without ADDs'], rows)}`);
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
