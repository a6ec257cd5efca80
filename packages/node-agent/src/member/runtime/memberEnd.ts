/** Records that this member left, was forgotten or was revoked, so that later starts and commands know it. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { detach } from '../../support/bugs.ts';
import type { OpenedState } from '../store/index.ts';
import type { Parts } from './parts.ts';

/** The note that marks a member that has left. Its state directory cannot be started again. */
const hasLeftNoteName = 'left';

/** The note that marks a member that was forgotten or revoked. */
const membershipEndNoteName = 'ended';

const hasLeftMessage = refusal('left', 'start', {}).error.message;

/** The reason that plugins report after the agent has stopped, if this member has left. See `checkNotLeft`. */
export function stopReason({ departures }: Pick<Parts, 'departures'>): string | undefined {
  return departures.leaveState === 'left' ? hasLeftMessage : undefined;
}

/** Refuses to start a member that has left, and closes any blocks that remain. Code: `left`. */
export async function checkNotLeft(
  parts: Pick<Parts, 'state' | 'blocks' | 'features'>,
): Promise<Result<void>> {
  const hasLeftNote = parts.state.store.note(hasLeftNoteName);
  if (!hasLeftNote.ok) return hasLeftNote;
  if (hasLeftNote.value === undefined) return ok(undefined);
  const message = parts.blocks.closeAll(hasLeftMessage);
  for (const feature of parts.features) await feature.onLeft?.();
  return message.ok ? refuse('left', message.value) : message;
}

/** How a membership ended. */
export type MembershipEnd = 'left' | 'forgotten' | 'revoked';

/** Stores that this member was forgotten or revoked, for commands that read the state directory without an agent. */
export function recordMembershipEnd(
  { state, log }: Pick<Parts, 'state' | 'log'>,
  { code }: Alarm,
): void {
  if (code !== 'forgotten' && code !== 'revoked') return;
  const noteResult = state.store.putNotes({ [membershipEndNoteName]: code });
  if (!noteResult.ok)
    log.warn({ problem: noteResult.error.message }, `cannot record that this host is ${code}`);
}

/**
 * Reads from the database whether this member left, was forgotten or was revoked. Returns undefined if its agent
 * recorded none of these.
 */
export function readMembershipEnd({
  store,
}: Pick<OpenedState, 'store'>): Result<MembershipEnd | undefined> {
  const storedEndNote = store.note(membershipEndNoteName);
  if (!storedEndNote.ok) return storedEndNote;
  if (storedEndNote.value === 'revoked' || storedEndNote.value === 'forgotten')
    return ok(storedEndNote.value);
  const left = store.note(hasLeftNoteName);
  return left.ok ? ok(left.value === undefined ? undefined : 'left') : left;
}

/** Records that this node has left, tells its features, and emits `left`. */
export function onLeft({
  departures,
  events,
  state,
  log,
  features,
}: Pick<Parts, 'departures' | 'events' | 'state' | 'log' | 'features'>): void {
  const noteResult = state.store.putNotes({ [hasLeftNoteName]: 'yes' });
  if (!noteResult.ok)
    log.warn({ problem: noteResult.error.message }, 'cannot record that this host left');
  departures.leaveState = 'left';
  for (const feature of features) detach(feature.onLeft?.());
  events.emit('left');
}
