// `npm run redteam [-- SECONDS]`: each attack alone, for ten seconds or so many, on three real agents. Writes what was
// measured into tests/redteam/README.md, and fails when a bound is broken. Other work on the machine shows in the latencies.
// With `--check` it leaves the page unchanged, and only prints the latencies.

import { readFileSync, writeFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { createCleanup } from '../support/cleanup.ts';
import { fromOutside, withKey } from './attacks/all.ts';
import { comeIn } from './attacks/identity.ts';
import { countJoins } from './joins.ts';
import { problemsOf, type Row, withTable } from './page.ts';
import { calmOf, createStand } from './stand.ts';
import { tryAttack } from './trial.ts';

const isCheck = process.argv.includes('--check');
const [asked = '10'] = process.argv.slice(2).filter((word) => word !== '--check');
if (!/^[1-9]\d*$/.test(asked)) {
  process.stderr.write(
    'Usage: npm run redteam [-- SECONDS] [--check]   seconds for each attack; without --check it writes tests/redteam/README.md\n',
  );
  process.exit(asked === '--help' ? 0 : 2);
}
const seconds = Number(asked);
const page = new URL('README.md', import.meta.url);
const rows: Row[] = [];
const trials = [
  ...Object.keys(fromOutside).map((name) => ['stranger', name] as const),
  ...Object.keys(withKey).map((name) => ['thief', name] as const),
  ...Object.keys(withKey).map((name) => ['member', name] as const),
];
/** While the agents of one attack calm down, which costs them nothing, the next ones are attacked. */
const calming: Promise<void>[] = [];
for (const [who, name] of trials) {
  const cleanup = createCleanup();
  try {
    const stand = await createStand(cleanup);
    const identity = who === 'member' ? { identity: must(await comeIn(stand.order.token)) } : {};
    // The baseline must last seconds: the median of a few ADDs depends on where the scheduler has just put the busy process.
    const assault = { names: [name], seconds, adds: 240, ...identity };
    const outcome = await tryAttack(cleanup, stand, assault);
    const at = rows.length;
    const row = { ...outcome, who, seconds, idleMb: stand.idle.residentMb };
    rows.push({ ...row, calmS: 0 });
    const calmed = calmOf(stand).then((calmS) => {
      rows[at] = { ...row, calmS };
      return cleanup.run();
    });
    calming.push(calmed);
    const ratio = (outcome.addMs[1] / outcome.addMs[0]).toFixed(1);
    process.stdout.write(`${who}, ${name}: done, ADD latency × ${ratio}\n`);
  } catch (error) {
    await cleanup.run();
    throw error;
  }
}
await Promise.all(calming);
if (!isCheck) writeFileSync(page, withTable(readFileSync(page, 'utf8'), rows));
const cleanup = createCleanup();
const joined = await createStand(cleanup)
  .then((stand) => countJoins(cleanup, stand))
  .finally(() => cleanup.run());
const problems = rows.flatMap((row) => problemsOf(row, !isCheck));
if (joined < 10) problems.push(`halfOpen: ${joined} of 10 nodes joined`);
process.stdout.write(`${[...problems, `${problems.length} bounds broken`].join('\n')}\n`);
process.exit(problems.length === 0 ? 0 : 1);
