/**
 * Answers joins, and raises the cluster's feature level for its first ephemeral member.
 *
 * Guarantees: only a node that would otherwise be admitted raises the level. Its token is checked again afterwards, and
 * is used only by the admission.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Result } from '@hedgerow/core';
import { answerJoin, lacksLevel } from '../admission/answerJoin.ts';
import type { Parts } from '../runtime/parts.ts';
import type { RequestHandlers } from '../runtime/tasks.ts';
import { hasHighestLevel, refuseUnconfirmedLevel, requestLevel } from './featureLevel.ts';

const feature = 'An ephemeral member';
/** The sponsor waits this many milliseconds for the level, well within the time limit of a join exchange. */
const levelWaitMs = 3_000;

/** Creates the handler of joins. */
export function createJoinHandler(parts: Parts): RequestHandlers['join'] {
  // Nodes that join together share one request, which may dial every member.
  let request: Promise<Result<void>> | undefined;
  return async (peer, question, remoteAddress) => {
    const hasLevel = question.ephemeral === true && hasHighestLevel(parts);
    const answer = answerJoin(parts, peer, question, remoteAddress, { hasLevel });
    if (answer !== lacksLevel) return answer;
    request ??= requestLevel(parts, feature).finally(() => {
      request = undefined;
    });
    const outcome = await Promise.race([request, sleep(levelWaitMs, undefined, { ref: false })]);
    if (parts.shell.isStopped) return lacksLevel;
    if (hasHighestLevel(parts))
      return answerJoin(parts, peer, question, remoteAddress, { hasLevel: true });
    const { error } = outcome?.ok === false ? outcome : refuseUnconfirmedLevel(parts, feature);
    return { kind: 'refused', code: error.code, message: error.message };
  };
}
