/**
 * Tracks which dispute resolutions are in effect.
 *
 * Guarantees: the result does not depend on the order of entries. A resolution takes effect once a current authority
 * and every member that must yield have signed it. A member's signature confirms that it no longer holds the addresses,
 * so the winner never uses them before the losers have stopped.
 */

import type { MemberId } from '../crypto/types.ts';
import type { RulingBody, SignedRuling } from '../entries/types.ts';
import type { Authorities } from './authorities.ts';

/** A dispute resolution that is not in effect yet. */
export interface WaitingRuling {
  readonly body: RulingBody;
  /** The members that have not yet confirmed yielding. */
  readonly missing: readonly MemberId[];
}

interface Resolution {
  readonly name: string;
  readonly body: RulingBody;
  readonly signers: Set<MemberId>;
}

const emptyList: readonly never[] = [];

/** The dispute resolutions in the replicated set, with their signers. */
export class Rulings {
  readonly #authorities: Pick<Authorities, 'current'>;
  readonly #resolutions = new Map<string, Resolution>();
  #upheldRecords: readonly string[] = emptyList;
  #waiting: readonly WaitingRuling[] = emptyList;
  /** The authorities for which `#upheldRecords` and `#waiting` were computed. Undefined if they must be recomputed. */
  #cachedAuthorities: readonly MemberId[] | undefined;

  /** `authorities` is a live object, read again on each query. */
  constructor(authorities: Pick<Authorities, 'current'>) {
    this.#authorities = authorities;
  }

  /** Ids of the upheld records, from earlier resolutions first. Returns the same array until they change. */
  get standing(): readonly string[] {
    this.#refresh();
    return this.#upheldRecords;
  }

  /** The resolutions that wait for a member to yield, except those whose records are all upheld already. */
  get waiting(): readonly WaitingRuling[] {
    this.#refresh();
    return this.#waiting;
  }

  /** Adds one signer's copy of a resolution. Its signature must have been verified. */
  add({ body, writer }: SignedRuling): void {
    const resolutionKey = JSON.stringify([body.sequence, body.stands, body.yields]);
    const resolution = this.#resolutions.get(resolutionKey) ?? {
      name: resolutionKey,
      body,
      signers: new Set(),
    };
    this.#resolutions.set(resolutionKey, resolution);
    resolution.signers.add(writer);
    // Any member can publish many resolutions, so one that no authority signed must not cause a recomputation.
    if (this.#isAuthoritySigned(resolution)) this.#cachedAuthorities = undefined;
  }

  /** The sequence number for the next resolution. */
  nextSequence(): number {
    return this.#signedResolutions().reduce(
      (next, { body }) => Math.max(next, body.sequence + 1),
      1,
    );
  }

  /**
   * The dispute resolutions that `writer` has signed, and no other current authority. Another authority must sign them
   * before `writer` is removed.
   */
  saidBy(writer: MemberId): readonly RulingBody[] {
    const others = this.#authorities.current.filter((each) => each !== writer);
    return this.#signedResolutions()
      .filter(({ signers }) => signers.has(writer) && !others.some((each) => signers.has(each)))
      .map(({ body }) => body);
  }

  #refresh(): void {
    const { current } = this.#authorities;
    if (this.#resolutions.size === 0 || this.#cachedAuthorities === current) return;
    this.#cachedAuthorities = current;
    const signedResolutionStates = this.#signedResolutions().map(({ body, signers }) => {
      return { body, missing: body.yields.filter((member) => !signers.has(member)) };
    });
    const upheld = signedResolutionStates.flatMap(({ body, missing }) =>
      missing.length === 0 ? body.stands : [],
    );
    if (!isSameList(upheld, this.#upheldRecords)) this.#upheldRecords = upheld;
    const upheldIds = new Set(upheld);
    this.#waiting = signedResolutionStates.filter(
      ({ body, missing }) => missing.length > 0 && !body.stands.every((id) => upheldIds.has(id)),
    );
  }

  /** The resolutions that a current authority signed, oldest first, in the same order on every node. */
  #signedResolutions(): readonly Resolution[] {
    return [...this.#resolutions.values()]
      .filter((resolution) => this.#isAuthoritySigned(resolution))
      .sort((a, b) => a.body.sequence - b.body.sequence || (a.name < b.name ? -1 : 1));
  }

  #isAuthoritySigned({ signers }: Resolution): boolean {
    return this.#authorities.current.some((authority) => signers.has(authority));
  }
}

function isSameList(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((each, at) => each === other[at]);
}
