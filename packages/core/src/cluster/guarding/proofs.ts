/** The rules by which registers are signed and verified, and the publication of proofs about them. */

import type { MemberId } from '../../crypto/types.ts';
import { signRegister } from '../../entries/names.ts';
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
import { intend, isEntryOnItsWay } from '../writes/index.ts';

/** The first of the next guardians waits so long for the proof from whoever moved the register. No start is as quick as that. */
const firstMs = 100;
/** For so long each of the others waits for the proof from the one before it. */
const patienceMs = 500;

/** Whoever moved a register to other guardians publishes the proof. */
export function publishSeed(turn: Turn, owner: MemberId, seed: Seed<Estate>): void {
  const { state, env } = turn;
  const { next } = seed.stop;
  if (next === undefined || env.replica.registers.setOf(owner, next.epoch) !== undefined) return;
  if (isPublishing(state, owner)) return;
  const { from, ballot, stop, votes } = seed;
  const certificate = certify(owner, from.epoch, { ballot, cell: stop, votes });
  if (certificate === undefined) return;
  publishProof(turn, owner, encodeCertificate(certificate));
}

/**
 * Guardians that were seeded publish the proof where nobody else does: who moved the register may die before it can. An owner whose
 * disk goes back in that moment must hear of it from anybody when it starts, so the first does not wait for long.
 */
export function watchSeed(
  turn: Turn,
  { owner, previous, set }: AcceptorRecord<Estate>,
  seed: Seed<Estate>,
): void {
  const { state, env } = turn;
  const { next } = seed.stop;
  const place = next?.members.findIndex(({ member }) => member === state.member) ?? -1;
  if (next?.epoch !== set.epoch || place < 0) return;
  if (env.replica.registers.setOf(owner, next.epoch) !== undefined) return;
  const key = `${owner} ${next.epoch}`;
  // Whoever sends it may have made it up, and this node would sign that.
  if (state.seeds.has(key) || !isSeedValid(rulesOf(turn), owner, seed, previous)) return;
  sliceOf(state, 'guarding').seeds.set(key, {
    owner,
    seed,
    dueMs: env.nowMs + firstMs + patienceMs * place,
  });
}

/** Publishes the proofs that nobody else has published in time. */
export function seedsDue(turn: Turn): void {
  const { state, env } = turn;
  for (const [key, { owner, seed, dueMs }] of state.seeds) {
    if (dueMs > env.nowMs) continue;
    sliceOf(state, 'guarding').seeds.delete(key);
    publishSeed(turn, owner, seed);
  }
}

/** Puts a proof about a register into the set. */
export function publishProof(turn: Turn, owner: MemberId, certificate: Uint8Array): void {
  const { state, env } = turn;
  const body = { network: state.network, owner, certificate };
  intend(turn, { kind: 'publish', entries: [signRegister(env.signer, body)] });
}

/** True while a proof about this owner's register is on its way into the set. */
export function isPublishing(state: NodeState, owner: MemberId): boolean {
  return isEntryOnItsWay(state, (entry) => entry.type === 'register' && entry.body.owner === owner);
}

/** What registers of this network hold, signed as this node. */
export function rulesOf({ state, env }: Turn): Rules<Estate, Change> {
  const own = sliceOf(state, 'guarding');
  own.rules ??= estateRules(state.network, env.signer, env.verify);
  return own.rules;
}
