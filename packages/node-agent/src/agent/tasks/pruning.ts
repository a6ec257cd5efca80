/** After a checkpoint, drops what the agent kept about the history that it replaces. */
import type { ClusterEvent } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { isRetired } from '@hedgerow/core/internal/checkpoint';
import { pruneTokens } from '../operations/tokens.ts';
import type { Parts } from '../runtime/parts.ts';

interface Pruning {
  taken(event: Extract<ClusterEvent, { type: 'checkpoint' }>): void;
  /** The shell has no input left. Before that, an update may be stored and not yet in the set, and compaction would lose it. */
  idle(): void;
}

/** Does nothing before a checkpoint is taken. */
export function createPruning(parts: Parts): Pruning {
  let isDue = false;
  return {
    taken({ generation, id, isChecked }) {
      isDue = true;
      parts.log.info({ generation, id, isRecomputed: isChecked }, 'took a checkpoint');
    },
    idle() {
      if (!isDue) return;
      isDue = false;
      prune(parts);
    },
  };
}

function prune(parts: Parts): void {
  const { env, state, log, departures } = parts;
  parts.lateStore.flush();
  parts.compact();
  parts.votes.prune();
  for (const peer of parts.guests.takeAdmitted()) void parts.transport.disconnect(peer);
  const retired = (member: MemberId): boolean => isRetired(env.replica, member);
  parts.preSharedKeys.prune(retired);
  for (const member of departures.forgets.keys())
    if (retired(member)) departures.forgets.delete(member);
  const pruned = pruneTokens(state.store, retired, env.wallMs ?? Date.now());
  if (!pruned.ok) log.warn({ problem: pruned.error.message }, 'cannot remove old join tokens');
}
