/**
 * Owns: which name each address of a sticky pool of single-address blocks is kept for, on all nodes.
 * May call: members, supply.
 * Tells by: the event `names`.
 * Never: decide who owns an address. A wrong or missing binding costs a name its address, and duplicates none.
 */
export { onKeptRefused } from './awaited.ts';
export { namesDue, namesWakeMs } from './due.ts';
export { nameListsOf } from './lists.ts';
export { compareNames, onNames } from './spread.ts';
export { bindingsOf, isFollowing, keptAt } from './table.ts';
export { onFindVm, onVmFound, vmReportsOf } from './vmLookup.ts';
