// What allocated addresses cost the agent: CPU time and the longest turn of its event loop, beside release 0.1.2. Run with
//   npm run bench -- --only held [--held 1000,10000] [--idle 180] [--write]
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { type Programs, thisBuild } from '../tests/support/testNode.ts';
import { type ProbedAgent, prepareFilledAgent, type Reading } from './held/subject.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { buildOfVersion } from './releases.ts';

const { values } = parseArgs({
  options: {
    held: { type: 'string', default: '1000,10000' },
    idle: { type: 'string', default: '180' },
    write: { type: 'boolean', default: false },
  },
});
const release = '0.1.2';
const rounds = 3;
const sizes = values.held.split(',').map(Number);

const checkLeaks = (subject: ProbedAgent): Promise<string> =>
  subject.ask('/v1/gc', { dryRun: true });
const collectLeaks = (subject: ProbedAgent): Promise<string> => subject.ask('/v1/gc', {});

/** Requests that change nothing, and so can be repeated. */
const requests: Readonly<Record<string, (subject: ProbedAgent) => Promise<unknown>>> = {
  '`status`': (subject) => subject.ask('/v1/status'),
  '`pool ls`': (subject) => subject.ask('/v1/pools'),
  'the map and one block': async (subject) => {
    await subject.ask('/v1/map');
    await subject.ask('/v1/block?block=10.0.0.64/26');
  },
  '`addr ls`': async (subject) =>
    expectOccurrences(await subject.ask('/v1/addresses'), '"pod"', subject.allocated),
  '`/metrics`': async (subject) =>
    expectOccurrences(await subject.ask('/metrics'), 'pod="', subject.allocated),
  'leak check': checkLeaks,
  'leak check and sweep': collectLeaks,
};

/** A fast answer counts only if it is complete. */
function expectOccurrences(answer: string, part: string, count: number): void {
  const found = answer.split(part).length - 1;
  if (found !== count)
    throw new Error(`${found} times ${part}, not ${count}: ${answer.slice(0, 500)}`);
}

/** The readings of one agent, by row of the table. */
async function measure(start: () => Promise<ProbedAgent>): Promise<ReadonlyMap<string, Reading>> {
  const subject = await start();
  const rows = new Map([['start, until ready', await subject.read()]]);
  await checkLeaks(subject);
  rows.set('from then to the end of the first leak check', await subject.read());
  for (const [name, sendRequest] of Object.entries(requests)) {
    const all: Reading[] = [];
    for (let round = 0; round < rounds; round += 1) {
      await sendRequest(subject);
      all.push(await subject.read());
    }
    const turnMs = Math.max(...all.map((each) => each.turnMs));
    rows.set(name, { cpuMs: median(all.map((each) => each.cpuMs)), turnMs });
  }
  await sleep(60_000);
  rows.set('the next minute, with the collection of their garbage', await subject.read());
  await sleep(Number(values.idle) * 1000);
  rows.set(`idle for ${values.idle} s`, await subject.read());
  await subject.endHalf();
  expectOccurrences(await checkLeaks(subject), '"waiting"', Math.ceil(subject.allocated / 2));
  rows.set('leak check after half of the namespaces vanish', await subject.read());
  subject.skipMinute();
  await subject.read();
  await collectLeaks(subject);
  rows.set('their release, and a sweep', await subject.read());
  expectOccurrences(await subject.ask('/v1/addresses'), '"pod"', Math.floor(subject.allocated / 2));
  return rows;
}

/** No program has a shorter first turn than this: the CPU time of Node's main thread until a script runs, in milliseconds. */
function nodeStartMs(): number {
  const script =
    'const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage(); String(user + system)';
  const once = (): number => Number(execFileSync(process.execPath, ['-p', script])) / 1000;
  return median(Array.from({ length: 5 }, once));
}

const builds: Readonly<Record<string, Programs>> = {
  'this build': thisBuild,
  [release]: await buildOfVersion(release),
};
const cleanup = createCleanup();
const home = mkdtempSync('/dev/shm/hedgerow-held-');
const conditions = `${describeMachine(home)};\n${describeDateAndLoad()}`;
const section = createSection('An agent with many allocated addresses');
try {
  logProgress('allocating');
  const starts = await Promise.all(
    Object.values(builds).flatMap((programs, at) =>
      sizes.map((allocated) => {
        const agentHome = join(home, `${at}-${allocated}`);
        mkdirSync(agentHome);
        return prepareFilledAgent(cleanup, agentHome, programs, allocated);
      }),
    ),
  );
  logProgress('measuring');
  const columns = await Promise.all(starts.map(measure));
  const titles = Object.keys(builds).flatMap((name) =>
    sizes.map((allocated) => `${name}, ${allocated.toLocaleString('en')} allocated`),
  );
  section.print(`Each column is the agent of a one-node cluster, with /26 blocks and a pod name for each address. A cell gives the agent's CPU time, and in parentheses
its longest turn of the event loop, both in ms. A turn is measured as CPU time of the main thread, including serialization and garbage collection. For the rows from
\`status\` to the sweep, these are the median and the maximum of ${rounds} requests. The longest turn of a start includes loading the program. An idle minute includes one
leak check, and a sweep [if one is due](../docs/reference/run-directory.md#sweeps). Kernel time counts too, so on a virtual machine a single file operation
can add up to 100 ms to a turn.

Machine: ${conditions}.

| | ${titles.join(' | ')} |
| --- |${' ---: |'.repeat(titles.length)}`);
  for (const row of columns[0]?.keys() ?? []) {
    const readings = columns.flatMap((column) => column.get(row) ?? []);
    const cells = readings.map(({ cpuMs, turnMs }) => `${cpuMs.toFixed(0)} (${turnMs.toFixed(0)})`);
    section.print(`| ${row} | ${cells.join(' | ')} |`);
  }
  const [now = 0, before = 0] = [columns[sizes.length - 1], columns.at(-1)].map((column) =>
    Math.max(...[...(column?.values() ?? [])].map(({ turnMs }) => turnMs)),
  );
  section.print(`
With ${sizes.at(-1)?.toLocaleString('en')} allocated, the longest turn of all is ${(now / before).toFixed(2)} of ${release}'s. Two turns of a start cannot be divided:
Node's own start, which takes ${nodeStartMs().toFixed(0)} ms, and V8's reading of the code cache.`);
} finally {
  await cleanup.run();
  rmSync(home, { recursive: true, force: true });
}
if (values.write) section.write();
