/** The exchanges with other members that bypass the reducer. */

import { answerQuery } from '../operations/addressQueries.ts';
import { type LeaveCallees, obeyLeave } from '../operations/departures.ts';
import { hearRevocation } from '../operations/members.ts';
import { answerLook } from '../operations/migratingMembers.ts';
import type { Parts } from '../runtime/parts.ts';
import type { RequestHandlers, Task, Tasks } from '../runtime/tasks.ts';
import { aboutOf } from '../status/about.ts';
import { routesToTell } from '../status/nodeRoutes.ts';
import { alarmsToTell } from '../status/nodes.ts';
import { every } from './schedule.ts';

/** Creates the task that answers other members' requests. Once started, it answers until the transport stops. */
export function answerRequests(
  parts: Parts,
  tasks: LeaveCallees & Pick<Tasks, 'dns'>,
): Tasks['requests'] {
  let handlers: RequestHandlers | undefined;
  return {
    handlers: () => handlers,
    start() {
      handlers = {
        about: () => aboutOf(parts),
        alarms: () => alarmsToTell(parts),
        routes: () => routesToTell(parts),
        query: async (question, from) =>
          tasks.dns.answer(question, from) ?? answerQuery(parts, question),
        look: () => answerLook(parts),
        obey: (order) => void (hearRevocation(parts, order) || obeyLeave(parts, tasks, order)),
      };
    },
  };
}

/**
 * While a rotation is open, tells the connected members this node's keys at each heartbeat. That repeats both the new key and its
 * confirmation, which a short partition can lose without ending a connection.
 */
export function repeatKeys({ preSharedKeys, transport, shell }: Parts): Task {
  return every(shell.state.tuning.heartbeatMs, () => {
    const { told, keys } = preSharedKeys;
    if (told !== undefined && keys.length > 1) transport.tellKeys(told);
  });
}
