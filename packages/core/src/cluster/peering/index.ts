/**
 * Owns: the choice of the members that this node stays connected to.
 * May call: members, guarding.
 * Emits: the effect `peers`.
 * Never: decide what is sent over a connection.
 */
export { markPeersStale, updatePeers } from './peers.ts';
