// How a rule says that a plugin breaks it. Any other error is a mistake of the suite or of its set-up and ends the run.

/** The plugin breaks the rule; the message says how, in the same words in each run. */
export class RuleViolation extends Error {}

/** Throws `RuleViolation` unless the condition holds. */
export function expect(condition: boolean, message: string): asserts condition {
  if (!condition) throw new RuleViolation(message);
}

/** Tries all cases, also after one is broken, and tells the first that is and how many more are. */
export async function checkEach<T>(
  cases: readonly T[],
  name: (one: T) => string,
  check: (one: T) => Promise<void>,
): Promise<void> {
  const failures: string[] = [];
  for (const one of cases) {
    try {
      await check(one);
    } catch (error) {
      if (!(error instanceof RuleViolation)) throw error;
      failures.push(`${name(one)}: ${error.message}`);
    }
  }
  const suffix = failures.length > 1 ? ` (and ${failures.length - 1} more of ${cases.length})` : '';
  if (failures.length > 0) throw new RuleViolation(`${failures[0]}${suffix}`);
}
