/** Durable addresses in the register, for the agent. */
export {
  hasSelfDeparted,
  isVacating,
  isWritingDurable,
  mayChangeDurable,
} from '../cluster/blocks/index.ts';
export { maxHoldings } from '../cluster/contract/index.ts';
export { knownDurableCount } from '../cluster/guarding/index.ts';
export { isDurableInheritable } from '../cluster/members/index.ts';
export type { DurableBinding, DurableChange } from '../estate/changes.ts';
export {
  applyDurable,
  bindingsOf,
  durableCount,
  durableKey,
  escapeName,
  estateWeight,
  isReleaseConfirmed,
  maxDurable,
  maxWeightWithNames,
  nameHashOf,
  namesOf,
} from '../estate/durable.ts';
