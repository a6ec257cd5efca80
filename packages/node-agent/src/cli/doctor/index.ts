/**
 * Diagnoses what keeps the containers of a host from getting addresses or reaching each other, and advises a remedy.
 * `gather` collects facts, `diagnose` checks them. Works with the agent down. Leaves nothing behind.
 */

export { findClosedPorts } from './connections.ts';
export { diagnose } from './diagnose.ts';
export { doctorText } from './doctorText.ts';
export { withComparison } from './duplicates.ts';
export { gatherFacts } from './gather.ts';
export { diagnoseSetUp } from './setUp.ts';
