/** This member was given up, and it comes back: all that it had belongs to others, so it stops. */

import { alarm } from '../../diagnostics/index.ts';
import { quarantine } from '../blocks/index.ts';
import { dropRecovery } from '../recovery/index.ts';
import { endOwn } from '../register/index.ts';
import type { Turn } from '../state/index.ts';
import { dropQueue } from '../writes/index.ts';

/** Lets go of everything. Called in every step. */
export function overruledDue(turn: Turn): void {
  const { state, env } = turn;
  if (!env.replica.registers.isOverridden(state.member) || state.inFlight?.isSelf) return;
  dropQueue(turn);
  if (!endOwn(turn)) return;
  dropRecovery(turn);
  quarantine(turn, '', alarm('forgotten', 'force-forgotten', {}));
}
