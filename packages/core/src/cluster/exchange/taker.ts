/**
 * Taking a grant. Numbered cases, in the order in which they are tried:
 *
 *  1. It is not for this node, not by its sender, not of whole blocks of a known pool, or not well signed: ignored.
 *  2. Its counter is at or below the last accepted one: acknowledged again, if it is the grant that was accepted.
 *  3. Its counter is beyond the next one: the missing grants are asked for. A gap is never accepted.
 *  4. It is the next one, and the set shows that the sender owned the space: accepted by one write to the register.
 *     The next one after it need not wait for that: who leaves gives dozens at once, and they go into one write.
 *  5. It is the next one, but what it follows from has not arrived, this node has no guardians yet, or holds too many pieces:
 *     it waits here.
 *  6. It is the next one, but the sender did not own the space, or this record was accepted before: refused for good,
 *     with an alarm. So is one below the floor, which may have been accepted before.
 */

import { covers, overlaps, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { weightOf } from '../../estate/durable.ts';
import { type Change, type Estate, heldPrefixes, stamp } from '../../estate/index.ts';
import { promiseOf } from '../../estate/promises.ts';
import type { Update } from '../../replica/types.ts';
import { type Message, maxCounted, mostHoldings } from '../contract/index.ts';
import { leaves } from '../members/index.ts';
import { mayAccept } from '../register/index.ts';
import { askForDiff, isPublished, isSigned } from '../replication/index.ts';
import { type Durable, estateOf, raise, send, sliceOf, type Turn } from '../state/index.ts';
import { acceptedFrom, intend, isAcknowledging, lastAccepting } from '../writes/index.ts';
import { isPremature, refuseTooOld } from './generations.ts';
import { partnerOf } from './partners.ts';

type Grant = Extract<Message, { type: 'grant' }>;

/** Grants of one sender that wait here: more are asked for again later. */
const maxWaiting = 16;

/** A grant arrived. */
export function onGrant(turn: Turn, from: MemberId, message: Grant): void {
  if (!isForUs(turn, from, message)) return;
  if (message.isLeaving === true) leaves(turn, from);
  const accepted = estateOf(turn.state).in[from] ?? 0;
  const last = Math.max(accepted, lastAccepting(turn.state, from));
  const stored = acceptedFrom(turn.state, from);
  if (message.counter <= stored) acknowledgeAgain(turn, from, message, stored);
  else if (message.counter > last + 1) askForMissing(turn, from, last);
  else if (message.counter === last + 1) judge(turn, from, message);
  // Else it is being written.
}

/**
 * Case 3, at most once in a while. The answer brings the early grant again: while the missing one cannot be accepted,
 * the two nodes would send each other messages without end.
 */
function askForMissing(turn: Turn, from: MemberId, after: number): void {
  const { state, env } = turn;
  const partner = partnerOf(turn, from);
  if (env.nowMs - partner.askedAgainAtMs < state.tuning.resendMs) return;
  partner.askedAgainAtMs = env.nowMs;
  send(turn, from, { type: 'resend', after });
}

function isForUs(turn: Turn, from: MemberId, { record }: Grant): boolean {
  if (record.body.kind !== 'grant' || record.writer !== from) return false;
  return from !== turn.state.member && isTakeable(turn, record);
}

/**
 * True for a well signed record of whole blocks for this node. Nothing else may become a holding, wherever it was read: this
 * node could not publish it, or its estate would be wrong, and it would have to stop.
 */
export function isTakeable({ state, env }: Turn, record: SignedRecord): boolean {
  const { body } = record;
  const pool = state.pools.get(body.pool);
  if (pool === undefined || body.owner !== state.member) return false;
  const prefix = prefixOf(body.prefix);
  if (!covers(prefixOf(pool.prefix), prefix) || prefix.length > pool.blockLength) return false;
  return isSigned({ state, env }, record);
}

/** Case 2. Another grant under an old counter means that the sender's disk went back in time, and it counts anew. */
function acknowledgeAgain(turn: Turn, from: MemberId, { record }: Grant, accepted: number): void {
  const { view } = turn.env.replica;
  const known = isPublished(turn, record);
  const verdict = known ? 'active' : view.assess(record);
  // This node's set may be behind: then it proves nothing against the sender.
  if (verdict === 'pending') return void askForDiff(turn, from);
  if (verdict !== 'active') {
    const args = { member: from, prefix: record.body.prefix };
    raise(turn, from, alarm('rolled-back', 'counter-reused', args));
    return;
  }
  if (!known) intend(turn, { kind: 'publish', entries: [record] });
  send(turn, from, { type: 'ack', counter: accepted });
}

/**
 * Else somebody who gives what it has in single blocks could fill this node's register, until its guardians take no more and no answer to a
 * census holds it.
 */
function isFull(estate: Estate): boolean {
  const { length } = estate.holdings;
  return (
    weightOf(estate) >= mostHoldings ||
    (length >= maxCounted && heldPrefixes(estate).length >= maxCounted)
  );
}

/** Cases 4 to 6. */
function judge(turn: Turn, from: MemberId, message: Grant): void {
  const { state, env } = turn;
  const { record, counter } = message;
  if (!state.booted || state.quarantined) return;
  // A node that leaves accepts grants until its register is sealed, and hands them on. Later ones their givers take back.
  if (estateOf(state).sealed) return;
  if (isFull(estateOf(state)) || !mayAccept(turn)) return letWait(turn, from, message);
  if (isPremature(turn, message)) return letWait(turn, from, message);
  const partner = partnerOf(turn, from);
  if (refuseTooOld(turn, from, message)) {
    partner.waitingGrants.delete(counter);
    return;
  }
  // A record that is in the set already was accepted here before, as nobody publishes a grant earlier. This is asked first, because
  // the register knows before the view does whether the space has gone on since.
  switch (isPublished(turn, record) ? 'void' : env.replica.view.assess(record)) {
    case 'active':
      partner.waitingGrants.delete(counter);
      dropPassedOn(turn, record);
      intend(turn, {
        kind: 'change',
        change: {
          kind: 'accept',
          from,
          counter,
          record,
          ...stamp(message.generation),
          ...promiseOf(message),
        },
      });
      return;
    case 'pending':
      askForDiff(turn, from, !partner.waitingGrants.has(counter));
      return letWait(turn, from, message);
    default:
      partner.waitingGrants.delete(counter);
      // An operator gave the sender up while its grant waited here: others have all that it owned, and nobody lied.
      if (env.replica.registers.isGone(from)) return;
      raise(
        turn,
        `${from} ${counter}`,
        alarm('dispute', 'invalid-grant', {
          member: from,
          pool: record.body.pool,
          prefix: record.body.prefix,
        }),
      );
  }
}

/**
 * Space comes back that this node once gave away. The member that had it from here accepted it, though it never said so:
 * nobody gives on what it does not own. Example: this node gave X to B, and B gave it to C and died before its
 * acknowledgement got here. Now C gives X to this node: the grant to B is over, and would wait in the outbox for a
 * dead member.
 */
export function dropPassedOn(turn: Turn, { body }: SignedRecord): void {
  const { state } = turn;
  const prefix = prefixOf(body.prefix);
  for (const { to, counter, record } of estateOf(state).outbox) {
    const isPassed = record.body.pool === body.pool && record.body.version < body.version;
    if (!isPassed || !overlaps(prefixOf(record.body.prefix), prefix)) continue;
    if (isAcknowledging(state, to, counter)) continue;
    intend(turn, { kind: 'change', change: { kind: 'acknowledged', to, counter } });
  }
}

/**
 * A grant is stored in this node's register: its sender may strike it from the outbox. It gets this node's entry of it
 * too, to publish it should this node die before it can. Of several the last is acknowledged, which covers the others.
 */
export function acknowledge(
  turn: Turn,
  _: Durable,
  { from, counter }: Extract<Change, { kind: 'accept' }>,
  update: Update | undefined,
): void {
  if (counter < (estateOf(turn.state).in[from] ?? 0)) return;
  const ack = { type: 'ack' as const, counter };
  const published = update && { update: turn.env.replica.sent(update) };
  send(turn, from, { ...ack, ...published, ...(turn.state.isLeaving && { isLeaving: true }) });
}

/** Case 5: keeps a grant until what it waits for is there. */
function letWait(turn: Turn, from: MemberId, message: Grant): void {
  const { waitingGrants } = partnerOf(turn, from);
  if (waitingGrants.size < maxWaiting) waitingGrants.set(message.counter, message);
  sliceOf(turn.state, 'exchange').waitingFrom.add(from);
}

/** Looks again at the grants that wait: records, members or guardians are new. */
export function retryWaiting(turn: Turn): void {
  const { state } = turn;
  for (const from of [...state.waitingFrom]) {
    const { waitingGrants } = partnerOf(turn, from);
    const inOrder = [...waitingGrants.values()].sort((a, b) => a.counter - b.counter);
    for (const message of inOrder) onGrant(turn, from, message);
    if (waitingGrants.size === 0) sliceOf(state, 'exchange').waitingFrom.delete(from);
  }
}
