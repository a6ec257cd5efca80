/** Verifies a quorum's votes, and verifies and builds the seeds that carry a register into its next epoch. */

import type { MemberId } from '../crypto/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import { type Cell, type Digest, type Rules, type Statement, successor } from './cell.ts';
import type { Seed } from './messages.ts';
import { guardianKey, isGuardian, quorumOf, sameSet } from './quorum.ts';
import type { Ballot, StopProof, Vote } from './types.ts';

/** A decision that a set of guardians is claimed to have made, which `isDecided` verifies. */
export interface Claim {
  readonly owner: MemberId;
  readonly set: GuardianSet;
  readonly ballot: Ballot;
  readonly digest: Digest;
}

/** True if a quorum of the set voted for this ballot and digest. Ignores duplicate, foreign and badly signed votes. */
export function isDecided(
  verify: (signer: MemberId, statement: Statement, signature: Uint8Array) => boolean,
  { owner, set, ballot, digest }: Claim,
  votes: readonly Vote[],
): boolean {
  const validVoters = new Set<string>();
  for (const { guardian, signature } of votes) {
    if (validVoters.has(guardianKey(guardian)) || !isGuardian(set, guardian)) continue;
    const statement: Statement = {
      kind: 'vote',
      owner,
      epoch: set.epoch,
      ballot,
      digest,
      guardian,
    };
    if (verify(guardian.member, statement, signature)) validVoters.add(guardianKey(guardian));
  }
  return validVoters.size >= quorumOf(set);
}

/** True if the seed proves that the guardians in `from` decided its reconfiguration, which names the next guardians. */
export function isSeedValid<V, C>(
  rules: Rules<V, C>,
  owner: MemberId,
  seed: Seed<V>,
  from: GuardianSet,
): boolean {
  const { stop, ballot, votes } = seed;
  if (stop.next?.epoch !== from.epoch + 1) return false;
  if (!sameSet(seed.from, from)) return false;
  const digest = rules.digest(owner, from.epoch, stop);
  return isDecided(rules.verify, { owner, set: from, ballot, digest }, votes);
}

/**
 * Builds a seed if `cell` is one of the proven reconfigurations, or the parent of one. A reconfiguration does not
 * change the value, so it can be recomputed from its parent and compared with the digest that was voted for.
 */
export function provenStop<V, C>(
  rules: Rules<V, C>,
  owner: MemberId,
  from: GuardianSet,
  cell: Cell<V>,
  stops: readonly StopProof[],
): Seed<V> | undefined {
  for (const { digest, ballot, votes, next } of stops) {
    const reconfiguration = successor(rules, cell, { changes: [], mark: cell.mark, next }) ?? cell;
    if (rules.digest(owner, from.epoch, reconfiguration) === digest)
      return { from, stop: reconfiguration, ballot, votes };
  }
  return undefined;
}
