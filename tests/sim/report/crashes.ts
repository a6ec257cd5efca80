// Crash coverage: which writes were interrupted at which point, and with which other fault nearby.
import { type Coverage, faultNames, isSpecial } from '@hedgerow/core/testing';
import { table } from './table.ts';

/** The faults that kill an agent, and the name under which `Coverage` counts each. */
const crashPoints: Readonly<Record<string, string>> = {
  crash: 'crash',
  crashBeforePersist: 'beforePersist',
  tornWrite: 'tornWrite',
  crashAfterPersist: 'afterPersist',
  crashAfterSend: 'afterSend',
  reboot: 'reboot',
  down: 'down',
};
const names = Object.keys(crashPoints);
const otherFaults = faultNames.filter((name) => !isSpecial(name) && !names.includes(name));

/** The inputs and messages that caused the last write before some crash. */
function writeCauses(coverage: Coverage): readonly string[] {
  const causes = new Set(Array.from(coverage.crashes.keys(), (key) => key.split('|')[0] ?? ''));
  const isHit = (cause: string): boolean => names.some((point) => hits(coverage, cause, point) > 0);
  return [...causes].filter((cause) => cause !== '' && isHit(cause)).sort();
}

function hits({ crashes }: Coverage, cause: string, point: string, fault = ''): number {
  return crashes.get(`${cause}|${crashPoints[point]}|${fault}`) ?? 0;
}

/** The combinations that never occurred, as rows of cause, crash point and other faults. */
function neverHit(coverage: Coverage): readonly (readonly [string, string, readonly string[]])[] {
  return writeCauses(coverage).flatMap((cause) =>
    names.flatMap((point) => {
      const missing = otherFaults.filter((fault) => hits(coverage, cause, point, fault) === 0);
      return missing.length === 0 ? [] : [[cause, point, missing] as const];
    }),
  );
}

/** The contents of tests/sim/report/neverHit.csv. */
export function neverHitFile(coverage: Coverage): string {
  const rows = neverHit(coverage).map(
    ([cause, point, faults]) => `${cause},${point},${faults.join(' ')}\n`,
  );
  return `cause,crash point,faults never nearby\n${rows.join('')}`;
}

/** The section of the page. */
export function crashSection(coverage: Coverage): readonly string[] {
  const causes = writeCauses(coverage);
  const total = causes.length * names.length * otherFaults.length;
  const missedCount = neverHit(coverage).reduce((sum, [, , faults]) => sum + faults.length, 0);
  return [
    '## Crash coverage',
    '',
    "Crashes in those runs, by the input or message that caused the node's last write, and by crash point. A cause that no crash",
    'followed has no row. Several kinds of faults kill or reboot a node, so the sums exceed those of the fault table.',
    '',
    table(
      ['cause', ...names],
      causes.map((cause) => [cause, ...names.map((point) => `${hits(coverage, cause, point)}`)]),
    ),
    '',
    `The simulator also records which of ${otherFaults.length} ordinary faults struck in the minute before each crash. It leaves out those that need guardians or break an invariant on purpose. Of ${total} combinations of cause, crash point and other`,
    `fault, ${missedCount} never occurred. [neverHit.csv](neverHit.csv) lists them.`,
    '',
  ];
}
