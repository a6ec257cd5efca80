/**
 * Decides when a leaving node may remove the durable claims from a block, so that the block can be withdrawn and
 * granted with its bindings.
 *
 * Guarantee: such a block is closed, so no container can get the addresses that then look free.
 */
import { prefixOf } from '@hedgerow/core/address';
import { blockState } from '@hedgerow/core/internal/claims';
import type { NodeState } from '@hedgerow/core/internal/cluster';
import { isWithdrawingForLeave } from '@hedgerow/core/internal/cluster';
import type { DurableBinding, Holding } from '@hedgerow/core/internal/estate';
import type { BlockContext, BlockRef } from './blocks.ts';

/**
 * Durable claims stay for this long after their block has closed, so that a plugin that was already claiming an address
 * cannot get a durable one.
 */
const keepClaimsAfterCloseMs = 2_000;

interface Context {
  readonly runDir: Pick<BlockContext, 'files' | 'place'> | undefined;
  readonly state: NodeState;
  readonly nowMs: () => number;
}

/** The closed blocks of a leaving node that have durable addresses. */
export class VacatedBlocks {
  readonly #context: Context;
  readonly #closedAtMs = new Map<string, number>();
  readonly #vacated = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** True while a closed block must still keep its claims. */
  get isWaiting(): boolean {
    return this.#closedAtMs.size > this.#vacated.size;
  }

  /** True if the binding's block is being emptied for a leave, so that its claim must be removed and not restored. */
  has({ pool, block: prefix }: DurableBinding): boolean {
    return this.#vacated.has(prefix) && this.#isClosed({ pool, prefix });
  }

  /** Returns the blocks whose claims have just become removable. */
  advance(blocks: ReadonlyMap<string, Holding>): readonly Holding[] {
    if (!this.#context.state.isLeaving) return [];
    const closed = new Map([...blocks].filter(([, block]) => this.#isClosed(block)));
    for (const known of [this.#closedAtMs, this.#vacated])
      for (const prefix of known.keys()) if (!closed.has(prefix)) known.delete(prefix);
    const nowMs = this.#context.nowMs();
    const due: Holding[] = [];
    for (const [prefix, block] of closed) {
      const closedAtMs = this.#closedAtMs.get(prefix) ?? nowMs;
      this.#closedAtMs.set(prefix, closedAtMs);
      if (this.#vacated.has(prefix) || nowMs - closedAtMs < keepClaimsAfterCloseMs) continue;
      this.#vacated.add(prefix);
      due.push(block);
    }
    return due;
  }

  /** Restarts the delay before a block's durable claims may be removed. Call it when they are written again. */
  reset(prefix: string): void {
    this.#closedAtMs.delete(prefix);
    this.#vacated.delete(prefix);
  }

  #isClosed(block: BlockRef): boolean {
    const { runDir, state } = this.#context;
    if (!runDir || !isWithdrawingForLeave(state, block)) return false;
    return (
      blockState(runDir.files, runDir.place, block.pool, prefixOf(block.prefix)) === 'draining'
    );
  }
}
