/** What the agent needs to scan the run directory in steps. */
export { putBackSteps } from '../claims/aside.ts';
export { areas } from '../claims/entry.ts';
export { parseAddressName } from '../claims/layout.ts';
