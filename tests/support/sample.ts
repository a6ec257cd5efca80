// Long lists of cases: a test's own tier runs a fixed sample, and the soak tier runs all of them.

/** True in the soak tier, which also runs every test file that imports this module. */
export function isSoak(): boolean {
  return process.env['TEST_TIER'] === 'soak';
}

/** Every `step`-th case, starting with the first. In the soak tier, all cases. */
export function sample<T>(cases: readonly T[], step: number): readonly T[] {
  if (isSoak()) return cases;
  return cases.filter((_, at) => at % step === 0);
}
