/**
 * Owns: the pool properties that this node applies.
 * May call: no other module.
 * Notifies: the agent with the event `pools`, and other modules with the internal event of that name.
 * Never: add a pool. The keystone's owner does that, in the module `exchange`.
 */
export { applyPools, nameRanges } from './applyPools.ts';
export { obeyedPools } from './restrictions.ts';
