/**
 * Owns: copies of the replicated set that nodes with equal entries share.
 * May call: no other module.
 * Never: let a node read an entry that has not reached it.
 */

export { Shelf } from './replicaCache.ts';
export { SharedReplica } from './sharedReplica.ts';
