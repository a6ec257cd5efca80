/** What the agent tells of itself, to plugins, to programs and to the journal, whenever something may have changed. */
import type { Parts } from '../runtime/parts.ts';
import { readinessOf, statusOf } from '../status/reports.ts';
import { createStatusEvents } from './statusEvents.ts';
import { watchedMembers } from './watched.ts';

/** Plugins learn of a change in what the agent waits for within this time. Milliseconds. */
const tellDelayMs = 50;
/** Where that takes long it is done less often: at most this share of the time goes into it. */
const tellingShare = 0.05;

/** Keeps agent.json true: plugins read there why nothing is free. */
export interface Telling {
  /** Before anything else is done. */
  readonly now: () => void;
  /** A moment later, with all that comes until then. */
  readonly soon: () => void;
  readonly stop: () => void;
}

/** The same status goes to plugins, to programs as events, and to the journal. */
export function createTelling(parts: Parts): Telling {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  let delayMs = tellDelayMs;
  const emit = createStatusEvents(parts.events);
  const watched = watchedMembers(parts);
  function tell(): void {
    clearTimeout(timer);
    timer = undefined;
    const startMs = performance.now();
    const among = watched();
    const status = statusOf(parts, among);
    parts.runDirectory.setReadiness(readinessOf(parts, status));
    emit(status);
    parts.journal.look(status, parts.env.nowMs, among);
    delayMs = Math.max(tellDelayMs, (performance.now() - startMs) / tellingShare);
  }
  return {
    now: tell,
    soon: () => {
      if (!isStopped) timer ??= setTimeout(tell, delayMs);
    },
    stop: () => {
      // The last inputs come after this, and what plugins are told in the end stays.
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
