/**
 * The migration fence: addresses of a pool that another allocator may still use. See
 * docs/explanation/migration-fence.md.
 */
export {
  coversAll,
  type Fence,
  hasConfirmedFence,
  isFenceInForce,
  mayReceiveSpace,
  subtractPrefixes,
} from './fence.ts';
export { Fences, type FencesByPool, noFences } from './fences.ts';
export { clipToPool, type FencedPool, fitIntoPoolFile, withFence } from './published.ts';
export {
  isFenceStatementEntry,
  maxHeldAddresses,
  signStatement,
} from './statement.ts';
export {
  confirmingStatement,
  type FenceStep,
  initialFences,
  type MigrationFacts,
  stageOf,
  statementAfterStep,
  unconfirmedMembers,
} from './steps.ts';
