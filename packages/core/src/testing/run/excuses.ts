/** What a run does about failures that documented limits excused: it fails under `strict`, and `check` warns of duplicates. */
import type { Limit, Violation } from '../contract/index.ts';
import type { Cluster } from '../world/index.ts';

/** Core has no types of a runtime, but every runtime has a console. */
declare const console: { warn(message: string): void };

/** The invariants whose failure means that an address is, or may be, in use twice. The most direct comes first. */
const duplicateInvariants: readonly string[] = ['S1', 'S26', 'S21', 'S23', 'S10'];

/** The limits that excuse a failure of those invariants although no address has two users. */
const harmlessLimits: readonly Limit[] = ["a VM's second pod", 'half of the voters were lost'];

/** True for the key in `excused` of a limit under which an address is, or may be, in use twice. */
function isDuplicate(key: string): boolean {
  return (
    duplicateInvariants.some((invariant) => key.startsWith(`${invariant}: `)) &&
    !harmlessLimits.some((limit) => key.endsWith(limit))
  );
}

/** The excused failure that a strict run reports: a duplicate if there was one, and otherwise the earliest. */
export function strictViolation({ firstExcuses, tolerated }: Cluster): Violation | undefined {
  const excuses = [...(firstExcuses ?? [])].filter(
    ([, { invariant }]) => !tolerated.has(invariant),
  );
  const duplicates = duplicateInvariants.flatMap((invariant) =>
    excuses.filter(([key, excuse]) => excuse.invariant === invariant && isDuplicate(key)),
  );
  return (duplicates[0] ?? excuses[0])?.[1];
}

/** Prints the excused duplicates, so that a test that ignores the result of `check` does not pass in silence. */
export function warnOfDuplicates(excused: ReadonlyMap<string, number>): void {
  const lines = [...excused].flatMap(([key, count]) =>
    isDuplicate(key) ? [`  ${key} (${count})`] : [],
  );
  if (lines.length === 0) return;
  console.warn(
    [
      'hedgerow: check() passed, but documented limits excused addresses that are or may be duplicates:',
      ...lines.sort(),
      'Pass strict: true to fail on them.',
    ].join('\n'),
  );
}
