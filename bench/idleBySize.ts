// The idle cost of an agent in a large cluster, beside that in a small one.
//   npm run bench -- --only idle [--nodes 15,150] [--idle 60] [--logs DIRECTORY] [--write]
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { idleCostOfAgents, settleMs } from './idle.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { Fleet, filesRoot } from './scale/fleet.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '15,150' },
    idle: { type: 'string', default: '60' },
    logs: { type: 'string' },
    write: { type: 'boolean', default: false },
  },
});
if (process.getuid?.() !== 0)
  throw new Error('This benchmark gives each agent a PID namespace. Run it as root.');
const idleSeconds = Number(values.idle);
const quietMs = settleMs(idleSeconds);
/** The longest wait for the agents to stop logging. */
const quietTimeoutMs = 360_000;
const sizes = values.nodes.split(',').map(Number);
const conditions = describeDateAndLoad();
const cleanup = createCleanup();
const withoutCheckpoints = ['--checkpoint-entries', '1000000'];
const fleets = sizes.map((size) => new Fleet(cleanup, size, withoutCheckpoints));

/** Waits until no agent has logged for `quietMs`. Returns a sentence for the report. */
async function untilQuiet(): Promise<string> {
  const logBytes = (): number => fleets.reduce((sum, fleet) => sum + fleet.logBytes(), 0);
  const beganMs = performance.now();
  let [bytes, changedMs] = [logBytes(), beganMs];
  while (performance.now() - changedMs < quietMs) {
    if (changedMs - beganMs > quietTimeoutMs)
      return `Agents were still logging ${quietTimeoutMs / 1000} s after the last allocation, so the figures are upper bounds.`;
    await sleep(2_000);
    const now = logBytes();
    if (now !== bytes) [bytes, changedMs] = [now, performance.now()];
  }
  const busySeconds = ((changedMs - beganMs) / 1000).toFixed(0);
  return `The last log line came ${busySeconds} s after the last allocation, and the sample of both clusters began ${quietMs / 1000} s later.`;
}

async function prepare(fleet: Fleet): Promise<void> {
  await fleet.form();
  await fleet.allocateEverywhere();
  if (fleet.duplicates.length > 0) throw new Error(fleet.duplicates.join('\n'));
  if (fleet.failed.length > 0) throw new Error(`These operations failed: ${fleet.failed.join()}`);
}

async function finish(): Promise<void> {
  const { logs } = values;
  try {
    if (logs !== undefined)
      for (const [at, fleet] of fleets.entries()) fleet.copyLogs(join(logs, `${sizes[at]}`));
  } finally {
    await Promise.all(fleets.map((fleet) => fleet.stop()));
    await cleanup.run();
  }
}

for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => void finish().finally(() => process.exit(1)));
const section = createSection('Idle cost by cluster size');
try {
  for (const fleet of fleets) await prepare(fleet);
  logProgress('waiting until the agents are quiet');
  const quietNote = await untilQuiet();
  const costs = await Promise.all(
    fleets.map((fleet) => idleCostOfAgents(fleet.pids(), idleSeconds)),
  );
  const row = (label: string, cells: readonly number[]): readonly string[] => [
    label,
    ...cells.map((cell) => cell.toFixed(0)),
    (Number(cells.at(-1)) / Number(cells[0])).toFixed(2),
  ];
  const cpu = costs.map(({ cpuMsPerMinute }) => cpuMsPerMinute);
  const memory = costs.map(({ residentMb }) => residentMb);
  const rows = [
    row('idle agent, CPU in ms per minute', cpu),
    row('idle agent, resident MB', memory),
  ];
  section.print(`\`npm run bench -- --only idle\` forms the clusters of [the benchmark of replacements](#replacements-and-restarts-by-cluster-size), and then every agent allocates one block's addresses.
A duplicate address or a failed operation fails the run.
${quietNote} Figures are medians over the agents.

Checkpoints are off, so the agents hold every entry. With checkpoints on, the first one is due at 110 to 130 members, and costs every agent about 3 s of CPU at the same time.
Agents that share two cores then block for up to 85 s, and lose their connections. In two runs on AMD EPYC cores they recovered, but a node that joined meanwhile took up to seven minutes to become ready.
On cores of half that speed, joining nodes were not ready after five minutes.

Machine: ${describeMachine(filesRoot)};
${conditions}.

${table(['<measure', ...sizes.map((size) => `${size} agents`), 'ratio'], rows)}`);
} finally {
  await finish();
}
if (values.write) section.write();
