/**
 * The entries of the event log for operators. The log, `hedgerow events`, the local API and programs all get the same
 * entries.
 */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { RecordId } from '@hedgerow/core/internal/entries';

/** The stable code of an event, for programs. */
export type EntryCode =
  /** This node's state changed, for example to ready, isolated or quarantined. */
  | 'state'
  /** This node started or stopped allocating from a block. */
  | 'block'
  /** Space went from one member to another. */
  | 'space'
  | 'guardians'
  | 'pool'
  /** A member joined the cluster, or is no longer part of it. */
  | 'member'
  /** A member became unreachable, or reachable again. */
  | 'peer'
  | 'waiting'
  | 'alarm';

/** One entry of the event log. */
export interface JournalEntry {
  /** The entry's sequence number, which begins at 1 each time the agent starts. */
  readonly number: number;
  /** When the event occurred, in ISO 8601, by the wall clock of this host. */
  readonly time: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly code: EntryCode;
  readonly message: string;
  /** The condition that an earlier entry with this code reported has cleared. */
  readonly isOver?: true;
  /** The member that the event concerns. */
  readonly member?: MemberId;
  readonly pool?: string;
  readonly prefix?: string;
  /** For a dispute: the conflicting records. */
  readonly records?: readonly RecordId[];
  /** For an `alarm` or `waiting` entry: its code and cause in the diagnostics catalogue, and its runbook. */
  readonly diagnostic?: string;
  readonly cause?: string;
  readonly runbook?: string;
}

/** An entry of the event log that has no number and time yet. */
export type JournalEvent = Omit<JournalEntry, 'number' | 'time'>;
