/**
 * The pre-shared keys that this node accepts, and their rotation: an operator adds a new key, members pass it on, and
 * the operator then retires the old one. A node stores keys before it sends them to others.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Env } from '@hedgerow/core/internal/cluster';
import { compareBytes, type MemberId } from '@hedgerow/core/internal/crypto';
import type { Replica } from '@hedgerow/core/internal/replica';
import type { Log } from '../../contract/log.ts';
import {
  type KeyRing,
  readKeyRing,
  signerOf,
  signKeyRing,
  verify,
} from '../identity/keys/index.ts';
import type { OpenedState } from '../store/index.ts';
import type { Transport } from '../transport/index.ts';

const keyRingNoteName = 'pre-shared keys';
const tokenPskNoteName = 'pre-shared key of a token';
/**
 * The most key changes that a member may have missed. Without this bound, a Byzantine operator could use up the
 * generation numbers and so prevent any further rotation.
 */
const maxMissedRotations = 1024;

interface KeyDependencies {
  readonly state: OpenedState;
  readonly env: Env;
  readonly log: Log;
}

/** A list of keys with its signer. `encodedRing` is the signed encoding that members exchange. */
interface SignedKeyRing {
  readonly ring: KeyRing;
  readonly signer: MemberId;
  readonly encodedRing: Uint8Array;
}

/** The keys in the database. */
interface StoredKeys {
  readonly signed: SignedKeyRing | undefined;
  /** The key that `addTokenKey` took from a token. It is kept until another member confirms this node's keys. */
  readonly tokenKey: Uint8Array | undefined;
}

/** This node's pre-shared keys, and the members that have confirmed them. */
export class PreSharedKeys {
  readonly #parts: KeyDependencies;
  /** The latest signed list of keys. It is undefined before the first rotation. */
  #signedRing: SignedKeyRing | undefined;
  #tokenKey: Uint8Array | undefined;
  /** The highest generation of keys received, whether or not its signer may still rotate keys. */
  #highestGeneration = 0;
  /** Members that have confirmed the current keys. */
  #confirmedMembers = new Set<MemberId>();

  private constructor(parts: KeyDependencies, { signed, tokenKey }: StoredKeys) {
    this.#parts = parts;
    this.#signedRing = signed;
    this.#tokenKey = tokenKey;
  }

  /** Loads the keys from the database. */
  static open(parts: KeyDependencies): Result<PreSharedKeys> {
    const stored = storedKeys(parts.state);
    return stored.ok ? ok(new PreSharedKeys(parts, stored.value)) : stored;
  }

  /** The keys that this node accepts, with the preferred one first. */
  get keys(): readonly Uint8Array[] {
    return acceptedKeys(this.#parts.state, { signed: this.#signedRing, tokenKey: this.#tokenKey });
  }

  /** The signed keys to send to other members. Undefined before the first rotation. */
  get encodedRing(): Uint8Array | undefined {
    return this.#signedRing?.encodedRing;
  }

  /** True during a rotation that was begun by a member which is no longer an operator, and knows the new key. */
  get isOrphaned(): boolean {
    const { admissions } = this.#parts.env.replica;
    const { ring, signer } = this.#signedRing ?? {};
    return signer !== undefined && (ring?.keys.length ?? 0) > 1 && !admissions.mayOrder(signer);
  }

  /** Handles the signed keys that a member sent. True if this node adopted them; the caller then forwards them. */
  receiveKeyRing(from: MemberId, encodedRing: Uint8Array): boolean {
    const { state, env, log } = this.#parts;
    const decoded = readKeyRing(encodedRing, state.store.identity.network, verify);
    if (decoded === undefined) return false;
    const { ring, signer } = decoded;
    const generation = this.#signedRing?.ring.generation ?? 0;
    if (ring.generation < generation + maxMissedRotations)
      this.#highestGeneration = Math.max(this.#highestGeneration, ring.generation);
    // Identical keys count as a confirmation, even if their signer has since been revoked.
    if (this.encodedRing !== undefined && compareBytes(encodedRing, this.encodedRing) === 0) {
      this.#confirmedMembers.add(from);
      this.#dropTokenKey();
      return false;
    }
    if (!env.replica.admissions.mayOrder(signer) || !this.#isLater(ring, encodedRing)) return false;
    const saved = this.#saveRing({ ring, signer, encodedRing });
    if (!saved.ok) log.warn({ problem: saved.error.message }, 'cannot store a new pre-shared key');
    else this.#confirmedMembers.add(from);
    return saved.ok;
  }

  /** This node's keys, if a member has sent those of an earlier generation. That member may have missed the end of a rotation. */
  ringIfNewerThan(encodedRing: Uint8Array): Uint8Array | undefined {
    const decoded = readKeyRing(encodedRing, this.#parts.state.store.identity.network, verify);
    const ownRing = this.#signedRing;
    return decoded && ownRing && decoded.ring.generation < ownRing.ring.generation
      ? ownRing.encodedRing
      : undefined;
  }

  /** Begins a rotation by adding a new key. With `endsRotation`, ends the rotation by dropping the older keys. */
  rotate(endsRotation: boolean): Result<void> {
    const { state } = this.#parts;
    const signer = signerOf(state.key);
    const keys = this.#signedRing?.ring.keys ?? this.keys.slice(0, 1);
    const refusal = this.#rotationRefusal(signer.member, endsRotation, keys.length);
    if (refusal !== undefined) return refusal;
    // A restarted rotation keeps both earlier keys: a member that was off during the first attempt has only the oldest.
    const nextKeys = endsRotation
      ? keys.slice(0, 1)
      : [new Uint8Array(randomBytes(32)), ...keys.slice(0, 2)];
    const generation =
      Math.max(this.#signedRing?.ring.generation ?? 0, this.#highestGeneration) + 1;
    const ring = { generation, keys: nextKeys };
    const encodedRing = signKeyRing(signer, state.store.identity.network, ring);
    return this.#saveRing({ ring, signer: signer.member, encodedRing });
  }

  /** True if the member has confirmed the current keys. */
  isKnownTo(member: MemberId): boolean {
    return this.#confirmedMembers.has(member);
  }

  /** Drops the confirmations of retired members. */
  prune(isRetired: (member: MemberId) => boolean): void {
    for (const member of this.#confirmedMembers)
      if (isRetired(member)) this.#confirmedMembers.delete(member);
  }

  #rotationRefusal(
    self: MemberId,
    endsRotation: boolean,
    count: number,
  ): ReturnType<typeof refuse> | undefined {
    const { admissions, registers } = this.#parts.env.replica;
    if (!admissions.mayOrder(self)) {
      const hasOperator = admissions
        .members()
        .some((member) => admissions.mayOrder(member) && !registers.isGone(member));
      const advice = hasOperator
        ? '"hedgerow member ls" lists the operators.'
        : 'No operator remains. To make a current or a new host an operator, create a token with `authorityKey`, `member` and the operator role.';
      return refuse('not-allowed', `Only an operator may rotate the key. ${advice}`);
    }
    if (this.isOrphaned) {
      if (!endsRotation) return undefined;
      return refuse(
        'key-change',
        'The host that began this key rotation has since been revoked, and knows the new key. Start again with: hedgerow key rotate',
      );
    }
    if (endsRotation !== (count === 1)) return undefined;
    return refuse(
      'key-change',
      endsRotation
        ? 'No key rotation is in progress. Start one with: hedgerow key rotate'
        : 'A key rotation is already in progress. Once all hosts have the new key, retire the old one with `isEnd`.',
    );
  }

  /** True if these keys supersede this node's. Their bytes break a tie, so all nodes choose the same rotation. */
  #isLater({ generation }: KeyRing, encodedRing: Uint8Array): boolean {
    const missedGenerations = generation - (this.#signedRing?.ring.generation ?? 0);
    if (missedGenerations !== 0)
      return missedGenerations > 0 && missedGenerations <= maxMissedRotations;
    return this.encodedRing !== undefined && compareBytes(encodedRing, this.encodedRing) > 0;
  }

  /** Drops the key that came from a token, now that another member has confirmed this node's signed keys. */
  #dropTokenKey(): void {
    if (this.#tokenKey === undefined) return;
    const { state, log } = this.#parts;
    const saved = state.store.putNotes({ [tokenPskNoteName]: undefined });
    if (saved.ok) this.#tokenKey = undefined;
    else log.warn({ problem: saved.error.message }, 'cannot delete the pre-shared key of a token');
  }

  #saveRing(signed: SignedKeyRing): Result<void> {
    const text = Buffer.from(signed.encodedRing).toString('base64');
    const notes = { [keyRingNoteName]: text, [tokenPskNoteName]: undefined };
    const saved = this.#parts.state.store.putNotes(notes);
    if (!saved.ok) return saved;
    this.#signedRing = signed;
    this.#tokenKey = undefined;
    this.#confirmedMembers = new Set();
    return ok(undefined);
  }
}

function storedKeys({ store }: OpenedState): Result<StoredKeys> {
  const tokenKey = store.note(tokenPskNoteName);
  if (!tokenKey.ok) return tokenKey;
  const ring = store.note(keyRingNoteName);
  if (!ring.ok) return ring;
  const encodedRing = decodeNote(ring.value);
  const decoded = encodedRing && readKeyRing(encodedRing, store.identity.network, verify);
  return ok({
    signed: decoded && { ...decoded, encodedRing },
    tokenKey: decodeNote(tokenKey.value),
  });
}

/** The keys that a node accepts, given what it has stored. */
function acceptedKeys(
  { store }: OpenedState,
  { signed, tokenKey }: StoredKeys,
): readonly Uint8Array[] {
  const knownKeys = signed?.ring.keys ?? [store.identity.psk];
  if (tokenKey === undefined) return knownKeys;
  // The token's key goes last, because it may be older than the others.
  return [...knownKeys.filter((key) => compareBytes(key, tokenKey) !== 0), tokenKey];
}

/**
 * Adds a token's key to a stopped member that missed a rotation. Returns false if the member already had it. The
 * earlier keys stay until other members confirm which are current, because the token may be the older one.
 */
export function addTokenKey(state: OpenedState, psk: Uint8Array): Result<boolean> {
  const stored = storedKeys(state);
  if (!stored.ok) return stored;
  if (acceptedKeys(state, stored.value).some((key) => compareBytes(key, psk) === 0))
    return ok(false);
  const text = Buffer.from(psk).toString('base64');
  const saved = state.store.putNotes({ [tokenPskNoteName]: text });
  return saved.ok ? ok(true) : saved;
}

function decodeNote(base64: string | undefined): Uint8Array | undefined {
  return base64 === undefined ? undefined : Uint8Array.from(Buffer.from(base64, 'base64'));
}

// A new key spreads from peer to peer, but each member must confirm it directly, which it does when it connects. In a
// large cluster, the operator's node therefore dials the unconfirmed members in turn.

/** Members dialed per second. Each costs a handshake. */
export const dialsPerSecond = 16;

/** Dials these members in turn. Does nothing while an earlier call is still running. */
export type MemberPoll = (members: readonly MemberId[]) => Promise<void>;

/**
 * Returns a function that dials members by sending them `syncHash`. Any message opens a connection, and this one only
 * starts anti-entropy.
 */
export function createMemberPoll(
  transport: Pick<Transport, 'send'>,
  replica: Pick<Replica, 'mark'>,
): MemberPoll {
  let isRunning = false;
  return async (members) => {
    if (isRunning) return;
    isRunning = true;
    for (const member of members) {
      transport.send(member, { type: 'syncHash', hash: replica.mark() });
      await sleep(1000 / dialsPerSecond, undefined, { ref: false });
    }
    isRunning = false;
  };
}
