/**
 * The migration fence: addresses of a pool that another allocator may still use. See
 * docs/explanation/migration-fence.md.
 */
export {
  coversAll,
  type Fence,
  hasConfirmed,
  isInForce,
  mayReceiveSpace,
  subtractPrefixes,
} from './fence.ts';
export { Fences, type FencesByPool, noFences } from './fences.ts';
export { clipToPool, type FencedPool, fitIntoFile, withFence } from './published.ts';
export { isStatement, maxHeldAddresses, type Stage, signStatement } from './statement.ts';
export {
  confirmingStatement,
  type FenceStep,
  initialFences,
  type MigrationFacts,
  stageOf,
  statementAfterStep,
  unconfirmedMembers,
} from './steps.ts';
