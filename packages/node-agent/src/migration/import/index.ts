/** Takes over running containers that got their addresses from another allocator. */
export { dockerSource } from './dockerSource.ts';
export { withRemoteDuplicates } from './duplicates.ts';
export { countRefusals, planText } from './plan.ts';
export { type CniNetwork, cniSource } from './sources.ts';
export { applyImport, type Outcome } from './takeOver.ts';
export type { ImportPlan, ImportSite, ImportSource } from './types.ts';
export { type UndoResult, undoDocker, undoNetwork } from './undo.ts';
