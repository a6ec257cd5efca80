/**
 * Allocates addresses without an embedded agent. Like the CNI plugin, it uses the run directory of the machine's agent, so it works
 * while that agent is busy, upgrading or down. It loads only the code for the run directory.
 *
 * @module node-agent/allocator
 */
export { must, type Refusal, RefusalError, type Result } from '@hedgerow/core';
export type {
  AddressOptions,
  Allocation,
  AllocationRefusal,
  AllocationRequest,
  Allocator,
  AllocatorOptions,
  AttachmentId,
  Held,
  Holder,
  OpenPoolInfo,
} from '../../contract/allocator.ts';
export { openAllocator } from './allocator.ts';
