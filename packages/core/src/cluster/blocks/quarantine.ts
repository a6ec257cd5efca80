/**
 * The one road into quarantine: how a node stops when what it owns is not certain any more, or belongs to others.
 *
 * Guarantee: blocks close before the alarm is raised. So once the agent says why it stops, no plugin gets an address
 * there. Containers that live keep their addresses, and the alarm counts them.
 */

import type { Alarm } from '../contract/index.ts';
import { alarmOf, lower, lowerAll, raise, sliceOf, type Turn } from '../state/index.ts';
import { closeBorrowed } from './shared.ts';
import { shutAll } from './shut.ts';

/**
 * Closes blocks, stops everything that needs the estate, and says why. All blocks close, as each may be somebody
 * else's, or another process may give its addresses out too. The exception is a run directory that was wiped: that says nothing
 * against what this node owns. A start finds that out as ever, blocks that are still there know their containers and stay
 * open, and others of the reserve open when they are needed (see `mayOpen`).
 */
export function quarantine(turn: Turn, subject: string, alarm: Alarm): void {
  const closes = alarm.code !== 'wiped';
  if (closes) shutAll(turn, 'doubt');
  const slice = sliceOf(turn.state, 'blocks');
  slice.quarantined = true;
  slice.isInDoubt ||= closes;
  closeBorrowed(turn);
  // A warning of the same kind may stand already: that another process is heard, say.
  const isWarning = alarmOf(turn, alarm.code, subject)?.countsLive !== true;
  if (closes && isWarning) lower(turn, alarm.code, subject);
  raise(turn, subject, closes ? { ...alarm, countsLive: true } : alarm);
}

/**
 * The operator's word, durable by now, that no container lives which had an address of what was wiped. The run directory
 * tells next that those blocks are withdrawn. A quarantine that has another reason too stays.
 */
export function endWiped(turn: Turn): void {
  lowerAll(turn, 'wiped');
  if (!turn.state.isInDoubt) sliceOf(turn.state, 'blocks').quarantined = false;
}
