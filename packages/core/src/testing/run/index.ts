/**
 * Owns: running a script to its outcome, and shrinking a failing script.
 * May call: chance, checkers, events, machine, truth, world.
 * Returns: the run's outcome.
 * Never: let a run depend on anything but its script and its options.
 */
export { type Checked, type CheckOptions, check, type Preset } from './check.ts';
export { followAdvice } from './operator.ts';
export { shippedOptions } from './shippedOptions.ts';
export { type ShrinkLimits, type Shrunk, shrink } from './shrink.ts';
export { type Outcome, simulate } from './simulate.ts';
export { ViolationError } from './violationError.ts';
