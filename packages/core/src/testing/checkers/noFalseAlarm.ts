/** Checks that each alarm has a cause: without Byzantine members or rollbacks, no member is accused. */
import type { MemberId } from '../../crypto/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { wasGivenUp } from '../truth/index.ts';

const faultsByAlarm: Readonly<Record<string, readonly string[]>> = {
  dispute: [
    'equivocate',
    'forge',
    'oversize',
    'replayRecord',
    'rollback',
    'lostWrite',
    'wipe',
    'clone',
    'restore',
    'lostTail',
  ],
  'rolled-back': [
    'lie',
    'equivocate',
    'rollback',
    'lostWrite',
    'wipe',
    'clone',
    'replayRecord',
    'forge',
    'oversize',
  ],
  wiped: ['wipeRun', 'tidyRun'],
  strays: ['rule', 'rollback', 'lostWrite', 'wipe', 'clone', 'restore', 'lostTail'],
  storage: ['writeError', 'diskFull'],
  clone: ['clone', 'rollback', 'lostWrite', 'restore', 'lostTail', 'slander', 'suspect'],
  abstains: ['rollback', 'lostWrite', 'restore', 'lostTail', 'clone', 'wipe', 'forgetUnsafe'],
  forgotten: [
    'deleteRunning',
    'drainReplace',
    'forget',
    'leave',
    'leaveLive',
    'wrongForget',
    'forgetUnsafe',
  ],
  isolated: ['forgetAfter'],
  revoked: ['revoke'],
};

/** Alarms about grants. A forgotten member that does not know it yet may raise them when its grants are taken back. */
const grantAlarmCodes: ReadonlySet<string> = new Set(['dispute', 'rolled-back']);

function involvesForgotten({ cluster, member }: Machine, other: MemberId | undefined): boolean {
  return wasGivenUp(cluster, member) || (other !== undefined && wasGivenUp(cluster, other));
}

/**
 * True if a checkpoint alarm is justified. An overdue or unconfirmed checkpoint accuses no member, but a checkpoint
 * that contradicts a node needs a faulty member.
 */
function isCheckpointAlarmJustified(node: Machine, cause: string | undefined): boolean {
  if (cause === 'overdue' || cause === 'unconfirmed') return true;
  if (cause === 'conflict' && node.cluster.checkpoints?.forged.size) return true;
  if (cause === 'undone' && node.cluster.nodes.some((each) => involvesForgotten(each, undefined)))
    return true;
  // Excuse a cloned member. It is a documented limit that a clone can grant away blocks that the original has open.
  if (cause === 'space-lost' && node.cluster.nodesOf(node.member).length > 1) return true;
  return node.cluster.liars.size > 0 || involvesForgotten(node, undefined);
}

/** Checks that each alarm was preceded by a fault that can cause it. */
export function noFalseAlarm(): Checker {
  return {
    invariant: 'S2',
    says: 'no honest member is accused',
    alarm(node, { code, cause, member, message }) {
      // No fault excuses a disagreement between a node and its own run directory.
      if (cause === 'block-unlisted') return `${node.name}: ${message}`;
      if (code === 'checkpoint' && isCheckpointAlarmJustified(node, cause)) return undefined;
      if (faultsByAlarm[code]?.some((fault) => node.cluster.tried.has(fault))) return undefined;
      if (grantAlarmCodes.has(code) && involvesForgotten(node, member)) return undefined;
      return `${node.name} raises a false alarm (${code}): ${message}`;
    },
  };
}
