/**
 * Owns: the addresses that containers on this node request, and why one has not arrived.
 * May call: blocks, exchange, members, recovery, register, supply.
 * Never: decide who owns a block.
 */
export {
  expireRequests,
  onAddressRequested,
  onRequestRefused,
  requestsWakeMs,
} from './requests.ts';
