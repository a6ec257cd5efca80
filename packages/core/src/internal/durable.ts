/** Durable addresses in the register, for the agent. */
export { hasEnded, isVacating, isWritingDurable, knowsDurable } from '../cluster/blocks/index.ts';
export { mostHoldings } from '../cluster/contract/index.ts';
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
  mostWeightWithNames,
  nameHashOf,
  namesOf,
  weightOf,
} from '../estate/durable.ts';
