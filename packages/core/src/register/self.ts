/**
 * The register whose only acceptor is the owner's own database.
 *
 * A write is decided when it is durable here; one that the database refused did not happen. What this kind of
 * register cannot survive is the loss or the rollback of that database.
 */
import type { Estate } from '../estate/types.ts';
import type { Ballot, Versioned } from './types.ts';

/** The state of a register that its owner stores alone: the durable value, and the value being written. */
export interface SelfState {
  readonly value: Versioned;
  readonly proposed: Versioned | undefined;
}

/** Opens a register that its owner stores alone, from the value in the database. */
export function openSelf(value: Versioned): SelfState {
  return { value, proposed: undefined };
}

/** Begins a write. The caller must store `proposed`. Throws if another write is in flight, which is a bug. */
export function proposeSelf({ value, proposed }: SelfState, estate: Estate): ProposedSelf {
  if (proposed !== undefined) throw new Error('register: a write is in flight');
  return { value, proposed: { ballot: nextBallot(value.ballot, estate), estate } };
}

/** The state of a register that its owner stores alone, while a write is in flight. */
export type ProposedSelf = SelfState & { readonly proposed: Versioned };

/** Makes the proposed value the decided one, after the database has stored it. */
export function decideSelf({ proposed }: SelfState): SelfState {
  if (proposed === undefined) throw new Error('register: stored without a write in flight');
  return { value: proposed, proposed: undefined };
}

/** Discards the proposed value, after the database has failed to store it. */
export function dropSelf({ value, proposed }: SelfState): SelfState {
  if (proposed === undefined) throw new Error('register: refused without a write in flight');
  return { value, proposed: undefined };
}

function nextBallot(current: Ballot, estate: Estate): Ballot {
  return {
    counter: current.counter + 1,
    proposer: estate.member,
    bootNonce: estate.bootNonce,
  };
}
