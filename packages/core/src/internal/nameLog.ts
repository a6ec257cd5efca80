/** The replicated table of the pools with `durable=only`, for the agent. */
export type {
  NameBinding,
  NameChange,
  NameCommand,
  NameLogIdentity,
  NameLogOutput,
  NameLogStatus,
  NameLogView,
  NameOutcome,
  NameRefusal,
  NameRequest,
  NameTableReader,
} from '../nameLog/index.ts';
export {
  isSameValue,
  maxNames,
  maxRequestsPerBatch,
  maxValueBytes,
  maxVoters,
  NameLog,
  NameLogLoader,
  withSortedKeys,
} from '../nameLog/index.ts';
