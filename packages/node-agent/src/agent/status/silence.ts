/** How long ago a member was there, for people who decide by that whether its machine is off for good. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { Parts } from '../runtime/parts.ts';

/** Milliseconds since it said something, or since its connection ended; `null` where this node never met it. */
export function silentFor(
  { shell, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): number | null {
  const { lastHeardMs, lostAtMs = lastHeardMs } = shell.state.peers.get(member) ?? {};
  if (lastHeardMs === undefined || lostAtMs === undefined) return null;
  return Math.round(env.nowMs - Math.max(lastHeardMs, lostAtMs));
}
