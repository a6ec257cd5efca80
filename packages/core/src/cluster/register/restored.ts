/**
 * Recovery for a running member that cannot write, because too many of its guardians were force-forgotten. A census
 * returns the register to the member itself in the next epoch, from where it moves to new guardians.
 *
 * Guarantees: the old epoch can decide nothing more, since all its surviving guardians have stopped voting. The
 * register continues from the last value that this node knew to be decided; any later write had no consequences. Space
 * that the view now assigns to others is dropped: they reclaimed it while this node was silent.
 */

import { covers, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import {
  type Estate,
  type Guardian,
  type GuardianSet,
  type Holding,
  normalise,
} from '../../estate/index.ts';
import type { OwnershipView } from '../../ownership/types.ts';
import { bornRecord, guardianKey, quorumOf, type Stuck, signStuck } from '../../register/index.ts';
import { acceptorKey, addAcceptor, registerRules } from '../guarding/index.ts';
import { createProposingState } from '../proposing/index.ts';
import { estateOf, sliceOf, type Turn } from '../state/index.ts';
import { requeueIntents } from '../writes/index.ts';
import { readOwnRegister } from './own.ts';

/**
 * A register that a census returned to its owner restarts at the version `epoch * versionsPerEpoch`. No member knows the
 * last version that the lost guardians decided, but it is certainly lower.
 */
const versionsPerEpoch = 2 ** 32;

/**
 * True if too few of this node's guardians remain for a quorum. A guardian does not count if it has departed, has
 * stopped voting, or is among the `owners` being force-forgotten. If the register moved to new guardians while this
 * node was suspended, the check uses the new guardians, unless they were never seeded.
 */
export function hasLostQuorum({ state, env }: Turn, owners: readonly MemberId[]): boolean {
  const { proposing } = state.register;
  if (proposing === undefined) return false;
  const { registers } = env.replica;
  const proposerSet = proposing.proposer.set;
  const provenSet = registers.latest(state.member) ?? proposerSet;
  const set =
    provenSet.epoch > Math.max(proposerSet.epoch, proposing.unseeded.epoch)
      ? provenSet
      : proposerSet;
  const isLost = ({ member, store }: Guardian): boolean =>
    owners.includes(member) ||
    registers.isGone(member) ||
    state.register.abstaining.has(guardianKey({ member, store }));
  return set.members.filter((each) => !isLost(each)).length < quorumOf(set);
}

/**
 * Signs this node's statement that its register has lost its quorum. It names the latest epoch known from the disk or
 * the replicated set.
 */
export function signLostQuorumStatement({ state, env }: Turn): Stuck {
  const { network, member, register, keptEpochs, store } = state;
  const knownEpoch = register.proposing?.proposer.set.epoch ?? 1;
  const provenEpoch = env.replica.registers.latest(member)?.epoch ?? 1;
  const epoch = Math.max(knownEpoch, provenEpoch, keptEpochs.get(member)?.[0] ?? 0);
  return signStuck(network, env.signer, { epoch, store });
}

/**
 * Resumes storing this node's register here once a census has returned it. Called in every step, so a crash in the
 * middle does no harm.
 */
export function resumeRestoredRegister(turn: Turn): void {
  const { state, env } = turn;
  const set = env.replica.registers.givenBack(state.member);
  if (set === undefined || state.register.self !== undefined) return;
  const knownEpoch = state.register.proposing?.proposer.set.epoch ?? 1;
  const hasAcceptor = state.acceptors.has(acceptorKey(state.member, set.epoch));
  if (set.epoch < knownEpoch || (set.epoch === knownEpoch && hasAcceptor)) return;
  if (set.members.every(({ store }) => store === state.store)) restoreRegister(turn, set);
}

function restoreRegister(turn: Turn, set: GuardianSet): void {
  const { state, env } = turn;
  const { member, store } = state;
  const slice = sliceOf(state, 'register');
  const { register } = slice;
  const value: Estate = { ...stillOwnedEstate(env.replica.view, estateOf(state)), guardians: set };
  const version = set.epoch * versionsPerEpoch;
  if (!state.acceptors.has(acceptorKey(member, set.epoch))) {
    const cell = { version, mark: '', value };
    addAcceptor(state, bornRecord(registerRules(turn), member, { member, store }, cell, set.epoch));
  }
  const retryIntents = register.writing?.map(({ intent }) => intent) ?? [];
  register.writing = undefined;
  requeueIntents(turn, retryIntents);
  register.proposing = createProposingState(
    turn,
    member,
    state.bootNonce,
    set,
    register.value.ballot.counter,
  );
  register.isRead = false;
  // Count the current boot nonce as known, so that finding it in the reread register is not mistaken for a clone.
  if (state.booted) slice.nonces = [...state.nonces, state.bootNonce];
  readOwnRegister(turn);
}

/**
 * The estate without the space that the view assigns to other members. A holding stays if its record is not in the
 * replicated set yet.
 */
function stillOwnedEstate(view: OwnershipView, estate: Estate): Estate {
  const parts = estate.holdings.flatMap((each) => stillOwnedParts(view, estate.member, each));
  const holdings = parts.filter((each) => {
    if (!hasTakenEffect(view, each)) return true;
    return view.lookup(each.pool, each.prefix)?.owner === estate.member;
  });
  const updatedHoldings = holdings.map((each) => withCoalescedRecord(view, estate.member, each));
  return { ...estate, holdings: normalise(updatedHoldings) };
}

/** True if the view has applied the holding's record. A checkpoint removes a record once others have replaced it. */
function hasTakenEffect(view: OwnershipView, holding: Holding): boolean {
  const status = view.status(holding.record);
  if (status === undefined) return view.isOld(holding) === true;
  return status === 'active' || status === 'dominated';
}

/**
 * The parts of a holding that the member still owns: a write that this node never stored may have granted some of it.
 */
function stillOwnedParts(
  view: OwnershipView,
  member: MemberId,
  holding: Holding,
): readonly Holding[] {
  const { pool, prefix, record } = holding;
  if (view.status(record) !== 'active' || view.lookup(pool, prefix) !== undefined) return [holding];
  return [...view.ownedBy(member)]
    .filter((each) => each.record === record && covers(prefixOf(prefix), prefixOf(each.prefix)))
    .map((each) => ({ ...holding, prefix: each.prefix }));
}

/**
 * Updates a holding to a later `coalesce` record in the view, which a guardian may have published without this node
 * knowing that it was decided. A grant from the earlier record would contradict it.
 */
function withCoalescedRecord(view: OwnershipView, member: MemberId, holding: Holding): Holding {
  const viewEntry = view.lookup(holding.pool, holding.prefix);
  if (viewEntry?.owner !== member || viewEntry.version <= holding.version) return holding;
  const { record, version } = viewEntry;
  return view.kindOf(record) === 'coalesce' ? { ...holding, record, version } : holding;
}
