/**
 * Owns: routing inputs to modules, the order of a step, timers, and status reports.
 * May call: all modules.
 * Returns: the effects of a step.
 * Never: decide anything itself.
 */

export { previewForget } from './forgetPreview.ts';
export { dispatchEvent } from './internalEvents.ts';
export { remediesOf } from './remedies.ts';
export {
  minSilenceMs,
  planRemoval,
  unattendedSteps,
} from './removalPlan.ts';
export {
  alarmsOf,
  areBlocksConfirmed,
  freeOf,
  holdingsToProbe,
  phaseOf,
  shownHoldings,
  waitingForHoldDowns,
  waitingOf,
} from './report.ts';
export { step } from './step.ts';
