// A guardian with a slow disk, and agents that lack CPU, beside release 0.3.0. Run with
//   npm run bench -- --only slow [--write]
import { tmpdir } from 'node:os';
import { type Cleanup, createCleanup } from '../tests/support/cleanup.ts';
import { type Programs, thisBuild } from '../tests/support/testNode.ts';
import { createSection, describeDateAndLoad, describeMachine } from './page.ts';
import { buildOfVersion } from './releases.ts';
import { earlierWrites, syncDelayMs, timeWrites } from './slow/guardian.ts';
import { agentCount, countDials, maxStopMs, runSliceMs, starvedMs } from './slow/starved.ts';

const release = await buildOfVersion('0.3.0');
const section = createSection('Slow guardians and starved agents');
const head = '| | 0.3.0 | this build | ratio |\n| --- | ---: | ---: | ---: |';

/** Measures both builds at the same time, because they mostly wait. Prints one row for each label. */
async function compare(
  labels: readonly string[],
  digits: number,
  measure: (cleanup: Cleanup, programs: Programs) => Promise<readonly number[]>,
): Promise<void> {
  const cleanup = createCleanup();
  const [before, now] = await Promise.all([
    measure(cleanup, release),
    measure(cleanup, thisBuild),
  ]).finally(() => cleanup.run());
  for (const [at, label] of labels.entries()) {
    const [old, current] = [before[at] ?? Number.NaN, now[at] ?? Number.NaN];
    const ratio = old === 0 ? '' : (current / old).toFixed(2);
    section.print(`| ${label} | ${old.toFixed(digits)} | ${current.toFixed(digits)} | ${ratio} |`);
  }
}

section.print(`One run of \`npm run bench -- --only slow\`. ${describeMachine(tmpdir())}; ${describeDateAndLoad()}.

One of three hosts needs ${syncDelayMs} ms for a sync. A healthy host writes ${earlierWrites} times, and then the other healthy host dies.
The first write after that needs the slow guardian, which must catch up. The goal is five syncs.

${head}`);
for (const pauseMs of [400, 0]) {
  const loadLabel = pauseMs === 0 ? 'a burst' : `writes with pauses of ${pauseMs} ms`;
  const labels = [`first write after ${loadLabel}, s`, 'median of the next five, s'];
  await compare(labels, 1, (cleanup, programs) => timeWrites(cleanup, programs, pauseMs));
}
section.print(`
Each of ${agentCount} agents runs for ${runSliceMs} ms at a time, between random stops of up to ${maxStopMs / 1000} s. All their connections are cut once.

${head}`);
await compare([`dials in ${starvedMs / 1000} s`, 'pairs connected in the end'], 0, countDials);
if (process.argv.includes('--write')) section.write();
