// Real agents in clusters of two sizes: their idle cost, and the join of one more.
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { hedgerow } from '../tests/support/testNode.ts';
import { idleFigures, settle } from './idle.ts';
import { addressesPerMember, Fleet } from './scale/fleet.ts';
import type { Member } from './scale/member.ts';
import { logProgress, median, runSection } from './section.ts';
import { tableOfColumns } from './tables.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '10,100' },
    idle: { type: 'string', default: '60' },
  },
});
const idleSeconds = Number(values.idle);
const timedJoins = 3;
/** The other agents have stored a joining node's entries after this time. */
const spreadMs = 5000;

/** The user and system time of `hedgerow status`, in milliseconds. */
function statusCpuMs({ node: { place } }: Member): number {
  const script = 'TIMEFORMAT="%3U %3S"; { time "$@" >/dev/null 2>&1; } 2>&1; true';
  const command = [hedgerow, 'status', '--state', place.stateDir, '--run', place.runDir];
  const times = execFileSync('bash', ['-c', script, 'bash', ...command], { encoding: 'utf8' });
  return times.split(' ').reduce((sum, part) => sum + Number(part.replace(',', '.')) * 1000, 0);
}

async function measureJoins(fleet: Fleet): Promise<Record<string, number>> {
  const samples = [];
  while (samples.length < timedJoins) {
    const member = await fleet.addMember();
    await sleep(spreadMs);
    const { cpuMs } = member.usage();
    samples.push({ readyMs: member.readyAfterMs(), cpuMs, statusMs: statusCpuMs(member) });
  }
  return {
    'a new agent, until it can allocate, ms': median(samples.map(({ readyMs }) => readyMs)),
    [`its CPU until ${spreadMs / 1000} s later, ms`]: median(samples.map(({ cpuMs }) => cpuMs)),
    'CPU of `hedgerow status`, ms': median(samples.map(({ statusMs }) => statusMs)),
  };
}

await runSection(async (cleanup) => {
  const fleets = values.nodes.split(',').map((size) => new Fleet(cleanup, Number(size)));
  for (const fleet of fleets) {
    await fleet.form();
    await fleet.allocateEverywhere();
  }
  logProgress('the agents are idle');
  await settle(idleSeconds);
  const idle = await Promise.all(fleets.map((fleet) => idleFigures(fleet.pids(), idleSeconds)));
  const columns = new Map<string, Record<string, number>>();
  for (const [at, fleet] of fleets.entries())
    columns.set(`${fleet.size} agents`, { ...idle[at], ...(await measureJoins(fleet)) });
  return `Real agents join on loopback, with files in memory and checkpoints off. Each allocates ${addressesPerMember} addresses, and a duplicate fails the run.
After ${2 * idleSeconds} s, their idle CPU and resident memory are sampled for ${idleSeconds} s. Then ${timedJoins} more join in turn.

${tableOfColumns('measure', columns)}`;
});
