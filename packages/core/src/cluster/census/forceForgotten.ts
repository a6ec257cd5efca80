/** Stops a node that returns after it was force-forgotten or retired, since all its space belongs to others. */

import { alarm } from '../../diagnostics/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { closeAllIfSealed, quarantine } from '../blocks/index.ts';
import { dropRecovery } from '../recovery/index.ts';
import { closeOwnRegister } from '../register/index.ts';
import type { Turn } from '../state/index.ts';
import { dropQueue } from '../writes/index.ts';

/** If this node was force-forgotten or retired, drops its pending work and quarantines it. Called in every step. */
export function stopIfForceForgotten(turn: Turn): void {
  const { state, env } = turn;
  const isOverridden = env.replica.registers.isOverridden(state.member);
  if (!(isOverridden || isRetired(env.replica, state.member)) || state.inFlight?.isSelf) return;
  dropQueue(turn);
  if (!closeOwnRegister(turn)) return;
  dropRecovery(turn);
  if (isOverridden) quarantine(turn, '', alarm('forgotten', 'force-forgotten', {}));
  else closeAllIfSealed(turn);
}
