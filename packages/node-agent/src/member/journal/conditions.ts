/** Conditions whose beginning and end the journal reports: unreachable members, waiting codes and alarms. */

import { diagnosticKey } from '@hedgerow/core/internal/diagnostics';
import type { JournalEvent } from '../../contract/journal.ts';
import type { Status } from '../../contract/status.ts';
import { shortId } from '../../support/text.ts';

/** A condition that currently holds. */
export interface Condition {
  readonly startEvent: JournalEvent;
  /** The message to log when the condition ends. */
  readonly endMessage: string;
  /** Returns false if `endMessage` would be untrue, as for an unreachable member that was forgotten. Default: true. */
  readonly isEnded?: (status: Status) => boolean;
  /** The condition is logged only once it has lasted this long. Milliseconds. */
  readonly logDelayMs: number;
}

/** Long enough that a peer's restart is not logged. */
const peerLogDelayMs = 10_000;
/** Shorter waits for blocks, answers and votes are normal, and are not logged. */
const waitingLogDelayMs = 30_000;

/** The current conditions, each under a key that stays the same while it lasts. */
export function conditionsOf(status: Status): ReadonlyMap<string, Condition> {
  const conditions = new Map<string, Condition>();
  for (const alarm of status.alarms) {
    const { code, message, records } = alarm;
    const details = { ...docReference(alarm), ...(records === undefined ? {} : { records }) };
    conditions.set(`alarm ${diagnosticKey(alarm)}`, {
      startEvent: { level: 'error', code: 'alarm', message: `${code}: ${message}`, ...details },
      endMessage: `alarm cleared: ${code}`,
      logDelayMs: 0,
    });
  }
  for (const { member, name, connected, gone, apart, revoked, ephemeral } of status.peers) {
    if (connected || gone === true || apart === true || revoked === true) continue;
    conditions.set(`peer ${member}`, {
      startEvent: {
        level: ephemeral ? 'info' : 'warn',
        code: 'peer',
        message: `${name || shortId(member)} is unreachable`,
        member,
      },
      endMessage: `${name || shortId(member)} is reachable again`,
      isEnded: ({ peers }) => peers.some((peer) => peer.member === member && peer.connected),
      logDelayMs: peerLogDelayMs,
    });
  }
  for (const waiting of status.waiting) {
    const { pool, member, message } = waiting;
    const details = {
      ...docReference(waiting),
      ...(pool === undefined ? {} : { pool }),
      ...(member === undefined ? {} : { member }),
    };
    const poolLabel = pool === undefined ? '' : `${pool}: `;
    conditions.set(`waiting ${pool} ${member} ${diagnosticKey(waiting)}`, {
      startEvent: {
        level: 'warn',
        code: 'waiting',
        message: `waiting: ${poolLabel}${message}`,
        ...details,
      },
      endMessage: `no longer waiting (was: ${poolLabel}${message})`,
      logDelayMs: waitingLogDelayMs,
    });
  }
  return conditions;
}

/** Returns the fields with which a reader of the log can look up a waiting code or an alarm in the documentation. */
function docReference({
  code,
  cause,
  runbook,
}: Status['waiting'][number]): Pick<JournalEvent, 'diagnostic' | 'cause' | 'runbook'> {
  return {
    diagnostic: code,
    ...(cause === undefined ? {} : { cause }),
    ...(runbook === undefined ? {} : { runbook }),
  };
}
