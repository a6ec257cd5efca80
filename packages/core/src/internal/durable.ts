/** Durable addresses in the register, for the agent. */
export {
  hasSelfDeparted,
  isWithdrawingForLeave,
  isWritingDurable,
  mayChangeDurable,
} from '../cluster/blocks/index.ts';
export { maxHoldings } from '../cluster/contract/index.ts';
export { knownDurableCount } from '../cluster/guarding/index.ts';
export { canInheritDurableAddresses } from '../cluster/members/index.ts';
export type { DurableBinding, DurableChange } from '../estate/changes.ts';
export {
  applyDurableChange,
  bindingsOf,
  durableAddressCount,
  durableKey,
  escapeName,
  estateWeight,
  isReleaseConfirmed,
  maxDurableAddresses,
  maxEstateWeightForNames,
  nameHashOf,
  namesOf,
} from '../estate/durable.ts';
