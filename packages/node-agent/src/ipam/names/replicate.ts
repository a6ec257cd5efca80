/** Connects the name log's replica to the transport, and to the agent's events and logger. */
import type { NameChange } from '@hedgerow/core/internal/nameLog';
import type { DurableEvent } from '../../contract/durable.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { eachInTurns } from '../../support/turns.ts';
import { sharedNamesOf } from '../state.ts';
import { allocationFor } from './methods.ts';

/** Creates the task that runs this node's replica of the name log. */
export function replicateNames(parts: Parts): Task {
  const { events, transport, log } = parts;
  const sharedNames = sharedNamesOf(parts);
  const refresh = (): void => sharedNames.refresh();
  let reportQueue = Promise.resolve();
  return {
    start() {
      events.on('pools', refresh);
      events.on('members', refresh);
      sharedNames.start({
        send: (to, frame) => transport.sendNameLog(to, frame),
        onChanges(changes) {
          // A listener that throws must not end the reports of later changes.
          reportQueue = reportQueue
            .then(() => report(parts, changes))
            .catch((error: Error) =>
              log.error({ error: error.stack }, 'a listener of the event "durable" failed'),
            );
        },
        onStatus: parts.tasks.statusPublisher.publishSoon,
        fail(error) {
          log.error(
            { error: error.stack },
            'the name log stopped because its internal state is inconsistent; please report it',
          );
          events.emit('failed', error);
        },
      });
    },
    stop() {
      events.off('pools', refresh);
      events.off('members', refresh);
      sharedNames.stop();
    },
  };
}

async function report(parts: Parts, changes: readonly NameChange[]): Promise<void> {
  const all: DurableEvent[] = [];
  const at = new Date().toISOString();
  const isWatched = parts.events.listenerCount('durable') > 0;
  await eachInTurns(changes, (change) => {
    // The value stays out of the log, because it may hold secrets.
    const { type, pool, address, name, revision } = change;
    if (isWatched) all.push({ type, ...allocationFor(parts, change) });
    parts.log.info(
      { code: type, at, pool, address, name, revision, durable: true },
      `address ${type}`,
    );
  });
  if (isWatched) parts.events.emit('durable', all);
}
