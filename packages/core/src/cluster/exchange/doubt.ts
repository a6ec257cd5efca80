/** What this node answers a donor that doubts its disk. */
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Message } from '../contract/index.ts';
import { mayWriteOwn, readOwn } from '../register/index.ts';
import { estateOf, raise, send, type Turn } from '../state/index.ts';
import { floorField } from './generations.ts';
import { partnerOf } from './partners.ts';

type Refusal = Extract<Message, { type: 'refusal' }>;

/**
 * A donor says that the two count different grants. This node's answer decides who is right. Example: the donor says
 * that 7 grants were acknowledged. Does this node know of 7, then the donor answered an old request. Does it know of
 * 5, then it says so, and that proves to the donor that this node's disk went back in time.
 *
 * False while the donor is not known to be right: nothing else is asked for until then.
 */
export function answerDoubt(turn: Turn, from: MemberId, message: Refusal): boolean {
  const { acknowledged, pool } = message;
  const inCounter = estateOf(turn.state).in[from] ?? 0;
  const isNoMore = acknowledged !== undefined && inCounter >= acknowledged;
  if (!readAgain(turn, from, isNoMore) || isNoMore) return false;
  if (acknowledged !== undefined) {
    const length = turn.state.pools.get(pool)?.blockLength ?? 0;
    const denial = { inCounter, denies: acknowledged, ...floorField(turn.state, from) };
    send(turn, from, { type: 'request', pool, length, needed: false, ...denial });
  }
  const args = { member: from, detail: message.message };
  raise(turn, from, alarm('rolled-back', 'donor-refuses', args));
  return true;
}

/**
 * Asks this node's guardians what is true, once for each doubt of a donor. True once they have said it. Others may have
 * finished a write of this node while it was cut off: the donor heard of that, and this node did not.
 */
function readAgain(turn: Turn, from: MemberId, isNoMore: boolean): boolean {
  const { proposing, isRead } = turn.state.register;
  if (proposing === undefined) return true;
  const partner = partnerOf(turn, from);
  const isNew = !partner.isDoubtRead;
  partner.isDoubtRead = !isNoMore;
  if (isNew && !isNoMore && isRead) readOwn(turn);
  return !isNew && mayWriteOwn(turn.state);
}
