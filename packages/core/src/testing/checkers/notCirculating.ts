/** L14: space that no container gets does not pass from member to member. Each grant costs a record. */
import type { Checker } from '../contract/index.ts';
import { newEntries } from '../truth/index.ts';

/** The most grants of one prefix while no container starts. Refills, leaves and changes of zones explain a few. */
const maxIdleGrantsPerPrefix = 16;

/** Counts the grants of each prefix since the last allocation, once faults have stopped. */
export function noEndlessRegranting(): Checker {
  const grantCounts = new Map<string, number>();
  return {
    invariant: 'L14',
    says: 'space that no container gets does not circulate among members',
    claimed: () => void grantCounts.clear(),
    register({ cluster }, before, after) {
      if (cluster.healedAtMs === undefined) return undefined;
      for (const { record } of newEntries(before, after)) {
        const { prefix } = record.body;
        const count = (grantCounts.get(prefix) ?? 0) + 1;
        if (count > maxIdleGrantsPerPrefix)
          return `${prefix} was granted ${count} times, and no container started`;
        grantCounts.set(prefix, count);
      }
      return undefined;
    },
  };
}
