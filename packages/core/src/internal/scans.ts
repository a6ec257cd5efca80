/** Exports the functions with which the agent scans the run directory in small steps. */
export { putBackSteps } from '../claims/agent/aside.ts';
export { answeredAs } from '../claims/layout/ending.ts';
export { areas } from '../claims/layout/entry.ts';
export { parseAddressName } from '../claims/layout/paths.ts';
