/**
 * Looks at a host and says what keeps containers from getting addresses or reaching each other, and what to do about it.
 * `gather` collects facts, `diagnose` judges them. Works with the agent down. Leaves nothing behind.
 */
export { diagnose } from './diagnose.ts';
export { doctorText } from './doctorText.ts';
export { gatherFacts } from './gather.ts';
export { diagnoseSetUp } from './setUp.ts';
