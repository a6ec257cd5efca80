/** What the agent needs to scan the run directory in steps. */
export { putBackSteps } from '../claims/agent/aside.ts';
export { answeredAs } from '../claims/layout/ending.ts';
export { areas } from '../claims/layout/entry.ts';
export { parseAddressName } from '../claims/layout/paths.ts';
