/**
 * The pre-shared keys that this node accepts, and their rotation: an operator adds a new key, members pass it on, and
 * the operator then retires the old one. A node stores keys before it sends them to others.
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
/**
 * The most key changes that a member may have missed. Without this bound, a Byzantine operator could use up the
 * generation numbers and so prevent any further rotation.
 */
const maxMissedRotations = 1024;

type Parts = Pick<Entrance, 'state' | 'env' | 'log'>;

/** A list of keys with its signer. `encodedRing` is the signed encoding that members exchange. */
interface Signed {
  readonly ring: KeyRing;
  readonly by: MemberId;
  readonly encodedRing: Uint8Array;
}

/** The keys in the database. */
interface Stored {
  readonly signed: Signed | undefined;
  /** The key that `renewKey` took from a token. It is kept until another member confirms this node's keys. */
  readonly renewed: Uint8Array | undefined;
}

/** This node's pre-shared keys, and the members that have confirmed them. */
export class PreSharedKeys {
  readonly #parts: Parts;
  /** The latest signed list of keys. It is undefined before the first rotation. */
  #signed: Signed | undefined;
  #renewed: Uint8Array | undefined;
  /** The highest generation of keys received, whether or not its signer may still rotate keys. */
  #highestGeneration = 0;
  /** Members that have confirmed the current keys. */
  #having = new Set<MemberId>();

  private constructor(parts: Parts, { signed, renewed }: Stored) {
    this.#parts = parts;
    this.#signed = signed;
    this.#renewed = renewed;
  }

  /** Loads the keys from the database. */
  static open(parts: Parts): Result<PreSharedKeys> {
    const stored = storedKeys(parts.state);
    return stored.ok ? ok(new PreSharedKeys(parts, stored.value)) : stored;
  }

  /** The keys that this node accepts, with the preferred one first. */
  get keys(): readonly Uint8Array[] {
    return keysOf(this.#parts.state, { signed: this.#signed, renewed: this.#renewed });
  }

  /** The signed keys to send to other members. Undefined before the first rotation. */
  get encodedRing(): Uint8Array | undefined {
    return this.#signed?.encodedRing;
  }

  /** True during a rotation that was begun by a member which is no longer an operator, and knows the new key. */
  get isOrphaned(): boolean {
    const { admissions } = this.#parts.env.replica;
    const { ring, by } = this.#signed ?? {};
    return by !== undefined && (ring?.keys.length ?? 0) > 1 && !admissions.mayOrder(by);
  }

  /** Handles the signed keys that a member sent. True if this node adopted them; the caller then forwards them. */
  receiveKeyRing(from: MemberId, encodedRing: Uint8Array): boolean {
    const { state, env, log } = this.#parts;
    const read = readKeyRing(encodedRing, state.store.identity.network, verify);
    if (read === undefined) return false;
    const { ring, by } = read;
    const generation = this.#signed?.ring.generation ?? 0;
    if (ring.generation < generation + maxMissedRotations)
      this.#highestGeneration = Math.max(this.#highestGeneration, ring.generation);
    // Identical keys count as a confirmation, even if their signer has since been revoked.
    if (this.encodedRing !== undefined && compareBytes(encodedRing, this.encodedRing) === 0) {
      this.#having.add(from);
      this.#confirmed();
      return false;
    }
    if (!env.replica.admissions.mayOrder(by) || !this.#isLater(ring, encodedRing)) return false;
    const saved = this.#keep({ ring, by, encodedRing });
    if (!saved.ok) log.warn({ problem: saved.error.message }, 'cannot store a new pre-shared key');
    else this.#having.add(from);
    return saved.ok;
  }

  /** This node's keys, if a member has sent those of an earlier generation. That member may have missed the end of a rotation. */
  laterThan(encodedRing: Uint8Array): Uint8Array | undefined {
    const read = readKeyRing(encodedRing, this.#parts.state.store.identity.network, verify);
    const own = this.#signed;
    return read && own && read.ring.generation < own.ring.generation ? own.encodedRing : undefined;
  }

  /** Begins a rotation by adding a new key. With `isEnd`, ends the rotation by dropping the older keys. */
  change(isEnd: boolean): Result<void> {
    const { state } = this.#parts;
    const signer = signerOf(state.key);
    const keys = this.#signed?.ring.keys ?? this.keys.slice(0, 1);
    const why = this.#whyNot(signer.member, isEnd, keys.length);
    if (why !== undefined) return why;
    // A restarted rotation keeps both earlier keys: a member that was off during the first attempt has only the oldest.
    const next = isEnd ? keys.slice(0, 1) : [new Uint8Array(randomBytes(32)), ...keys.slice(0, 2)];
    const generation = Math.max(this.#signed?.ring.generation ?? 0, this.#highestGeneration) + 1;
    const ring = { generation, keys: next };
    const encodedRing = signKeyRing(signer, state.store.identity.network, ring);
    return this.#keep({ ring, by: signer.member, encodedRing });
  }

  /** True if the member has confirmed the current keys. */
  isKnownTo(member: MemberId): boolean {
    return this.#having.has(member);
  }

  /** Drops the confirmations of retired members. */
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
        : 'No operator remains. To make a current or a new host an operator, create a token with `authorityKey`, `member` and the operator role.';
      return refuse('not-allowed', `Only an operator may rotate the key. ${who}`);
    }
    if (this.isOrphaned) {
      if (!isEnd) return undefined;
      return refuse(
        'key-change',
        'The host that began this key rotation has since been revoked, and knows the new key. Start again with: hedgerow key rotate',
      );
    }
    if (isEnd !== (count === 1)) return undefined;
    return refuse(
      'key-change',
      isEnd
        ? 'No key rotation is in progress. Start one with: hedgerow key rotate'
        : 'A key rotation is already in progress. Once all hosts have the new key, retire the old one with `isEnd`.',
    );
  }

  /** True if these keys supersede this node's. Their bytes break a tie, so all nodes choose the same rotation. */
  #isLater({ generation }: KeyRing, encodedRing: Uint8Array): boolean {
    const missed = generation - (this.#signed?.ring.generation ?? 0);
    if (missed !== 0) return missed > 0 && missed <= maxMissedRotations;
    return this.encodedRing !== undefined && compareBytes(encodedRing, this.encodedRing) > 0;
  }

  /** Drops the key that came from a token, now that another member has confirmed this node's signed keys. */
  #confirmed(): void {
    if (this.#renewed === undefined) return;
    const { state, log } = this.#parts;
    const noted = state.store.putNotes({ [renewedNote]: undefined });
    if (noted.ok) this.#renewed = undefined;
    else log.warn({ problem: noted.error.message }, 'cannot delete the pre-shared key of a token');
  }

  #keep(signed: Signed): Result<void> {
    const text = Buffer.from(signed.encodedRing).toString('base64');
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
  const encodedRing = decodeNote(ring.value);
  const read = encodedRing && readKeyRing(encodedRing, store.identity.network, verify);
  return ok({ signed: read && { ...read, encodedRing }, renewed: decodeNote(renewed.value) });
}

/** The keys that a node accepts, given what it has stored. */
function keysOf({ store }: State, { signed, renewed }: Stored): readonly Uint8Array[] {
  const known = signed?.ring.keys ?? [store.identity.psk];
  if (renewed === undefined) return known;
  // The token's key goes last, because it may be older than the others.
  return [...known.filter((key) => compareBytes(key, renewed) !== 0), renewed];
}

/**
 * Adds a token's key to a stopped member that missed a rotation. Returns false if the member already had it. The
 * earlier keys stay until other members confirm which are current, because the token may be the older one.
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

// A new key spreads from peer to peer, but each member must confirm it directly, which it does when it connects. In a
// large cluster, the operator's node therefore dials the unconfirmed members in turn.

/** Members dialed per second. Each costs a handshake. */
export const calledEachSecond = 16;

/** Dials these members in turn. Does nothing while an earlier call is still running. */
export type RollCall = (members: readonly MemberId[]) => Promise<void>;

/**
 * Returns a function that dials members by sending them `syncHash`. Any message opens a connection, and this one only
 * starts anti-entropy.
 */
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
