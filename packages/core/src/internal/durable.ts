/** Durable addresses in the register, for the agent. */
export { hasEnded, isVacating, isWritingDurable, knowsDurable } from '../cluster/blocks/index.ts';
export { maxHoldings } from '../cluster/contract/index.ts';
export { knownDurable } from '../cluster/guarding/index.ts';
export { isDurableInheritable } from '../cluster/members/index.ts';
export type { DurableBinding, DurableChange } from '../estate/changes.ts';
export {
  applyDurable,
  bindingsOf,
  durableCount,
  durableKey,
  escapeName,
  isReleaseConfirmed,
  maxDurable,
  maxWeightWithNames,
  nameHashOf,
  namesOf,
  weightOf,
} from '../estate/durable.ts';
