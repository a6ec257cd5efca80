/** Keeps the alarm `storage` raised while this node cannot store its votes as a guardian. */
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import { alarmFor } from '../audience.ts';
import type { Parts } from '../runtime/parts.ts';
import { intervalTask } from './schedule.ts';

/** The time from a failed write to a test write, in milliseconds. It exceeds a proposer's longest pause by default. */
const retryMs = 15_000;

/** Receives the failures of a guardian's writes, until `stop`. */
export interface FailedVotes {
  report(detail: string): void;
  alarms(): readonly Alarm[];
  stop(): void;
}

/**
 * Creates the task. It has no timer until a vote fails. A test write clears the alarm, because a proposer does not
 * repeat a request that other guardians have decided, and an idle cluster sends no new one.
 */
export function watchFailedVotes(
  parts: Pick<Parts, 'events' | 'audience' | 'options' | 'state'>,
): FailedVotes {
  const { events, state } = parts;
  let isStopped = false;
  let alarms: readonly Alarm[] = [];
  const timer = intervalTask(retryMs, () => {
    // The value changes, because SQLite may skip a write that changes nothing.
    if (!state.store.putNotes({ 'test write': String(Date.now()) }).ok) return;
    alarms = [];
    timer.stop();
  });
  return {
    alarms: () => alarms,
    report(detail) {
      if (isStopped) return;
      const storageAlarm = alarm('storage', 'vote-failed', { detail });
      const isNew = alarms.length === 0;
      alarms = [storageAlarm];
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
