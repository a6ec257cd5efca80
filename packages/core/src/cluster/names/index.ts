/**
 * Owns: the cluster-wide table of sticky names and their addresses, for pools of single-address blocks.
 * May call: members, supply.
 * Notifies: the agent, with the event `names`.
 * Never: decide who owns an address. A wrong or missing binding can lose a name's address, but cannot duplicate it.
 */
export { onStickyRefused } from './awaited.ts';
export { nameListsOf } from './lists.ts';
export { compareNameTables, onNamesMessage } from './replicate.ts';
export { advanceNames, namesWakeMs } from './schedule.ts';
export { bindingsOf, isClusterSticky, stickyBindingAt } from './table.ts';
export { onFindVm, onVmFound, vmReportsOf } from './vmLookup.ts';
