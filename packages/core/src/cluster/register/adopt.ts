/**
 * What guardians have decided becomes what this node owns: its own write, or what an heir, a guardian or another start
 * of this node put there.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Estate } from '../../estate/index.ts';
import { type DecidedCell, sameBallot, seedBallot, type Versioned } from '../../register/index.ts';
import { letGo, quarantine, valueChanged } from '../blocks/index.ts';
import { feedAll } from '../guarding/index.ts';
import { raise, sliceOf, type Turn } from '../state/index.ts';
import { isKeptAlone } from './inReach.ts';

/** Takes the decided value as what this node owns: blocks that it does not have close at once. */
function adopt(turn: Turn, decided: DecidedCell<Estate>): void {
  const { ballot, cell } = decided;
  const { state } = turn;
  const { register } = sliceOf(state, 'register');
  const { epoch } = register.proposing?.proposer.set ?? {};
  if (epoch !== undefined && decided.votes !== undefined) register.proven = { epoch, decided };
  const known = register.value;
  const isMoved = cell.value.guardians.epoch !== known.estate.guardians.epoch;
  register.value = {
    ballot: isBornFrom(turn, known, decided) ? known.ballot : ballot,
    estate: cell.value,
  };
  valueChanged(turn);
  if (state.booted) watchForClone(turn, cell.value);
  letGo(turn, cell.value);
  if (isMoved) register.declined.clear();
  if (isMoved) turn.happens(turn, { type: 'guardians' });
}

/**
 * True when this node's own store took its register to an acceptor and nothing was written since. An acceptor begins
 * under a ballot that nobody used, below the one under which the same value is stored here: the higher one stays.
 */
function isBornFrom(
  { state }: Turn,
  known: Versioned,
  { ballot, cell }: DecidedCell<Estate>,
): boolean {
  const { epoch, members = [] } = state.register.proposing?.proposer.set ?? {};
  const isOwn = epoch === 1 && members.length === 1 && members[0]?.member === state.member;
  return isOwn && sameBallot(ballot, seedBallot) && cell.version === known.ballot.counter;
}

/** Another process wrote to this node's register while this one runs: this one stops. */
function watchForClone(turn: Turn, { bootNonce }: Estate): void {
  const { state } = turn;
  if (bootNonce === state.bootNonce) return;
  const args = { start: bootNonce, ownStart: state.bootNonce };
  quarantine(turn, '', alarm('clone', 'register-written', args));
}

/**
 * The register was last written by a start that this store has never heard of. So the disk went back in time, or a
 * copy of it ran elsewhere, and this store cannot be trusted to keep registers of others.
 */
function checkNonce(turn: Turn, { bootNonce }: Estate): void {
  const { nonces } = turn.state;
  if (bootNonce === '' || nonces.length === 0 || nonces.includes(bootNonce)) return;
  // A register that a census gave back is read anew. To abstain again there would make it stuck again, without end.
  if (bootNonce === turn.state.register.value.estate.bootNonce) return;
  const reason = `the register was written by an agent start (${bootNonce}) that this state directory has no record of`;
  feedAll(turn, { type: 'suspect', reason });
  raise(turn, '', alarm('abstains', 'unknown-start', { start: bootNonce }));
}

/** What this node proposed is decided. It is stored next, and what follows from it comes after that. */
export function adoptDecided(turn: Turn, decided: DecidedCell<Estate>): void {
  const { register } = sliceOf(turn.state, 'register');
  const applied = register.writing;
  register.writing = undefined;
  if (applied === undefined) return adoptRead(turn, decided);
  const entries = applied.flatMap(({ change }) =>
    change?.kind === 'accept' ? [change.record] : [],
  );
  adopt(turn, decided);
  register.decided.push({ applied, entries });
}

/** This was read as decided: this node wrote it, or an heir, a guardian, another start of this node. */
export function adoptRead(turn: Turn, decided: DecidedCell<Estate>): void {
  const { register } = sliceOf(turn.state, 'register');
  const isFirst = !register.isRead;
  register.isRead = true;
  // What the own store says is what is in doubt.
  if (register.doubt === 'read' && !isKeptAlone(turn.state)) register.doubt = undefined;
  if (isFirst) checkNonce(turn, decided.cell.value);
  const isKnown = !isFirst && isSame(register.value, decided);
  register.mayHoldUnknownCommits ||= !isKnown;
  adopt(turn, decided);
  // Store only news: a peer that triggers reads must not be able to trigger a disk write each time.
  if (!isKnown) register.decided.push({ applied: [], entries: [] });
}

/** True when a read found the value that is known already, under the ballot under which it is known. */
function isSame({ ballot, estate }: Versioned, decided: DecidedCell<Estate>): boolean {
  const { guardians } = decided.cell.value;
  return guardians.epoch === estate.guardians.epoch && sameBallot(ballot, decided.ballot);
}
