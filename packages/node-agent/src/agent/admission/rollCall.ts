/**
 * A new key spreads from neighbour to neighbour, but only a member's own word shows that it has come, and members say that when they
 * connect. So in a large cluster the operator's node calls all that have not said it, some at a time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Replica } from '@hedgerow/core/replica';
import type { Transport } from '../../transport/index.ts';

/** Members that are called in a second: each takes a handshake. */
export const calledEachSecond = 16;

/** Calls them all, unless it is at that already. */
export type RollCall = (members: readonly MemberId[]) => Promise<void>;

/** Any message connects two members: this one has them compare their sets. */
export function createRollCall(
  transport: Pick<Transport, 'send'>,
  replica: Pick<Replica, 'mark'>,
): RollCall {
  let isUnderway = false;
  return async (members) => {
    if (isUnderway) return;
    isUnderway = true;
    for (const member of members) {
      transport.send(member, { type: 'syncHash', hash: replica.mark() });
      await sleep(1000 / calledEachSecond, undefined, { ref: false });
    }
    isUnderway = false;
  };
}
