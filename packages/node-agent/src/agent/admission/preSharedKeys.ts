/**
 * The pre-shared keys that this node accepts, and how they change: an operator adds a new one, all members hear of it from
 * each other, and then the old one ends. What is in use is on the disk before anybody else hears of it.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { compareBytes, type MemberId } from '@hedgerow/core/crypto';
import type { Replica } from '@hedgerow/core/replica';
import {
  type KeyRing,
  readKeyRing,
  signerOf,
  signKeyRing,
  verify,
} from '../../identity/keys/index.ts';
import type { State } from '../../store/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { Entrance } from './answerJoin.ts';

const ringNote = 'pre-shared keys';
const renewedNote = 'pre-shared key of a token';
/** Changes that a member may have missed. An operator that lies could use up the numbers otherwise, and nobody could change the key again. */
const mostMissed = 1024;

type Parts = Pick<Entrance, 'state' | 'env' | 'log'>;

/** Keys as somebody signed them, and the bytes that members tell each other. */
interface Signed {
  readonly ring: KeyRing;
  readonly by: MemberId;
  readonly told: Uint8Array;
}

/** What the disk has. */
interface Stored {
  readonly signed: Signed | undefined;
  /** The key of a token, which nobody has confirmed yet. */
  readonly renewed: Uint8Array | undefined;
}

/** See the head of this file. */
export class PreSharedKeys {
  readonly #parts: Parts;
  /** Undefined before the first change. */
  #signed: Signed | undefined;
  #renewed: Uint8Array | undefined;
  /** The highest generation that somebody told, whether or not its signer may still change keys. */
  #heard = 0;
  /** Members that have the keys of now. */
  #having = new Set<MemberId>();

  private constructor(parts: Parts, { signed, renewed }: Stored) {
    this.#parts = parts;
    this.#signed = signed;
    this.#renewed = renewed;
  }

  /** As the disk has it. */
  static open(parts: Parts): Result<PreSharedKeys> {
    const stored = storedKeys(parts.state);
    return stored.ok ? ok(new PreSharedKeys(parts, stored.value)) : stored;
  }

  /** Those that are accepted, the one to use first. */
  get keys(): readonly Uint8Array[] {
    return keysOf(this.#parts.state, { signed: this.#signed, renewed: this.#renewed });
  }

  /** What members are told; undefined before the first change. */
  get told(): Uint8Array | undefined {
    return this.#signed?.told;
  }

  /** True while a change is open that somebody began who may change keys no more, and who knows the new one. */
  get isOrphaned(): boolean {
    const { admissions } = this.#parts.env.replica;
    const { ring, by } = this.#signed ?? {};
    return by !== undefined && (ring?.keys.length ?? 0) > 1 && !admissions.mayOrder(by);
  }

  /** A member tells what it has. True when that is new here: others are to hear it. */
  hear(from: MemberId, told: Uint8Array): boolean {
    const { state, env, log } = this.#parts;
    const read = readKeyRing(told, state.store.identity.network, verify);
    if (read === undefined) return false;
    const { ring, by } = read;
    const generation = this.#signed?.ring.generation ?? 0;
    if (ring.generation < generation + mostMissed)
      this.#heard = Math.max(this.#heard, ring.generation);
    // Whoever has the same has it, also where its signer was taken out since.
    if (this.told !== undefined && compareBytes(told, this.told) === 0) {
      this.#having.add(from);
      this.#confirmed();
      return false;
    }
    if (!env.replica.admissions.mayOrder(by) || !this.#isLater(ring, told)) return false;
    const kept = this.#keep({ ring, by, told });
    if (!kept.ok) log.warn({ problem: kept.error.message }, 'cannot store a new pre-shared key');
    else this.#having.add(from);
    return kept.ok;
  }

  /** This node's keys, if a member has sent those of an earlier generation. That member may have missed the end of a rotation. */
  laterThan(told: Uint8Array): Uint8Array | undefined {
    const read = readKeyRing(told, this.#parts.state.store.identity.network, verify);
    const own = this.#signed;
    return read && own && read.ring.generation < own.ring.generation ? own.told : undefined;
  }

  /** Adds a new key; with `isEnd` the one before is refused from now on. */
  change(isEnd: boolean): Result<void> {
    const { state } = this.#parts;
    const signer = signerOf(state.key);
    const keys = this.#signed?.ring.keys ?? this.keys.slice(0, 1);
    const why = this.#whyNot(signer.member, isEnd, keys.length);
    if (why !== undefined) return why;
    // Who was off when a change began that is begun anew has none but the key before it.
    const next = isEnd ? keys.slice(0, 1) : [new Uint8Array(randomBytes(32)), ...keys.slice(0, 2)];
    const generation = Math.max(this.#signed?.ring.generation ?? 0, this.#heard) + 1;
    const ring = { generation, keys: next };
    const told = signKeyRing(signer, state.store.identity.network, ring);
    return this.#keep({ ring, by: signer.member, told });
  }

  /** True for a member that said that it has the keys of now. */
  isKnownTo(member: MemberId): boolean {
    return this.#having.has(member);
  }

  /** Drops what is noted about members that will not return. */
  prune(isRetired: (member: MemberId) => boolean): void {
    for (const member of this.#having) if (isRetired(member)) this.#having.delete(member);
  }

  #whyNot(self: MemberId, isEnd: boolean, count: number): ReturnType<typeof refuse> | undefined {
    const { admissions, registers } = this.#parts.env.replica;
    if (!admissions.mayOrder(self)) {
      const isOneLeft = admissions
        .members()
        .some((member) => admissions.mayOrder(member) && !registers.isGone(member));
      const who = isOneLeft
        ? '"hedgerow member ls" lists the operators.'
        : 'No operator remains. To make a member or a new node an operator, create a token with `authorityKey`, `member` and the operator role.';
      return refuse('not-allowed', `Only an operator may rotate the key. ${who}`);
    }
    if (this.isOrphaned) {
      if (!isEnd) return undefined;
      return refuse(
        'key-change',
        'The member that began this key rotation has since been revoked, and knows the new key. Start again with: hedgerow key rotate',
      );
    }
    if (isEnd !== (count === 1)) return undefined;
    return refuse(
      'key-change',
      isEnd
        ? 'No key rotation is in progress. Start one with: hedgerow key rotate'
        : 'A key rotation is already in progress. Once all members have the new key, retire the old one with `isEnd`.',
    );
  }

  /** Two operators that change it at once: the same one wins everywhere. */
  #isLater({ generation }: KeyRing, told: Uint8Array): boolean {
    const missed = generation - (this.#signed?.ring.generation ?? 0);
    if (missed !== 0) return missed > 0 && missed <= mostMissed;
    return this.told !== undefined && compareBytes(told, this.told) > 0;
  }

  /** Others have the keys that this node has: what a token said is not needed besides. */
  #confirmed(): void {
    if (this.#renewed === undefined) return;
    const { state, log } = this.#parts;
    const noted = state.store.putNotes({ [renewedNote]: undefined });
    if (noted.ok) this.#renewed = undefined;
    else log.warn({ problem: noted.error.message }, 'cannot delete the pre-shared key of a token');
  }

  #keep(signed: Signed): Result<void> {
    const text = Buffer.from(signed.told).toString('base64');
    const notes = { [ringNote]: text, [renewedNote]: undefined };
    const noted = this.#parts.state.store.putNotes(notes);
    if (!noted.ok) return noted;
    this.#signed = signed;
    this.#renewed = undefined;
    this.#having = new Set();
    return ok(undefined);
  }
}

function storedKeys({ store }: State): Result<Stored> {
  const renewed = store.note(renewedNote);
  if (!renewed.ok) return renewed;
  const ring = store.note(ringNote);
  if (!ring.ok) return ring;
  const told = decodeNote(ring.value);
  const read = told && readKeyRing(told, store.identity.network, verify);
  return ok({ signed: read && { ...read, told }, renewed: decodeNote(renewed.value) });
}

/** Those that a node accepts with what its disk has. */
function keysOf({ store }: State, { signed, renewed }: Stored): readonly Uint8Array[] {
  const known = signed?.ring.keys ?? [store.identity.psk];
  if (renewed === undefined) return known;
  // Last: nobody says whether it is newer or older.
  return [...known.filter((key) => compareBytes(key, renewed) !== 0), renewed];
}

/**
 * Gives a member that was away while the key changed the one of a new token. Its agent does not run. False where it had that key. Those that it
 * had stay beside it until others confirm one: the token may be older than they are.
 */
export function renewKey(state: State, psk: Uint8Array): Result<boolean> {
  const stored = storedKeys(state);
  if (!stored.ok) return stored;
  if (keysOf(state, stored.value).some((key) => compareBytes(key, psk) === 0)) return ok(false);
  const text = Buffer.from(psk).toString('base64');
  const noted = state.store.putNotes({ [renewedNote]: text });
  return noted.ok ? ok(true) : noted;
}

function decodeNote(base64: string | undefined): Uint8Array | undefined {
  return base64 === undefined ? undefined : Uint8Array.from(Buffer.from(base64, 'base64'));
}

// A new key spreads from neighbour to neighbour, but only a member's own word shows that it has come, and members say that when they
// connect. So in a large cluster the operator's node calls all that have not said it, some at a time.

/** Members that are called in a second: each takes a handshake. */
export const calledEachSecond = 16;

/** Calls them all, unless it is at that already. */
export type RollCall = (members: readonly MemberId[]) => Promise<void>;

/** Any message connects two members: this one has them compare their sets. */
export function createRollCall(
  transport: Pick<Transport, 'send'>,
  replica: Pick<Replica, 'mark'>,
): RollCall {
  let isUnderway = false;
  return async (members) => {
    if (isUnderway) return;
    isUnderway = true;
    for (const member of members) {
      transport.send(member, { type: 'syncHash', hash: replica.mark() });
      await sleep(1000 / calledEachSecond, undefined, { ref: false });
    }
    isUnderway = false;
  };
}
