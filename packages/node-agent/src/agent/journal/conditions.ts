/** What lasts: somebody is not heard, something is waited for, an alarm stands. It has a beginning and an end. */

import { identityOf } from '@hedgerow/core/internal/diagnostics';
import type { News } from '../../contract/journal.ts';
import type { Status } from '../../contract/status.ts';
import { shortId } from '../../support/text.ts';

/** Something that lasts, while it does. */
export interface Condition {
  readonly begins: News;
  /** What is said when it is over. */
  readonly ends: string;
  /** Whether it is over as `ends` says; by default it is. A member that is forgotten is no more missed, and not heard. */
  readonly isEnded?: (status: Status) => boolean;
  /** Shorter ones are nobody's concern. Milliseconds. */
  readonly patienceMs: number;
}

/** An agent that restarts is back before that. */
const peerPatienceMs = 10_000;
/** Nodes wait for blocks, answers and votes all the time. */
const waitingPatienceMs = 30_000;

/** All that lasts now, each by a name that stays while it does. */
export function conditionsOf(status: Status): ReadonlyMap<string, Condition> {
  const found = new Map<string, Condition>();
  for (const alarm of status.alarms) {
    const { code, message, records } = alarm;
    const about = { ...referenceOf(alarm), ...(records === undefined ? {} : { records }) };
    found.set(`alarm ${identityOf(alarm)}`, {
      begins: { level: 'error', code: 'alarm', message: `${code}: ${message}`, ...about },
      ends: `alarm cleared: ${code}`,
      patienceMs: 0,
    });
  }
  for (const { member, name, connected, gone, apart, revoked } of status.peers) {
    if (connected || gone === true || apart === true || revoked === true) continue;
    found.set(`peer ${member}`, {
      begins: {
        level: 'warn',
        code: 'peer',
        message: `${name || shortId(member)} is unreachable`,
        member,
      },
      ends: `${name || shortId(member)} is reachable again`,
      isEnded: ({ peers }) => peers.some((peer) => peer.member === member && peer.connected),
      patienceMs: peerPatienceMs,
    });
  }
  for (const waiting of status.waiting) {
    const { pool, member, message } = waiting;
    const about = {
      ...referenceOf(waiting),
      ...(pool === undefined ? {} : { pool }),
      ...(member === undefined ? {} : { member }),
    };
    const where = pool === undefined ? '' : `${pool}: `;
    found.set(`waiting ${pool} ${member} ${identityOf(waiting)}`, {
      begins: { level: 'warn', code: 'waiting', message: `waiting: ${where}${message}`, ...about },
      ends: `no longer waiting (was: ${where}${message})`,
      patienceMs: waitingPatienceMs,
    });
  }
  return found;
}

/** The fields of a log line that lead to the catalogue and the runbook. */
function referenceOf({
  code,
  cause,
  runbook,
}: Status['waiting'][number]): Pick<News, 'diagnostic' | 'cause' | 'runbook'> {
  return {
    diagnostic: code,
    ...(cause === undefined ? {} : { cause }),
    ...(runbook === undefined ? {} : { runbook }),
  };
}
