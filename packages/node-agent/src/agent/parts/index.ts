/**
 * Owns: what a running agent is made of, and how it is put together.
 * May call: birth, entrance, machine, shell.
 * Tells by: what it returns: the parts.
 * Never: let anything happen: the shell is not connected yet.
 */
export { assemble, bytesOf, placeOf, restMsOf, runBlock } from './assemble.ts';
export { noteBlind } from './blind.ts';
export { isMigrating, storeForeign } from './foreign.ts';
export { type Held, heldInForce, storeHeld } from './held.ts';
export { hostsInPools } from './hostsInPools.ts';
export { listenOf } from './network.ts';
export { type Forgotten, nothingYet, type Parts } from './parts.ts';
export { poolsHere, withoutHostsHere } from './poolsHere.ts';
