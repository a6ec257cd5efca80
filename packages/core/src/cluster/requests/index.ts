/**
 * Owns: the addresses that containers on this node request, and why one has not arrived.
 * May call: blocks, exchange, members, recovery, register, supply.
 * Never: decide who owns a block.
 */
export { onRequested, onRequestRefused, requestsDue, requestsWakeMs } from './requests.ts';
