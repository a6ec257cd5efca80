// How the cost of a /16 of single-address blocks grows with the addresses that one node has allocated. Run with
//   npm run bench -- --only singles [--idle 60] [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { type Caller, createCaller, mustSucceed, subnet } from './cni/caller.ts';
import { startFounder } from './cni/cluster.ts';
import { formatCount, formatFigure } from './cni/results.ts';
import { idleCostOfAgents, settle } from './idle.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: { idle: { type: 'string', default: '60' }, write: { type: 'boolean' } },
});
const [baseCount, burstSize, idleSeconds] = [100, 20, Number(values.idle)];
const cleanup = createCleanup();

/** The allocating agent of a cluster, and what its allocations cost. */
interface FilledAgent {
  readonly pid: number;
  readonly addMs: number;
  readonly busyMs: number;
}

/** Starts a cluster, and allocates so many addresses on its founder. */
async function fill(caller: Caller, addresses: number): Promise<FilledAgent> {
  logProgress(`allocating ${addresses}`);
  const pool = `default=${subnet},block=32`;
  const { founder, grow } = await startFounder(cleanup, caller, thisBuild, pool);
  const agents = [founder, ...(await grow(3))];
  const ipam = { type: 'hedgerow-ipam', runDir: founder.place.runDir };
  const programs = [caller.program(caller.install(thisBuild.hedgerowIpam), ipam)];
  const job = { kind: 'burst', verb: 'ADD', count: burstSize, limitMs: 30_000, programs } as const;
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  const beforeMs = cpuMs();
  let addMs = 0;
  for (let allocated = 0; allocated < addresses; allocated += burstSize) {
    const calls = mustSucceed('a burst', await caller.run({ ...job, prefix: `c${allocated}-` }));
    addMs += Math.max(...calls.map(({ ms }) => ms));
  }
  // The agent opens its spare blocks again.
  await sleep(2000);
  return { pid: founder.pid, addMs, busyMs: cpuMs() - beforeMs };
}

async function figuresOf({ pid, addMs, busyMs }: FilledAgent): Promise<readonly number[]> {
  await settle(idleSeconds);
  const { cpuMsPerMinute, residentMb } = await idleCostOfAgents([pid], idleSeconds);
  return [addMs / 1000, busyMs / 1000, cpuMsPerMinute, residentMb];
}

try {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const machineDescription = `${describeMachine(base)}; ${describeDateAndLoad()}`;
  const caller = await createCaller(cleanup, base);
  const [small, large] = [await fill(caller, baseCount), await fill(caller, 10 * baseCount)];
  logProgress('measuring idle agents');
  const [smallFigures, largeFigures] = await Promise.all([figuresOf(small), figuresOf(large)]);
  const rows = [
    [formatCount(baseCount), ...smallFigures.map(formatFigure)],
    [formatCount(10 * baseCount), ...largeFigures.map(formatFigure)],
    [
      'ratio',
      ...largeFigures.map((value, at) => formatFigure(value / (smallFigures[at] ?? Number.NaN))),
    ],
  ];
  const section = createSection('A large pool of single-address blocks');
  section.print(`One of three agents serves ADDs from a /16 with \`block=32\`, ${burstSize} at a time (\`npm run bench -- --only singles\`). The CPU for the ADDs covers all three
agents, and the idle figures are those of the allocating one. A ratio of 10 is linear growth.

Machine: ${machineDescription}.

${table(['addresses', 'all ADDs, s', 'CPU for them, s', 'idle CPU, ms per minute', 'resident MB'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
