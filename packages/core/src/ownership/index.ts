/**
 * The ownership view that follows from all records.
 * @module
 */

export type {
  Contender,
  Dispute,
  Ownership,
  OwnershipView,
  ViewChange,
} from './types.ts';
export { createView, type ViewOptions } from './view.ts';
