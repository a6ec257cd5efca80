/**
 * The ownership view that follows from all records.
 * @module
 */

export type { Certified } from './records.ts';
export type {
  Added,
  Contender,
  Dispute,
  Ownership,
  OwnershipView,
  RecordStatus,
  ViewChange,
} from './types.ts';
export { createView, type ViewOptions } from './view.ts';
