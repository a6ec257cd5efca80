// tests/sim/report/README.md out of what was measured. No number here is written by hand.
import { type Coverage, faultNames, faultTable } from '@hedgerow/core/testing';
import { conditionNames, timeText } from './chart.ts';
import type { Convergence } from './convergence.ts';
import { type Ending, endingText } from './endings.ts';
import { excusedRows } from './excused.ts';
import { missingFaults, type SeedResult, totals } from './measure.ts';
import { table } from './table.ts';

/** `results` are sorted by seed. */
export function runSection(
  commit: string,
  results: readonly SeedResult[],
  endings: Readonly<Record<string, Ending>>,
): readonly string[] {
  const sum = (field: 'steps' | 'simulatedMs'): number =>
    results.reduce((total, each) => total + each[field], 0);
  const counts = (kind: Parameters<typeof totals>[1], ...head: string[]): string =>
    table(
      head,
      [...totals(results, kind)].sort().map(([name, count]) => [name, `${count}`]),
    );
  const failures = results.flatMap(({ seed, failure }) =>
    failure ? [`- seed ${seed}: ${failure}. ${endingText(endings[seed])}`] : [],
  );
  const excusedByRun = results.map(({ excused }) => excused);
  const excusedRuns = excusedByRun.filter((excused) => excused.length > 0);
  const duplicateRuns = excusedRuns.filter((excused) => excused.some(([name]) => name === 'S1'));
  return [
    '## Runs',
    '',
    `At commit ${commit}, ${results.length} seeds of the main mix (${seedsText(results)}) ran ${sum('steps')} steps in ${Math.round(sum('simulatedMs') / 3_600_000)} simulated cluster hours. Faults strike in the first 10 minutes of each.`,
    `**Failures on the first run: ${failures.length}.**`,
    `Documented limits excused a failure in ${excusedRuns.length} runs, and a duplicate address (S1) in ${duplicateRuns.length} of them.`,
    '',
    ...(failures.length > 0 ? [...failures, ''] : []),
    '`npm run sim -- --main --seed N` repeats a seed. [The simulator page](../README.md#the-main-mix) describes the mix.',
    'With `earlyOperator`, the operator follows the recovery steps before the cluster has settled. With `filledIfSmall`, containers use up a small pool at the end.',
    '',
    counts('features', 'feature', 'seeds'),
    '',
    counts('checkpoints', 'checkpoints', 'count'),
    '',
    'Some faults provoke [stated limits](../../../docs/explanation/safety.md) on purpose. The checkers exempt what such a',
    'limit affects, and count it. The row S1 counts duplicate addresses of containers, in all and by limit, and S21 durable addresses that were lost or duplicated.',
    'A row without an invariant counts the times that a liveness check skipped the register that the row describes.',
    '',
    table(
      ['exemption', 'runs', 'times'],
      excusedRows(excusedByRun).map(({ name, runs, times }) => [name, `${runs}`, `${times}`]),
    ),
    '',
  ];
}

function seedsText(results: readonly SeedResult[]): string {
  const seeds = new Set(results.map(({ seed }) => seed));
  const rangeEnds = [...seeds].filter((seed) => !seeds.has(seed + 1));
  return [...seeds]
    .filter((seed) => !seeds.has(seed - 1))
    .map((first, at) => (first === rangeEnds[at] ? `${first}` : `${first} to ${rangeEnds[at]}`))
    .join(', ');
}

/** How often each fault occurred. */
export function faultSection(coverage: Coverage): readonly string[] {
  return [
    '## Faults',
    '',
    `${faultNames.length - missingFaults(coverage).length} of ${faultNames.length} kinds of faults occurred.`,
    '',
    table(
      ['fault', 'occurred', 'description'],
      faultNames.map((name) => [name, `${coverage.faults.get(name) ?? 0}`, faultTable[name].says]),
    ),
    '',
  ];
}

/** The time until all nodes have the same set. */
export function convergenceSection(
  commit: string,
  convergence: readonly Convergence[],
): readonly string[] {
  return [
    '## Convergence',
    '',
    "Virtual time until all running, connected nodes have the same replicated set. It counts from a record's publication, or from the end of a",
    'partition into halves, during which a tenth of the nodes plus two requested a block. The nodes form a full mesh with 0.5 to 2.5 ms',
    'latency, so the times exclude gossip hops. A node repairs lost messages by comparing hashes with one peer about every 30 s.',
    `Recorded at commit ${commit}.`,
    '',
    '![convergence time against cluster size](convergence.svg)',
    '',
    table(
      ['nodes', 'measured', 'records', 'median', 'worst'],
      convergence.map(({ nodes, condition, records, medianMs, worstMs }) => [
        `${nodes}`,
        conditionNames[condition],
        `${records}`,
        timeText(medianMs),
        timeText(worstMs),
      ]),
    ),
    '',
  ];
}
