/** The exchanges with other members that bypass the reducer. */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import * as z from 'zod';
import { answerQuery, decode } from '../addresses/addressQueries.ts';
import { handleLeaveOrder } from '../operations/departures.ts';
import { createJoinHandler } from '../operations/joinHandler.ts';
import { handleRevocation } from '../operations/members.ts';
import { answerPoolQuestion } from '../operations/poolPolls.ts';
import type { Parts } from '../runtime/parts.ts';
import type { RequestHandlers, Task, Tasks } from '../runtime/tasks.ts';
import { encodeOwnHealth } from '../status/nodeHealth.ts';
import { encodeOwnRoutes } from '../status/nodeRoutes.ts';
import { encodeOwnSummary } from '../status/nodeSummary.ts';
import { encodeOwnAlarms } from '../status/nodes.ts';
import { intervalTask } from './schedule.ts';

/** Creates the task that answers other members' requests. Once started, it answers until the transport stops. */
export function answerRequests(parts: Parts): Tasks['requests'] {
  let handlers: RequestHandlers | undefined;
  return {
    handlers: () => handlers,
    start() {
      handlers = {
        join: createJoinHandler(parts),
        nodeSummary: () => encodeOwnSummary(parts),
        alarms: () => encodeOwnAlarms(parts),
        routes: () => encodeOwnRoutes(parts),
        health: () => encodeOwnHealth(parts),
        query: async (question, from) =>
          answerOfFeatures(parts, question, from) ??
          answerWithoutNames(question) ??
          answerPoolQuestion(parts, question) ??
          answerQuery(parts, question),
        scan: async () => parts.features.find((feature) => feature.answerScan)?.answerScan?.(),
        handleOrder: (order) =>
          void (handleRevocation(parts, order) || handleLeaveOrder(parts, order)),
      };
    },
  };
}

function answerOfFeatures(
  parts: Parts,
  question: Uint8Array,
  from: MemberId,
): Uint8Array | undefined {
  for (const feature of parts.features) {
    const answer = feature.answer?.(question, from);
    if (answer !== undefined) return answer;
  }
  return undefined;
}

const dnsQuestionSchema = z.object({ type: z.enum(['names', 'changed']) });

/** Tells a host that this member has no containers with DNS names. Without a reply, the host would keep asking. */
function answerWithoutNames(question: Uint8Array): Uint8Array | undefined {
  return decode(dnsQuestionSchema, question) && Buffer.from('[]');
}

/**
 * Creates the task that resends this node's pre-shared keys to its peers at each heartbeat during a key rotation. A
 * short partition can lose the new key or its confirmation without ending the connection.
 */
export function resendKeys({ preSharedKeys, transport, shell }: Parts): Task {
  return intervalTask(shell.state.tuning.heartbeatMs, () => {
    const { encodedRing, keys } = preSharedKeys;
    if (encodedRing !== undefined && keys.length > 1) transport.sendKeys(encodedRing);
  });
}
