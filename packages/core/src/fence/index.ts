/**
 * The migration fence: addresses of a pool that another allocator may still use. See
 * docs/explanation/migration-fence.md.
 */
export {
  coversAll,
  type Fence,
  hasConfirmed,
  isInForce,
  mayReceive,
  minus,
} from './fence.ts';
export { Fences, type FencesByPool, noFences } from './fences.ts';
export { type FencedPool, fitIntoFile, withFence, within } from './published.ts';
export { isStatement, maxHeld, type Stage, signStatement } from './statement.ts';
export {
  afterStep,
  awaited,
  confirmation,
  type FenceStep,
  initialFences,
  type Position,
  stageOf,
} from './steps.ts';
