/**
 * Settles grants between two members that are both silent or departed. A granted X to B, and neither can finish the
 * transfer. B's register decides the outcome:
 *
 * 1. B had accepted X: the grant is dropped from A's outbox.
 * 2. B's register was sealed without X: X is taken back. If A's register is sealed too, X passes on to this node.
 * 3. It is not known yet which grants B accepted: a case is opened to look that up.
 * 4. The grant is below the floor of B's register, or B is retired and its register is deleted: the grant is dropped if
 *   the replicated set shows it as accepted, and taken back if B is retired and the set already has its take-back
 *   record. Otherwise it stays.
 *
 * Guarantee: no record leaves an outbox before it is in the replicated set.
 */

import type { MemberId } from '../../crypto/types.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { type Change, type Estate, isBelowFloor, type OutboxEntry } from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { generationStamp } from '../exchange/index.ts';
import { isOwnRegisterSealed } from '../members/index.ts';
import { isPublished } from '../replication/index.ts';
import type { Turn } from '../state/index.ts';
import { ensureInReplica } from './acceptTransfers.ts';
import { type RecoveryCaseStep, startRecovery } from './cases.ts';

/** Attaches to a record the guardians' votes that prove it. */
type AttachVotes = (record: SignedRecord) => SignedRecord;

/**
 * Returns the next step that completes or takes back a grant in this estate's outbox, or undefined if there is none.
 */
export function settleGrants(
  turn: Turn,
  estate: Estate,
  attachVotes: AttachVotes,
): RecoveryCaseStep | undefined {
  const entry = estate.outbox.find((each) => canSettleGrant(turn, estate, each));
  if (entry === undefined) return undefined;
  const change = settleGrant(turn, estate, entry, attachVotes);
  if (change === undefined)
    return { kind: 'wait', reason: `the last grant that ${entry.to} accepted` };
  return { kind: 'write', changes: [change] };
}

/**
 * True if this node can complete or take back the grant: its recipient has departed, or is known to have accepted it.
 * Space that a sealed estate takes back passes to the proposing node, so a node whose own register is sealed leaves
 * that to others.
 */
export function canSettleGrant(turn: Turn, estate: Estate, entry: OutboxEntry): boolean {
  const { member, sealed } = estate;
  const { to, counter } = entry;
  if (isTakenBackInView(turn, estate, entry)) return !(sealed && isOwnRegisterSealed(turn));
  if (isAcceptanceUnknowable(turn, member, entry)) return isAcceptedInView(turn, estate, entry);
  const accepted = turn.state.accepted.get(to)?.[member] ?? 0;
  if (counter <= accepted) return true;
  return turn.env.replica.registers.isGone(to) && !(sealed && isOwnRegisterSealed(turn));
}

/**
 * True if the recipient's register can no longer show whether it accepted the grant, because the recipient is retired
 * or the grant is below its floor. Grants to a force-forgotten recipient count as accepted regardless of the floor.
 */
function isAcceptanceUnknowable(
  { state, env }: Turn,
  donor: MemberId,
  entry: OutboxEntry,
): boolean {
  if (isRetired(env.replica, entry.to)) return true;
  const sealedRegister = state.endedRegisters.get(entry.to);
  if (sealedRegister === undefined || env.replica.registers.isOverridden(entry.to)) return false;
  return isBelowFloor(sealedRegister, donor, entry);
}

/**
 * True if the view shows that this grant took effect, and so did all earlier ones to that member, which are dropped
 * with it.
 */
function isAcceptedInView(turn: Turn, estate: Estate, { to, counter }: OutboxEntry): boolean {
  const { view } = turn.env.replica;
  return estate.outbox
    .filter((each) => each.to === to && each.counter <= counter)
    .every(({ record }) => {
      // A published grant is not proof enough, because a take-back also publishes the grant first. If the departed
      // recipient had accepted it, a third member owns the space by now.
      const owner = view.lookup(record.body.pool, record.body.prefix)?.owner;
      const isBackAtDonor = owner === estate.member;
      return isPublished(turn, record) && !isBackAtDonor && owner !== to;
    });
}

/**
 * True if the replicated set already shows this grant as taken back. That happens if a member published the take-back
 * record, and stopped before it wrote the donor's register. Any member can publish such a record, so it counts only
 * once a checkpoint has retired the recipient. A contradicting record would have prevented that checkpoint.
 */
function isTakenBackInView(turn: Turn, estate: Estate, entry: OutboxEntry): boolean {
  if (!isRetired(turn.env.replica, entry.to)) return false;
  return isTakeBackInForce(turn, estate, entry);
}

function isTakeBackInForce(turn: Turn, { member }: Estate, entry: OutboxEntry): boolean {
  const { body } = entry.record;
  const viewEntry = turn.env.replica.view.lookup(body.pool, body.prefix);
  return (
    viewEntry?.record === recordId(successorOf(body, member, 'take-back')) && !viewEntry.disputed
  );
}

/**
 * The changes that complete the published take-backs of grants to a member that a census names. The view assigns that
 * space to the donor, so the heir does not take it. A take-back of a grant that the member is known to have accepted is
 * forged, and is left out.
 */
export function publishedTakeBacks(turn: Turn, estate: Estate, to: MemberId): readonly Change[] {
  const accepted = acceptedGrantCount(turn, to, estate.member);
  return estate.outbox
    .filter((entry) => entry.to === to && entry.counter > accepted)
    .filter((entry) => isTakeBackInForce(turn, estate, entry))
    .flatMap((entry) => buildTakeBack(turn, estate, entry, (record) => record) ?? []);
}

/** How many of the donor's grants the recipient has accepted, as far as this node has read its register. */
function acceptedGrantCount({ state }: Turn, recipient: MemberId, donor: MemberId): number {
  return (state.endedRegisters.get(recipient)?.in ?? state.accepted.get(recipient))?.[donor] ?? 0;
}

/**
 * The change that completes or takes back one grant to a silent or departed member. Undefined while it is unknown
 * whether that member accepted it, or while a required record is not in the replicated set.
 */
export function settleGrant(
  turn: Turn,
  estate: Estate,
  entry: OutboxEntry,
  attachVotes: AttachVotes,
): Change | undefined {
  const { state, env } = turn;
  const { to, counter } = entry;
  if (isTakenBackInView(turn, estate, entry))
    return buildTakeBack(turn, estate, entry, attachVotes);
  if (isAcceptanceUnknowable(turn, estate.member, entry))
    return isAcceptedInView(turn, estate, entry)
      ? { kind: 'acknowledged', to, counter }
      : undefined;
  if (env.replica.registers.isOverridden(to)) {
    // The recipient was force-forgotten, so it is unknown what it accepted. Count the grant as accepted; the next
    // census reclaims the space.
    const isInSet = ensureInReplica(turn, attachVotes(entry.record));
    return isInSet ? { kind: 'acknowledged', to, counter } : undefined;
  }
  const sealedRegister = state.endedRegisters.get(to);
  const accepted = acceptedGrantCount(turn, to, estate.member);
  if (counter <= accepted) return buildAckChange(turn, estate, { to, accepted }, attachVotes);
  if (sealedRegister === undefined) {
    startRecovery(turn, to, 'lookUp');
    return undefined;
  }
  return buildTakeBack(turn, estate, entry, attachVotes, sealedRegister.certificate);
}

/**
 * Returns the change that takes back an unaccepted grant. `certificate` proves the seal of the recipient's register. It
 * is not needed if the take-back record is already in force.
 */
function buildTakeBack(
  turn: Turn,
  estate: Estate,
  entry: OutboxEntry,
  attachVotes: AttachVotes,
  certificate?: Uint8Array,
): Change | undefined {
  const { state, env } = turn;
  const { to, counter } = entry;
  // Space that returns to a sealed register would pass to this node, which is sealed too. Leave it to another guardian.
  if (estate.sealed && isOwnRegisterSealed(turn)) return undefined;
  if (!ensureInReplica(turn, attachVotes(entry.record))) return undefined;
  const { body } = entry.record;
  const takeBackRecord = signRecord(env.signer, successorOf(body, estate.member, 'take-back'));
  const record = { ...takeBackRecord, ...(certificate && { certificate }) };
  if (!ensureInReplica(turn, record)) return undefined;
  if (!estate.sealed) return { kind: 'takeBack', to, counter, record };
  const onwardGrant = {
    to: state.member,
    counter: (estate.out[state.member] ?? 0) + 1,
    record: signRecord(env.signer, successorOf(record.body, state.member, 'reclaim')),
    ...generationStamp(turn),
  };
  return { kind: 'takeBack', to, counter, record, onward: onwardGrant };
}

/**
 * Returns the change that drops from an outbox the grants that their recipient has accepted. Returns undefined until
 * all their records are in the replicated set.
 */
export function buildAckChange(
  turn: Turn,
  { outbox }: Estate,
  { to, accepted }: { readonly to: MemberId; readonly accepted: number },
  attachVotes: AttachVotes,
): Change | undefined {
  const entries = outbox.filter((entry) => entry.to === to && entry.counter <= accepted);
  const missing = entries.filter(({ record }) => !ensureInReplica(turn, attachVotes(record)));
  return missing.length === 0 ? { kind: 'acknowledged', to, counter: accepted } : undefined;
}

function successorOf(
  { network, pool, prefix, version, ...otherFields }: SignedRecord['body'],
  owner: MemberId,
  kind: 'take-back' | 'reclaim',
): SignedRecord['body'] {
  const predecessors = [recordId({ network, pool, prefix, version, ...otherFields })];
  return { network, pool, prefix, version: version + 1, owner, predecessors, kind };
}
