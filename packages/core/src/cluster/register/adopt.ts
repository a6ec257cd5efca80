/**
 * Adopts the value that the guardians decided as this node's estate, whether this node wrote it, or an heir, a guardian
 * or another start of this node.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Estate } from '../../estate/index.ts';
import { type DecidedCell, sameBallot, seedBallot, type Versioned } from '../../register/index.ts';
import { closeUnownedBlocks, quarantine, updateHoldDownTimers } from '../blocks/index.ts';
import { stepAcceptors } from '../guarding/index.ts';
import { raiseAlarm, sliceOf, type Turn } from '../state/index.ts';
import { recordOtherStart } from './clones.ts';
import { clearDeclined } from './nonVoting.ts';
import { storesRegisterAlone } from './quorum.ts';

/** Makes the decided value this node's estate, and at once closes the blocks that it lacks. */
function adoptEstate(turn: Turn, decided: DecidedCell<Estate>): void {
  const { ballot, cell } = decided;
  const { state } = turn;
  const { register } = sliceOf(state, 'register');
  const { epoch } = register.proposing?.proposer.set ?? {};
  if (epoch !== undefined && decided.votes !== undefined) register.proven = { epoch, decided };
  const previous = register.value;
  const isNewEpoch = cell.value.guardians.epoch !== previous.estate.guardians.epoch;
  register.value = {
    ballot: isOwnInitialValue(turn, previous, decided) ? previous.ballot : ballot,
    estate: cell.value,
  };
  updateHoldDownTimers(turn);
  if (state.booted) checkForClone(turn, cell.value);
  closeUnownedBlocks(turn, cell.value);
  if (isNewEpoch) clearDeclined(turn);
  if (isNewEpoch) turn.emit(turn, { type: 'guardians' });
}

/**
 * True if the decided value is the one that this node stored alone, and then copied into its own acceptor for epoch 1.
 * An acceptor starts at `seedBallot`, which is below the ballot that the value already has on this node's disk. The
 * caller therefore keeps the higher ballot.
 */
function isOwnInitialValue(
  { state }: Turn,
  previous: Versioned,
  { ballot, cell }: DecidedCell<Estate>,
): boolean {
  const { epoch, members = [] } = state.register.proposing?.proposer.set ?? {};
  const isOwn = epoch === 1 && members.length === 1 && members[0]?.member === state.member;
  return isOwn && sameBallot(ballot, seedBallot) && cell.version === previous.ballot.counter;
}

/** Quarantines this node if another agent with its key has written to the register since it booted. */
function checkForClone(turn: Turn, { bootNonce }: Estate): void {
  const { state } = turn;
  if (bootNonce === state.bootNonce) return;
  recordOtherStart(turn, bootNonce);
  const args = { start: bootNonce, ownStart: state.bootNonce };
  quarantine(turn, '', alarm('clone', 'register-written', args));
}

/**
 * Stops voting as a guardian if the register was last written by a start that this state directory has no record of.
 * The disk was then rolled back or a clone ran, so its copies of other members' registers cannot be trusted.
 */
function stopVotingIfNonceUnknown(turn: Turn, { bootNonce }: Estate): void {
  const { nonces } = turn.state;
  if (bootNonce === '' || nonces.length === 0 || nonces.includes(bootNonce)) return;
  // The nonce that this node has already stored is no sign of a new rollback. The node reads it again after a census
  // has returned its register, and would lose its quorum each time if it stopped voting.
  if (bootNonce === turn.state.register.value.estate.bootNonce) return;
  const reason = `the register was written by an agent start (${bootNonce}) that this state directory has no record of`;
  stepAcceptors(turn, { type: 'suspect', reason });
  raiseAlarm(turn, '', alarm('abstains', 'unknown-start', { start: bootNonce }));
}

/** Adopts this node's decided proposal and queues it for storage. Its consequences wait until it is stored. */
export function adoptDecidedProposal(turn: Turn, decided: DecidedCell<Estate>): void {
  const { register } = sliceOf(turn.state, 'register');
  const writtenIntents = register.writing;
  register.writing = undefined;
  if (writtenIntents === undefined) return adoptReadValue(turn, decided);
  const entries = writtenIntents.flatMap(({ change }) =>
    change?.kind === 'accept' ? [change.record] : [],
  );
  adoptEstate(turn, decided);
  register.decided.push({ applied: writtenIntents, entries });
}

/**
 * Adopts a decided value from a read. Its writer may be this node, an heir, a guardian or another start of this node.
 */
export function adoptReadValue(turn: Turn, decided: DecidedCell<Estate>): void {
  const { register } = sliceOf(turn.state, 'register');
  const isFirstRead = !register.isRead;
  register.isRead = true;
  // Only other guardians can confirm that this node was not forgotten while it was suspended. Its own disk cannot.
  if (register.doubt === 'read' && !storesRegisterAlone(turn.state)) register.doubt = undefined;
  if (isFirstRead) stopVotingIfNonceUnknown(turn, decided.cell.value);
  const isValueKnown = !isFirstRead && isSameValue(register.value, decided);
  register.mayHoldUnknownCommits ||= !isValueKnown;
  adoptEstate(turn, decided);
  // Store the value only if it is new. A peer that triggers reads must not be able to trigger a disk write each time.
  if (!isValueKnown) register.decided.push({ applied: [], entries: [] });
}

/** True when a read found the value that is known already, under the ballot under which it is known. */
function isSameValue({ ballot, estate }: Versioned, decided: DecidedCell<Estate>): boolean {
  const { guardians } = decided.cell.value;
  return guardians.epoch === estate.guardians.epoch && sameBallot(ballot, decided.ballot);
}
