/** The state of making and taking checkpoints. None of it is stored. Times are monotonic milliseconds. */

import type { Checkpoint, CheckpointBase } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import type { SuccessorContent } from '../../replica/adopt.ts';
import type { CheckpointCarryOver } from '../../replica/checkpoints.ts';
import type { Work } from '../../work.ts';

/** Which checkpoint a peer has. Before the first, the generation is 0 and the id is empty. */
export interface CheckpointReport {
  readonly id: string;
  /** The generation of the peer's checkpoint. It is absent if the peer has sent only the checkpoint's id. */
  readonly generation?: number;
  /** The earliest time at which this node may request the checkpoint from this peer. */
  askAtMs: number;
}

/** A checkpoint that is arriving in parts. */
export interface CheckpointDownload {
  readonly peer: MemberId;
  readonly id: string;
  readonly parts: Uint8Array[];
  offset: number;
  untilMs: number;
}

/** A downloaded checkpoint that this node could not compute itself. */
export interface OfferedCheckpoint {
  readonly checkpoint: Checkpoint;
  /** The members whose votes the checkpoint carries. */
  readonly voters: readonly MemberId[];
  /**
   * How many of the voters are independent, by the base's admissions: a sponsor and the members that it admitted count
   * once.
   */
  readonly independent: number;
  /** Since when no quorum of this node's guardians has reported another checkpoint. */
  unopposedSinceMs?: number | undefined;
  /**
   * Since when this node has continuously had a downloaded checkpoint that it could not compute. A newer download does
   * not reset this time.
   */
  readonly sinceMs: number;
}

/** A proposal's base, as this node computed it. `isHarmless` is absent until this node has considered supporting it. */
export interface ComputedProposalBase {
  readonly base: CheckpointBase;
  isHarmless?: boolean;
}

/** A node's in-memory state for proposing, downloading and taking checkpoints. */
export interface CheckpointState {
  /** The checkpoint that each connected peer reports. */
  readonly reports: Map<MemberId, CheckpointReport>;
  download?: CheckpointDownload | undefined;
  offered?: OfferedCheckpoint | undefined;
  /**
   * The checkpoint that this node is adopting. It is being stored, or is stored and waits for another disk write to
   * end.
   */
  taking?:
    | {
        readonly checkpoint: Checkpoint;
        readonly isChecked: boolean;
        isStored: boolean;
        /**
         * True while this node postpones storing the checkpoint. It must first copy into its own log the entries that
         * retiring members published after the cut.
         */
        isDeferred?: boolean;
        /** How many writes have copied entries that retiring members published after the cut into this node's log. */
        rescues?: number;
      }
    | undefined;
  /** The proposed bases that this node has computed, by id. */
  readonly computed: Map<string, ComputedProposalBase>;
  /** The voters of every base that was computed in this generation, by its id. */
  readonly voters: Map<string, readonly MemberId[]>;
  /** The ids of the proposed bases that this node has refused to support, so that it does not compute them again. */
  rejected?: ReadonlySet<string> | undefined;
  /** Proposed cuts for which this node computed a different id than their proposal has. */
  readonly wrongCuts: Set<Uint8Array>;
  /**
   * For each member whose proposed cut turned out to be wrong: the time before which this node computes no more of its
   * proposals.
   */
  readonly computeAtMs: Map<MemberId, number>;
  /** How many rounds of this generation this node has supported, and when it may support the next. */
  supported?: { readonly rounds: number; readonly nextAtMs: number } | undefined;
  /** After a failed write, no checkpoint is stored before this time. */
  retryAtMs: number;
  /** This node neither proposes nor votes on a checkpoint before this time. */
  notBeforeMs: number;
  /** Before this time, the next checkpoint can only be an early one. */
  regularAtMs: number;
  /** The members at the last heartbeat, and at the one before. Both are empty in a cluster without ephemeral members. */
  recentMembers: ReadonlySet<MemberId>;
  earlierMembers: ReadonlySet<MemberId>;
  /** Since when a checkpoint has been due. */
  dueSinceMs?: number | undefined;
  /** When this node will propose a checkpoint, unless the voting round `round` ends in a decision first. */
  turn?: { readonly round: number; readonly atMs: number } | undefined;
  /**
   * The size of the replicated set when checkpoints were last checked. If it stays the same, the next check is at
   * `lookAtMs`.
   */
  lookedAtSize: number;
  lookAtMs: number;
  /** The unfinished computations, oldest first. Their type cannot name `Turn`, which contains this state. */
  readonly jobs: CheckpointJob<never>[];
  /** How many entries a job handles in one step. More stall the agent for longer, and fewer cost more steps. */
  itemsPerStep: number;
  /** The ids of the checkpoints that peers report, and that this node refuses because they would undo a census. */
  readonly refusedIds: Set<string>;
  /** New entries cause no check before this time. */
  pausedUntilMs: number;
  /** The base that this node has computed for one of its turns to propose. */
  draft?:
    | {
        readonly turn: CheckpointState['turn'];
        readonly computed: ComputedProposalBase | undefined;
      }
    | undefined;
  /** The content that continues from the checkpoint that this node is adopting, once it is built. */
  successor?: SuccessorContent | undefined;
  /** What is being stored with that checkpoint. While it is set, no `persist` starts. */
  carried?: CheckpointCarryOver | undefined;
}

/** A long computation. Its result is what the step in which it ends must do. */
export type CheckpointJob<Turn> = Work<(turn: Turn) => void>;

/**
 * True while this node has downloaded, but not adopted, a checkpoint with several independent voters. A sponsor and the
 * members that it admitted count as one voter. This node's member list and view are then out of date, so it must draw
 * no conclusion from a member's silence.
 */
export function isSetOutdated(state: {
  readonly checkpoints?: { readonly offered?: Pick<OfferedCheckpoint, 'independent'> | undefined };
}): boolean {
  return (state.checkpoints?.offered?.independent ?? 0) > 1;
}

/**
 * True while this node has downloaded a checkpoint, but not adopted it. The checkpoint may be genuine even if one
 * sponsor admitted all its voters.
 */
export function hasUnadoptedCheckpoint(state: Parameters<typeof isSetOutdated>[0]): boolean {
  return state.checkpoints?.offered !== undefined;
}
