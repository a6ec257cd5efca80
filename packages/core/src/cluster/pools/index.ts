/**
 * Owns: the pool properties that this node applies.
 * May call: nobody.
 * Tells by: the event and the internal event `pools`.
 * Never: add a pool. The keystone's owner does that, in the module `exchange`.
 */
export { poolsDue } from './poolsDue.ts';
