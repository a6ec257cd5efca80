// `npm run redteam [-- SECONDS] [ROW...]`: each attack alone, for ten seconds or so many, on three real agents. Writes what was
// measured into tests/redteam/README.md, and fails when a bound is broken. Other work on the machine shows in the latencies.
// With `--check` it leaves the page unchanged, and measures no latency. With rows such as `member/vectors`, it runs only those,
// and prints their table.

import { readFileSync, writeFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { createCleanup } from '../support/cleanup.ts';
import { attacksWithKey, keylessAttacks } from './attacks/all.ts';
import type { AttackConfig } from './attacks/attack.ts';
import { joinWithToken } from './attacks/identity.ts';
import { countJoins } from './joins.ts';
import { measureAddLatency } from './latency.ts';
import { problemsOf, type Row, tableOf, withTable } from './page.ts';
import { createTargetCluster, secondsToRecover } from './targetCluster.ts';
import { tryAttack } from './trial.ts';

const trials = [
  ...Object.keys(keylessAttacks).map((name) => ['stranger', name] as const),
  ...Object.keys(attacksWithKey).map((name) => ['thief', name] as const),
  ...Object.keys(attacksWithKey).map((name) => ['member', name] as const),
];
const isCheck = process.argv.includes('--check');
const args = process.argv.slice(2).filter((word) => word !== '--check');
const chosen = trials.filter((trial) => args.includes(trial.join('/')));
const [secondsArg = '10', ...unknown] = args.filter(
  (word) => !chosen.some((trial) => trial.join('/') === word),
);
if (!/^[1-9]\d*$/.test(secondsArg) || unknown.length > 0) {
  process.stderr.write(
    'Usage: npm run redteam [-- SECONDS] [ATTACKER/ATTACK...] [--check]   seconds for each attack; without rows or --check it writes tests/redteam/README.md\n',
  );
  process.exit(secondsArg === '--help' ? 0 : 2);
}
const seconds = Number(secondsArg);
const page = new URL('README.md', import.meta.url);
const rows: Row[] = [];
/** The next attack starts while the agents of the last one recover, which costs them no CPU time. */
const recoveries: Promise<void>[] = [];
for (const [who, name] of chosen.length > 0 ? chosen : trials) {
  const cleanup = createCleanup();
  try {
    const cluster = await createTargetCluster(cleanup);
    // Each attacker is a new member, because the previous one may be banned.
    const admit = async (): Promise<Pick<AttackConfig, 'identity'>> =>
      who === 'member' ? { identity: must(await joinWithToken(cluster.order.token)) } : {};
    const outcome = await tryAttack(cleanup, cluster, {
      names: [name],
      seconds,
      ...(await admit()),
    });
    const addMs = isCheck
      ? undefined
      : await measureAddLatency(
          cleanup,
          cluster,
          name,
          { ...cluster.order, ...(await admit()) },
          seconds,
        );
    const at = rows.length;
    const row = {
      ...outcome,
      ...(addMs && { addMs }),
      who,
      seconds,
      idleMb: cluster.idle.residentMb,
    };
    rows.push({ ...row, calmS: 0 });
    const recovery = secondsToRecover(cluster).then((calmS) => {
      rows[at] = { ...row, calmS };
      return cleanup.run();
    });
    recoveries.push(recovery);
    const ratio = addMs ? `, ADD latency × ${(addMs[1] / addMs[0]).toFixed(2)}` : '';
    process.stdout.write(`${who}, ${name}: done${ratio}\n`);
  } catch (error) {
    await cleanup.run();
    throw error;
  }
}
await Promise.all(recoveries);
if (chosen.length > 0) process.stdout.write(`${tableOf(rows)}\n`);
else if (!isCheck) writeFileSync(page, withTable(readFileSync(page, 'utf8'), rows));
const cleanup = createCleanup();
const joined = await createTargetCluster(cleanup)
  .then((cluster) => countJoins(cleanup, cluster))
  .finally(() => cleanup.run());
const problems = rows.flatMap(problemsOf);
if (joined < 10) problems.push(`halfOpen: ${joined} of 10 nodes joined`);
process.stdout.write(`${[...problems, `${problems.length} bounds broken`].join('\n')}\n`);
process.exit(problems.length === 0 ? 0 : 1);
