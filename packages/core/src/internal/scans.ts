/** Exports the functions with which the agent scans the run directory in small steps. */
export { restoreHiddenSteps } from '../claims/agent/aside.ts';
export { readAnsweredMarker } from '../claims/layout/ending.ts';
export { blockAreas } from '../claims/layout/entry.ts';
export { parseAddressName } from '../claims/layout/paths.ts';
