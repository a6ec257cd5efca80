/** The reports and methods for checkpoints. */

import type { Result } from '@hedgerow/core';
import type { NamedMember } from './members.ts';

/** The checkpoint that a node's replicated set starts from. */
export interface CheckpointReport {
  /** Counts checkpoints from 1; 0 before the first. */
  readonly generation: number;
  /** The checkpoint's id. Absent before the first checkpoint. */
  readonly id?: string;
  /** The entries in this node's logs, which the next checkpoint replaces. */
  readonly entries: number;
  /** The number of entries at which the next checkpoint is due. */
  readonly dueAt: number;
  /** True while the alarm `checkpoint` has the cause `overdue`. */
  readonly isOverdue: boolean;
  /** A checkpoint that other members offer and this node has not taken. */
  readonly offered?: {
    readonly generation: number;
    readonly id: string;
    readonly members: readonly NamedMember[];
  };
}

/** The agent's methods that confirm checkpoints. */
export interface CheckpointMethods {
  /**
   * Accepts a checkpoint that other members offer and this node cannot confirm by itself, and waits up to 5 s for the
   * result. Read the id on a member that you trust. Codes: `bad-option`, `not-offered`, `not-taken`.
   */
  takeCheckpoint(id: string): Promise<Result<CheckpointReport>>;
}
