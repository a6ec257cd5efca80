/** Keeps the alarm `storage` raised while this node cannot store its votes as a guardian. */
import { alarm } from '@hedgerow/core/internal/diagnostics';
import { alarmFor } from '../audience.ts';
import type { Parts } from '../runtime/parts.ts';
import { intervalTask } from './schedule.ts';

/** The time from a failed write to a test write, in milliseconds. It exceeds a proposer's longest pause by default. */
const retryMs = 15_000;

/** Receives the failures of a guardian's writes, until `stop`. */
export interface FailedVotes {
  report(detail: string): void;
  stop(): void;
}

/**
 * Creates the task. It has no timer until a vote fails. A test write clears the alarm, because a proposer does not
 * repeat a request that other guardians have decided, and an idle cluster sends no new one.
 */
export function watchFailedVotes(
  parts: Pick<Parts, 'events' | 'audience' | 'options' | 'reports' | 'state'>,
): FailedVotes {
  const { events, reports, state } = parts;
  let isStopped = false;
  const timer = intervalTask(retryMs, () => {
    // The value changes, because SQLite may skip a write that changes nothing.
    if (!state.store.putNotes({ 'test write': String(Date.now()) }).ok) return;
    reports.failedVotes = [];
    timer.stop();
  });
  return {
    report(detail) {
      if (isStopped) return;
      const storageAlarm = alarm('storage', 'vote-failed', { detail });
      const isNew = !reports.failedVotes?.length;
      reports.failedVotes = [storageAlarm];
      timer.stop();
      timer.start();
      if (isNew) events.emit('alarm', alarmFor(parts, storageAlarm));
    },
    stop() {
      isStopped = true;
      timer.stop();
    },
  };
}
