/** The tasks of every kind of agent, and the order in which all tasks start and stop. */

import type { Parts } from './runtime/parts.ts';
import type { Task, Tasks } from './runtime/tasks.ts';
import { announceAddresses } from './tasks/announcing.ts';
import { maintainContacts } from './tasks/contacts.ts';
import { watchClonesAndCopies } from './tasks/copies.ts';
import { runEffects } from './tasks/effects.ts';
import { watchIsolation, watchUnreachable } from './tasks/forgetAfter.ts';
import { answerRequests, resendKeys } from './tasks/peerMessages.ts';
import { publishRestrictions } from './tasks/publishRestrictions.ts';
import { reserveDiskSpace } from './tasks/reserveDiskSpace.ts';
import { createStatusPublisher } from './tasks/statusPublisher.ts';
import { watchDuplicates } from './tasks/watchDuplicates.ts';
import { watchSlowness } from './tasks/watchSlowness.ts';

/** Creates the tasks that other code reads or calls. */
export function memberTasks(parts: Parts): Tasks {
  const baseTasks = {
    announcer: announceAddresses(parts),
    statusPublisher: createStatusPublisher(parts),
    copies: watchClonesAndCopies(parts),
  };
  return {
    ...baseTasks,
    requests: answerRequests(parts),
    effects: runEffects(parts, baseTasks),
    contacts: maintainContacts(parts),
    duplicates: watchDuplicates(parts, baseTasks),
    forgetting: watchUnreachable(parts),
    isolation: watchIsolation(parts),
  };
}

/** Starts the tasks of the member and of its features. Returns the function that stops them. */
export function startTasks(parts: Parts, startReducer: () => void): () => void {
  const { tasks } = parts;
  const ofFeatures = parts.features.map((feature) => feature.tasks?.() ?? {});
  const startOrder: readonly Task[] = [
    ...ofFeatures.flatMap(({ beforeReducer = [] }) => beforeReducer),
    tasks.statusPublisher,
    tasks.requests,
    tasks.effects,
    { start: startReducer },
    ...ofFeatures.flatMap(({ afterReducer = [] }) => afterReducer),
    tasks.contacts,
    tasks.copies,
    tasks.announcer,
    tasks.duplicates,
    tasks.forgetting,
    tasks.isolation,
    resendKeys(parts),
    publishRestrictions(parts),
    reserveDiskSpace(parts),
    watchSlowness(parts),
  ];
  for (const task of startOrder) task.start?.();
  const last = [tasks.statusPublisher, ...ofFeatures.flatMap(({ lastToStop = [] }) => lastToStop)];
  return () => {
    for (const task of [...startOrder.filter((each) => !last.includes(each)), ...last])
      task.stop?.();
  };
}
