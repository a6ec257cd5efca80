/** Records that this member left, was forgotten or was revoked, so that later starts and commands know it. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Alarm, stillUsed } from '@hedgerow/core/cluster';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import type { State } from '../../store/index.ts';
import type { Parts } from './parts.ts';

/** Note of a node that has left: its state is spent. */
const leftNote = 'left';

/** Note of a node whose member ended by the word of others. */
const endNote = 'ended';

const leftText = refusal('left', 'start', {}).error.message;

/** What a stopping agent leaves to say for whoever asks later, if its member ended; see `checkNotLeft`. */
export function lastWords({ departures }: Pick<Parts, 'departures'>): string | undefined {
  return departures.own === 'left' ? leftText : undefined;
}

/**
 * Refuses a state whose member has left: nothing is left to run. What lies in the run directory all the same is closed,
 * and plugins are told why. Code: `left`.
 */
export function checkNotLeft(parts: Pick<Parts, 'state' | 'runDirectory' | 'pools'>): Result<void> {
  const { state, runDirectory } = parts;
  const left = state.store.note(leftNote);
  if (!left.ok) return left;
  if (left.value === undefined) return ok(undefined);
  const found = runDirectory.found();
  if (!found.ok) return found;
  const blocks = found.value;
  for (const block of blocks) runDirectory.close(block);
  const live = stillUsed(blocks, true);
  const message = live === '' ? leftText : `${leftText} ${live}.`;
  const pools = Object.fromEntries(parts.pools.map(({ name }) => [name, { reason: message }]));
  const confirmed = runDirectory.problems().length === 0;
  runDirectory.setReadiness({ ready: false, confirmed, reasons: [message], pools });
  return refuse('left', message);
}

/** How a member came to its end. */
export type MemberEnd = 'left' | 'forgotten' | 'revoked';

/** Notes what is true for ever, for whoever looks into the state directory while no agent runs. */
export function noteEnd({ state, log }: Parts, { code }: Alarm): void {
  if (code !== 'forgotten' && code !== 'revoked') return;
  const noted = state.store.putNotes({ [endNote]: code });
  if (!noted.ok)
    log.warn({ problem: noted.error.message }, `cannot record that this node is ${code}`);
}

/** How the member of this state ended, as far as its agent knew; undefined for one that lives. */
export function endOf({ store }: Pick<State, 'store'>): Result<MemberEnd | undefined> {
  const ended = store.note(endNote);
  if (!ended.ok) return ended;
  if (ended.value === 'revoked' || ended.value === 'forgotten') return ok(ended.value);
  const left = store.note(leftNote);
  return left.ok ? ok(left.value === undefined ? undefined : 'left') : left;
}

/** This node has left. */
export function onLeft({ departures, events, state, log, routes }: Parts): void {
  const noted = state.store.putNotes({ [leftNote]: 'yes' });
  if (!noted.ok) log.warn({ problem: noted.error.message }, 'cannot record that this node left');
  departures.own = 'left';
  void routes?.remove();
  events.emit('left');
}
