/** This member was given up or is retired, and it comes back: all that it had belongs to others, so it stops. */

import { alarm } from '../../diagnostics/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { learnSeal, quarantine } from '../blocks/index.ts';
import { dropRecovery } from '../recovery/index.ts';
import { endOwn } from '../register/index.ts';
import type { Turn } from '../state/index.ts';
import { dropQueue } from '../writes/index.ts';

/** Lets go of everything. Called in every step. */
export function overruledDue(turn: Turn): void {
  const { state, env } = turn;
  const isOverridden = env.replica.registers.isOverridden(state.member);
  if (!(isOverridden || isRetired(env.replica, state.member)) || state.inFlight?.isSelf) return;
  dropQueue(turn);
  if (!endOwn(turn)) return;
  dropRecovery(turn);
  if (isOverridden) quarantine(turn, '', alarm('forgotten', 'force-forgotten', {}));
  else learnSeal(turn);
}
