/**
 * The only way into quarantine, in which a node stops because its space is in doubt or belongs to others.
 *
 * Guarantee: blocks close before the alarm is raised, so once the agent reports it, no plugin allocates from them.
 * Running containers keep their addresses, and the alarm counts them.
 */

import type { Alarm } from '../contract/index.ts';
import {
  clearAlarm,
  clearAlarms,
  findAlarm,
  raiseAlarm,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { closeAllBlocks } from './close.ts';
import { closeHandoverBlocks } from './handover.ts';

/**
 * Closes blocks, stops everything that needs the estate, and raises the alarm. All blocks close, since each may belong
 * to another member or be used by a clone.
 *
 * The alarm `wiped` is the exception, because a wiped run directory casts no doubt on ownership. A start confirms its
 * register as usual, surviving blocks still have their claims and stay open, and reserve blocks open as needed (see
 * `mayOpenBlocks`).
 */
export function quarantine(turn: Turn, subject: string, alarm: Alarm): void {
  const closesBlocks = alarm.code !== 'wiped';
  if (closesBlocks) closeAllBlocks(turn, 'doubt');
  const slice = sliceOf(turn.state, 'blocks');
  slice.quarantined = true;
  slice.isInDoubt ||= closesBlocks;
  closeHandoverBlocks(turn);
  // Replace an earlier warning with the same code, such as a guardian's report of a clone.
  const wasOnlyWarning = findAlarm(turn, alarm.code, subject)?.countsLive !== true;
  if (closesBlocks && wasOnlyWarning) clearAlarm(turn, alarm.code, subject);
  raiseAlarm(turn, subject, closesBlocks ? { ...alarm, countsLive: true } : alarm);
}

/**
 * Clears the alarm `wiped`, once the operator's confirmation is stored that no container uses the wiped blocks. The run
 * directory then reports them as withdrawn. A quarantine that also has another cause continues.
 */
export function clearWipedAlarm(turn: Turn): void {
  clearAlarms(turn, 'wiped');
  if (!turn.state.isInDoubt) sliceOf(turn.state, 'blocks').quarantined = false;
}
