/** Whether a checkpoint is due, and what it waits for. Changes nothing. */

import { minVoters } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { entriesAfterCut } from '../../replica/checkpoints.ts';
import { checkpointTuning, type Env } from '../contract/index.ts';
import { currentMembers, type NodeContext } from '../members/index.ts';
import { type NodeState, sliceOf } from '../state/index.ts';
import { isForceForgotten } from './forgotten.ts';

/** The state of this node's checkpoints, as `status` shows it. */
export interface CheckpointStatus {
  /** The generation of this node's checkpoint, or 0 before the first checkpoint. */
  readonly generation: number;
  /** The id of this node's checkpoint, or an empty string before the first checkpoint. */
  readonly id: string;
  /** Entries since the last checkpoint, and how many make the next one due. */
  readonly entries: number;
  readonly dueAt: number;
  readonly isOverdue: boolean;
  /** A checkpoint that this node has downloaded and not taken, with the members that voted for it or report it. */
  readonly offered?: {
    readonly generation: number;
    readonly id: string;
    readonly members: readonly MemberId[];
  };
}

/**
 * The number of entries at which a checkpoint is due. It grows with the membership, so that the votes on one checkpoint
 * cannot make the next one due.
 */
function checkpointDueEntryCount({ state, env }: NodeContext): number {
  const members = env.replica.present.size;
  return Math.max(checkpointTuning(state.tuning).checkpointEntries + members, 4 * members);
}

/** True if the cluster is large enough for checkpoints, and the logs are long enough for the next one. */
export function isCheckpointDue(node: NodeContext): boolean {
  if (entriesAfterCut(node.env.replica) < checkpointDueEntryCount(node)) return false;
  return currentMembers(node).length >= minVoters;
}

/** The members that voted for a checkpoint or report that they have it. */
export function witnessesOf(
  { checkpoints }: NodeState,
  { checkpoint, voters }: { checkpoint: { readonly id: string }; voters: readonly MemberId[] },
): ReadonlySet<MemberId> {
  const matchingReports = [...(checkpoints?.reports ?? [])].filter(
    ([, { id }]) => id === checkpoint.id,
  );
  return new Set([...voters, ...matchingReports.map(([peer]) => peer)]);
}

/** True if this node refuses a checkpoint because it would undo a census, or only force-forgotten peers report it. */
export function isCheckpointRefused(node: NodeContext, id: string): boolean {
  const { reports = [], refusedIds } = sliceOf(node.state, 'checkpoints').checkpoints ?? {};
  if (refusedIds?.has(id)) return true;
  const sources = [...reports].filter(([, report]) => report.id === id);
  return sources.length > 0 && sources.every(([peer]) => isForceForgotten(node, peer));
}

/** Reports this node's checkpoint, and the progress towards the next. */
export function checkpointStatus(state: NodeState, env: Pick<Env, 'replica'>): CheckpointStatus {
  const node = { state, env };
  const { generation = 0, id = '' } = env.replica.checkpoint ?? {};
  const offered = state.checkpoints?.offered;
  return {
    generation,
    id,
    entries: entriesAfterCut(env.replica),
    dueAt: checkpointDueEntryCount(node),
    isOverdue: [...state.alarms.values()].some(({ cause }) => cause === 'overdue'),
    ...(offered && {
      offered: {
        generation: offered.checkpoint.generation,
        id: offered.checkpoint.id,
        members: [...witnessesOf(state, offered)].sort(),
      },
    }),
  };
}
