/** Durable addresses in the register, for the agent. */
export { hasEnded, isWritingDurable, knowsDurable } from '../cluster/blocks/index.ts';
export { mostHoldings } from '../cluster/contract/index.ts';
export { knownDurable } from '../cluster/guarding/index.ts';
export type { DurableBinding, DurableChange } from '../estate/changes.ts';
export {
  applyDurable,
  bindingsOf,
  durableCount,
  durableKey,
  isReleaseConfirmed,
  maxDurable,
  weightOf,
} from '../estate/durable.ts';
