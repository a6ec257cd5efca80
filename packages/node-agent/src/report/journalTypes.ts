/** What an operator wants to know of. The log, `hedgerow events`, the local API and programs have the same entries. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { RecordId } from '@hedgerow/core/entries';

/** What an entry is about: a stable word for programs. */
export type EntryCode =
  /** This node is ready, cut off, in quarantine... */
  | 'state'
  /** A block of this node takes new addresses, or takes none any more. */
  | 'block'
  /** Space went from one member to another. */
  | 'space'
  | 'guardians'
  | 'pool'
  /** Somebody belongs to the cluster now, or does not any more. */
  | 'member'
  /** A member is not heard, or is heard again. */
  | 'peer'
  | 'waiting'
  | 'alarm';

/** One thing that happened. */
export interface JournalEntry {
  /** Counts from 1 since the agent started. */
  readonly number: number;
  /** ISO 8601, by the wall clock of this host. */
  readonly time: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly code: EntryCode;
  readonly message: string;
  /** What an earlier entry of this code spoke of is over. */
  readonly isOver?: true;
  /** Whom it is about. */
  readonly member?: MemberId;
  readonly pool?: string;
  readonly prefix?: string;
  /** Of a dispute: the records that contradict each other. */
  readonly records?: readonly RecordId[];
  /** Of an `alarm` or `waiting` entry: its code and cause in the diagnostics catalogue, and the page that says what to do. */
  readonly diagnostic?: string;
  readonly cause?: string;
  readonly runbook?: string;
}

/** An entry before it is written. */
export type News = Omit<JournalEntry, 'number' | 'time'>;
