/**
 * Tracks two of the reducer's requests for each block: the latest that has begun, whose number the block's events
 * carry, and any deferred opening.
 *
 * Guarantee: a deferred opening never runs after a later request for its block, or after the block's loss was accepted.
 */
import type { BlockRef } from './blocks.ts';

/** The key of a block in maps. */
export function keyOf({ pool, prefix }: BlockRef): string {
  return `${pool} ${prefix}`;
}

/** The reducer's requests to open, close or withdraw blocks, during one start of the agent. */
export class BlockRequests {
  readonly #numbers = new Map<string, number>();
  readonly #deferred = new Map<string, BlockRef>();

  /** Returns the number that the reducer gave to the block's latest request that has begun, or 0 without one. */
  numberOf(block: BlockRef): number {
    return this.#numbers.get(keyOf(block)) ?? 0;
  }

  /**
   * Records that a request for a block has begun, cancels the block's deferred opening, and returns the block to act
   * on. If `requested` has no request number, the result has that of the cancelled opening.
   */
  begin(requested: BlockRef): BlockRef {
    const block = this.#supersedeDeferred(requested);
    if (block.request !== undefined) this.#numbers.set(keyOf(block), block.request);
    return block;
  }

  /** Defers the opening of a block. The returned function calls `open`, unless a later request has cancelled it. */
  defer(requested: BlockRef, open: (block: BlockRef) => void): () => void {
    const block = this.#supersedeDeferred(requested);
    this.#deferred.set(keyOf(block), block);
    return () => {
      if (this.#deferred.get(keyOf(block)) === block) open(block);
    };
  }

  /** Drops the number of the block's latest request. Call it once the block was reported as withdrawn. */
  end(block: BlockRef): void {
    this.#numbers.delete(keyOf(block));
  }

  /**
   * Cancels the block's deferred opening, and returns the request that replaces it. If the cancelled opening had
   * `isNew` set, so does the result, because no container can have got an address from the block since.
   */
  #supersedeDeferred(block: BlockRef): BlockRef {
    const { request, isNew } = this.#deferred.get(keyOf(block)) ?? {};
    this.#deferred.delete(keyOf(block));
    return { ...(request !== undefined && { request }), ...block, ...(isNew && { isNew }) };
  }
}
