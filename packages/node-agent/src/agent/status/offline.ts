/** What the status says about offline blocks. */
import type { Waiting } from '@hedgerow/core/cluster';
import { waiting } from '@hedgerow/core/internal/diagnostics';
import { isServingOffline, offlineBlocksOf, offlineTerm } from '@hedgerow/core/internal/offline';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';

/** Empty on a node without the option. */
export function offlineStatus({ shell: { state }, env }: Parts): Pick<Status, 'offline'> {
  const wanted = state.offline?.count ?? 0;
  if (wanted === 0) return {};
  const blocks = offlineBlocksOf(state, env);
  const term = blocks.length === 0 ? ({ state: 'unconfirmed' } as const) : offlineTerm(state, env);
  const until = 'untilMs' in term ? { until: isoTime(term.untilMs) } : {};
  const valid = isServingOffline(state) ? 'in-use' : 'standby';
  return {
    offline: { wanted, blocks, state: term.state === 'valid' ? valid : term.state, ...until },
  };
}

/** Why a start that has offline blocks does not use them. */
export function waitingForOffline({ shell: { state }, env }: Parts): readonly Waiting[] {
  if (state.booted || offlineBlocksOf(state, env).length === 0) return [];
  const term = offlineTerm(state, env);
  if (term.state === 'expired')
    return [waiting('start', 'offline-expired', { time: isoTime(term.untilMs) })];
  if (term.state !== 'clock-behind') return [];
  return [waiting('start', 'offline-clock', { time: isoTime(term.seenAtMs) })];
}

/** The latest time that a `Date` can hold. A very long hold-down ends after it. */
const lastMs = 8.64e15;

function isoTime(ms: number): string {
  return new Date(Math.min(ms, lastMs)).toISOString().replace(/\.\d+Z$/, 'Z');
}
