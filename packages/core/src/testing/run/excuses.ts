/** Decides which failure ends a run although a documented limit excused it. */
import type { Limit, Violation } from '../contract/index.ts';
import type { Cluster } from '../world/index.ts';

/** The invariants whose failure means that an address is, or may be, in use twice. The most direct comes first. */
const duplicateInvariants: readonly string[] = ['S1', 'S26', 'S21', 'S23', 'S10'];

/** The limits that excuse a failure of those invariants although no address has two users. */
const harmlessLimits: ReadonlySet<string> = new Set<Limit>([
  "a VM's second pod",
  'half of the voters were lost',
]);

/** The first failure under each limit, unless the run tolerates that limit or the invariant. */
function untoleratedExcuses({ firstExcuses, tolerated }: Cluster): readonly Violation[] {
  return [...(firstExcuses?.values() ?? [])].filter(
    ({ invariant, limit = '' }) => !tolerated.has(invariant) && !tolerated.has(limit),
  );
}

/** An excused failure that the run does not tolerate, and by which an address is, or may be, in use twice. */
export function excusedDuplicate(cluster: Cluster): Violation | undefined {
  const harmful = untoleratedExcuses(cluster).filter(
    ({ limit = '' }) => !harmlessLimits.has(limit),
  );
  return duplicateInvariants.flatMap((each) =>
    harmful.filter(({ invariant }) => invariant === each),
  )[0];
}

/** The excused failure that a strict run reports: a duplicate if there was one, and otherwise the earliest. */
export function strictViolation(cluster: Cluster): Violation | undefined {
  return excusedDuplicate(cluster) ?? untoleratedExcuses(cluster)[0];
}
