/** An authority took this node out of the cluster. */

import { alarm } from '../../diagnostics/index.ts';
import { quarantine } from '../blocks/index.ts';
import { alarmOf, type Turn } from '../state/index.ts';

/**
 * It stops, since nobody listens to it any more: what it owns will go to others once it is forgotten. Called in every
 * step: a node may read of it at its start, or hear of it at any time.
 */
export function revokedDue(turn: Turn): void {
  const { state, env } = turn;
  const isTold = alarmOf(turn, 'revoked', '') !== undefined;
  if (isTold || !env.replica.admissions.isRevoked(state.member)) return;
  quarantine(turn, '', alarm('revoked', 'revoked', {}));
}
