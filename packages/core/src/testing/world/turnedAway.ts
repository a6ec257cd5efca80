/** Connections that agents end. */
import type { Input } from '../../cluster/contract/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Machine, World } from '../contract/index.ts';

/**
 * True where an agent ends a connection: somebody speaks whom it does not know as a member, as its greeting was lost. Then both
 * greet anew. A retired member, and a peer that has proved its membership with a checkpoint notice, may stay to exchange the checkpoint.
 */
export function isTurnedAway({ nowMs }: World, from: Machine, to: Machine, input: Input): boolean {
  if (input.type !== 'message' || input.message.type === 'hello') return false;
  if (to.replica === undefined || to.slowMs > 0 || to.pausedUntilMs > nowMs) return false;
  if (isRetired(to.replica, from.member) || to.state?.checkpoints?.reports.has(from.member))
    return false;
  const { admissions } = to.replica;
  return !admissions.isAdmitted(from.member) && !admissions.isRevoked(from.member);
}
