/**
 * The order of proposals: counter, then proposer, then boot nonce. Two proposers never share a ballot,
 * and neither do two starts of one proposer, because each start draws a new nonce.
 */
import type { MemberId } from '../crypto/types.ts';
import type { Ballot } from './types.ts';

/** The ballot under which a seeded guardian holds its first value. It is lower than the ballot of any proposal. */
export const seedBallot: Ballot = { counter: 0, proposer: '', bootNonce: '' };

/** Exclusive limit of ballot counters. It is well within the safe integers, and too high to reach in small steps. */
export const counterLimit: number = 2 ** 48;

/** How far a ballot's counter may exceed the counter that a guardian has promised. */
export const longestLeap: number = 2 ** 20;

/**
 * Caps a counter that a guardian reports (`reported`) at half of `longestLeap` above the proposer's own. Otherwise one
 * Byzantine guardian could push the proposer to `counterLimit`.
 */
export function capReportedCounter(ownCounter: number, reported: number): number {
  return Math.min(reported, ownCounter + longestLeap / 2);
}

/** Sort order of ballots: negative if `a` is lower, zero if they are equal, positive if `a` is higher. */
export function compareBallots(a: Ballot, b: Ballot): number {
  if (a.counter !== b.counter) return a.counter - b.counter;
  return compareStrings(a.proposer, b.proposer) || compareStrings(a.bootNonce, b.bootNonce);
}

/** True if the two ballots are equal. */
export function sameBallot(a: Ballot, b: Ballot): boolean {
  return compareBallots(a, b) === 0;
}

/** A ballot of this proposer above every counter seen so far. */
export function ballotAfter(counter: number, proposer: MemberId, bootNonce: string): Ballot {
  return { counter: counter + 1, proposer, bootNonce };
}

/** The same proposer's next ballot. A guardian that accepts `ballot` also promises this one. */
export function nextBallot(ballot: Ballot): Ballot {
  return { ...ballot, counter: ballot.counter + 1 };
}

/** Compares strings by code unit, so that the order does not depend on a node's locale. */
export function compareStrings(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
