/** The rules by which registers are signed and verified, and the publication of proofs about them. */

import type { MemberId } from '../../crypto/types.ts';
import { signRegister } from '../../entries/idsAndSignatures.ts';
import type { Change, Estate } from '../../estate/index.ts';
import {
  type AcceptorRecord,
  certify,
  encodeCertificate,
  estateRules,
  isSeedValid,
  type Rules,
  type Seed,
} from '../../register/index.ts';
import { type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { isEntryPending, queueIntent } from '../writes/index.ts';

/**
 * How long the first new guardian waits for the proposer to publish the proof of a reconfiguration. It is shorter than
 * any restart.
 */
const firstProofDelayMs = 100;
/** How much longer each further guardian waits than the previous one before it publishes the proof, in milliseconds. */
const proofStaggerMs = 500;

/** Publishes the proof of a reconfiguration, unless it is already published or queued. */
export function publishSeedProof(turn: Turn, owner: MemberId, seed: Seed<Estate>): void {
  const { state, env } = turn;
  const { next } = seed.stop;
  if (next === undefined || env.replica.registers.setOf(owner, next.epoch) !== undefined) return;
  if (isPublishingProof(state, owner)) return;
  const { from, ballot, stop, votes } = seed;
  const certificate = certify(owner, from.epoch, { ballot, cell: stop, votes });
  if (certificate === undefined) return;
  publishProof(turn, owner, encodeCertificate(certificate));
}

/**
 * Schedules this newly seeded guardian to publish the proof of the change of guardians, in case the proposer dies
 * first. The guardians take turns, and the first waits only briefly. An owner that is rolled back just then must be
 * able to learn of its new guardians from any member when it restarts.
 */
export function scheduleSeedProof(
  turn: Turn,
  { owner, previous, set }: AcceptorRecord<Estate>,
  seed: Seed<Estate>,
): void {
  const { state, env } = turn;
  const { next } = seed.stop;
  const rank = next?.members.findIndex(({ member }) => member === state.member) ?? -1;
  if (next?.epoch !== set.epoch || rank < 0) return;
  if (env.replica.registers.setOf(owner, next.epoch) !== undefined) return;
  const key = `${owner} ${next.epoch}`;
  // Verify the seed: its sender may have forged it, and this node would sign the proof.
  if (state.seeds.has(key) || !isSeedValid(registerRules(turn), owner, seed, previous)) return;
  sliceOf(state, 'guarding').seeds.set(key, {
    owner,
    seed,
    dueMs: env.nowMs + firstProofDelayMs + proofStaggerMs * rank,
  });
}

/** Publishes the proofs that no other member has published in time. */
export function publishOverdueSeedProofs(turn: Turn): void {
  const { state, env } = turn;
  for (const [key, { owner, seed, dueMs }] of state.seeds) {
    if (dueMs > env.nowMs) continue;
    sliceOf(state, 'guarding').seeds.delete(key);
    publishSeedProof(turn, owner, seed);
  }
}

/** Publishes a proof about a register in the replicated set. */
export function publishProof(turn: Turn, owner: MemberId, certificate: Uint8Array): void {
  const { state, env } = turn;
  const body = { network: state.network, owner, certificate };
  queueIntent(turn, { kind: 'publish', entries: [signRegister(env.signer, body)] });
}

/** True while a proof about this owner's register is waiting to be published in the replicated set. */
export function isPublishingProof(state: NodeState, owner: MemberId): boolean {
  return isEntryPending(state, (entry) => entry.type === 'register' && entry.body.owner === owner);
}

/** The rules for applying, signing and verifying register values in this cluster, with this node as the signer. */
export function registerRules({ state, env }: Turn): Rules<Estate, Change> {
  const slice = sliceOf(state, 'guarding');
  slice.rules ??= estateRules(state.network, env.signer, env.verify);
  return slice.rules;
}
