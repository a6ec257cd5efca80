/**
 * Owns: the addresses that containers on this node request, the ranges that it requests by name, and why one has not arrived.
 * May call: blocks, exchange, members, recovery, register, supply, writes.
 * Never: decide who owns a block.
 */
export { freeRangesWakeMs, onFreeRangeRefused, seekFreeRanges } from './freeRanges.ts';
export { onDoubtPins, onEndKnownPins, onInheritBlock } from './inherit.ts';
export { ensureNamedRanges } from './namedRanges.ts';
export {
  expireRequests,
  onAddressRequested,
  onRequestRefused,
  requestsWakeMs,
} from './requests.ts';
