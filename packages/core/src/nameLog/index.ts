/**
 * The name log: the replicated table behind all pools with `durable=only`. The safety argument is in
 * `docs/explanation/protocol/name-log.md`.
 * @module
 */
export { maxNames, maxRequestsPerBatch, maxValueBytes, maxVoters } from './limits.ts';
export { NameLog } from './nameLog.ts';
export { NameLogLoader } from './storage.ts';
export type {
  NameBinding,
  NameChange,
  NameCommand,
  NameLogOutput,
  NameLogStatus,
  NameLogView,
  NameOutcome,
  NameRequest,
  NameTableReader,
} from './types.ts';
export { isSameValue, withSortedKeys } from './values.ts';
