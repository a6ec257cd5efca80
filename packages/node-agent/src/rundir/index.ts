export { endAddNotes, takeAddNotes } from './addNotes.ts';
export { readBlockNotes } from './blockNotes.ts';
export type { Readiness } from './heartbeat.ts';
export type { AddressPlace } from './holder.ts';
export { createLoss, type Loss } from './loss.ts';
export { nodeFiles } from './nodeFiles.ts';
export { prepareRoot, readBootId, readUptimeSeconds, rootProblem } from './prepareRoot.ts';
export { createRunDirectory, type RunDirectory } from './runDirectory.ts';
