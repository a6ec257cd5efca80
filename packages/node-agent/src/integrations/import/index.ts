/** Takes over running containers that got their addresses from another allocator. */
export { dockerSource } from './dockerSource.ts';
export { withRemoteDuplicates } from './duplicates.ts';
export { countRefusals, planText } from './plan.ts';
export { type CniNetwork, cniSource } from './sources.ts';
export { type Outcome, takeOver } from './takeOver.ts';
export type { ImportSite, Plan, Source } from './types.ts';
export { undoDocker, undoNetwork, type WayBack } from './undo.ts';
