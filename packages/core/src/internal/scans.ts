/** Exports the functions with which the agent scans the run directory in small steps. */
export { restoreHiddenSteps } from '../claims/agent/hiddenClaims.ts';
export { readAnsweredMarker } from '../claims/layout/addOutcome.ts';
export { blockAreas } from '../claims/layout/entry.ts';
export { parseAddressName } from '../claims/layout/paths.ts';
