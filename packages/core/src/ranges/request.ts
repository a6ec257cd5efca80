/**
 * Gets new ranges. A peer repeats `rangeWanted` until a block that it may choose is open, and then waits for its pin.
 *
 * Guarantee: a request stores all its ranges in one write, or none. A peer stores its first ones only once it has the
 * guardians that it can expect.
 */
import { prefixOf } from '../address/index.ts';
import { usableBlocks } from '../book/automatic.ts';
import { bookPool } from '../book/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { awaitsMoreGuardians } from '../cluster/register/index.ts';
import { blockKey, listsBlock } from '../cluster/state/index.ts';
import { findChoosableBlock, unchoosableBlocks } from '../cluster/supply/index.ts';
import { maxPins } from '../membership/pins.ts';
import type { Pool } from '../pool/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import { describeHoldDown } from './holdDown.ts';
import type { RangeKeeper } from './keeper.ts';
import { checkObtainable, explainMissing, isBarredByQuota, refuseQuota } from './obstacles.ts';
import { describeUnusedRanges } from './removal.ts';

/** What a request is for: any range in each of `chains`, or exactly `blocks`. A chain is a pool followed by its fallbacks. */
export type RangeWant =
  | { readonly chains: readonly (readonly Pool[])[]; readonly skipsFull: boolean }
  | { readonly blocks: readonly Piece[] };

/** The blocks of a request, a refusal, or undefined while it waits. */
type Outcome = Result<readonly Piece[]> | undefined;

/** A first request goes on with fewer guardians after this long, so that it can still succeed. Milliseconds. */
const guardiansTimeoutMs = 45_000;

/** One request for ranges. Its caller decides how long it may take. */
export class RangeAttempt {
  /** The reducer forgets a request that is not repeated. The caller advances it at least this often. Milliseconds. */
  static readonly repeatMs: number = 100;

  readonly #keeper: RangeKeeper;
  readonly #want: RangeWant;
  readonly #startedAtMs: number;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  /** The names of the full pools whose fallbacks this request has turned to. */
  readonly #passedPools = new Set<string>();
  /** The result, once all its blocks are open. */
  #found: readonly Piece[] | undefined;
  /** Those of them that wait for their pins. */
  #pending: readonly Piece[] = [];

  constructor(keeper: RangeKeeper, want: RangeWant) {
    this.#keeper = keeper;
    this.#want = want;
    this.#startedAtMs = keeper.ports.env.nowMs;
  }

  /** Takes the next step. Call it after the reducer has run. Codes: `no-space`, `taken`, `limit`, and those of storage. */
  advance(): Outcome {
    const keeper = this.#keeper;
    if (keeper.settlement === undefined) return undefined;
    if (this.#awaitsGuardians()) return undefined;
    if (this.#found === undefined) {
      const found = this.#findOpenBlocks();
      if (found === undefined || !found.ok) return found;
      this.#found = found.value;
      this.#pending = found.value.filter((block) => !listsBlock(keeper.stored, block));
      keeper.choose(this.#pending);
    }
    if (!keeper.areUsable(this.#pending)) return undefined;
    const stored = keeper.confirm(this.#pending);
    if (!stored.ok) return stored;
    this.#pending = [];
    return ok(this.#found.filter((block) => listsBlock(keeper.stored, block)));
  }

  /** Says how to end the hold-down of a requested block, if one is in hold-down. */
  describeHoldDown(): string | undefined {
    const blocks = 'blocks' in this.#want ? this.#want.blocks : [];
    return blocks.map((block) => describeHoldDown(this.#keeper, block)).find(Boolean);
  }

  /** Says why a requested block has not arrived in time, if this peer knows a specific cause. */
  explainTimeout(): Result<never> | undefined {
    const blocks = 'blocks' in this.#want ? this.#want.blocks : [];
    return blocks.map((block) => explainMissing(this.#keeper, block)).find(Boolean);
  }

  /** Ends the request, whatever its outcome. Blocks that have not become ranges can return to the pool. */
  end(): void {
    if (this.#pending.length > 0) this.#keeper.abandon(this.#pending);
    this.#pending = [];
  }

  #awaitsGuardians(): boolean {
    const { isNew, ports } = this.#keeper;
    return (
      isNew &&
      ports.env.nowMs - this.#startedAtMs < guardiansTimeoutMs &&
      awaitsMoreGuardians(ports)
    );
  }

  #findOpenBlocks(): Outcome {
    const want = this.#want;
    const { chosen, ports } = this.#keeper;
    const count =
      'blocks' in want
        ? want.blocks.filter((block) => !listsBlock(chosen, block)).length
        : want.chains.length;
    const limit = maxPins - (ports.env.replica.pins.of(ports.state.member)?.doubted.length ?? 0);
    if (chosen.length + count > limit)
      return refuse('limit', `A peer has at most ${limit} ranges. Call returnRange() first.`);
    return 'blocks' in want
      ? this.#findExactly(want.blocks)
      : this.#findInPools(
          want.chains.flatMap((chain) => this.#nextPool(chain) ?? []),
          want.skipsFull,
        );
  }

  #findExactly(blocks: readonly Piece[]): Outcome {
    const keeper = this.#keeper;
    const { state } = keeper.ports;
    const isAvailable = (block: Piece): boolean =>
      !listsBlock(keeper.chosen, block) &&
      state.blocks.get(blockKey(block.pool, block.prefix))?.phase === 'open';
    const missing = blocks.filter(
      (block) => !listsBlock(keeper.stored, block) && !isAvailable(block),
    );
    if (missing.length === 0) return ok(blocks);
    for (const block of missing) {
      const obtainable = checkObtainable(keeper, block, this.#startedAtMs);
      if (!obtainable.ok) return obtainable;
    }
    if (this.#isAskDue()) for (const block of missing) keeper.requestBlock(block);
    return undefined;
  }

  /** The first pool of the chain that this request has not found full, or else the last. */
  #nextPool(chain: readonly Pool[]): Pool | undefined {
    const { state } = this.#keeper.ports;
    for (const each of chain.slice(0, -1)) {
      if (this.#passedPools.has(each.name)) continue;
      const pool = state.pools.get(each.name) ?? each;
      if (findChoosableBlock(state, pool) !== undefined || !this.#isFull(pool)) return pool;
      this.#passedPools.add(pool.name);
    }
    return chain.at(-1);
  }

  #findInPools(wanted: readonly Pool[], skipsFull: boolean): Outcome {
    const { state, env, dispatch } = this.#keeper.ports;
    const pools = wanted.map((pool) => state.pools.get(pool.name) ?? pool);
    const blocks = pools.flatMap((pool) => findChoosableBlock(state, pool) ?? []);
    const missing = pools.filter(({ name }) => !blocks.some(({ pool }) => pool === name));
    const full = missing.filter((pool) => this.#isFull(pool));
    const hasSubstitute = (pool: Pool): boolean =>
      pools.some((other) => familyOf(other) === familyOf(pool) && !full.includes(other));
    const lacking = full.find((pool) => !(skipsFull && hasSubstitute(pool)));
    if (lacking !== undefined) {
      if (isBarredByQuota(this.#keeper, lacking)) return refuseQuota(lacking);
      const triedPools = [...this.#passedPools, lacking.name];
      return refuseNoSpace(lacking, describeUnusedRanges(env.replica, triedPools));
    }
    if (missing.length === full.length) return ok(blocks);
    if (!this.#isAskDue()) return undefined;
    for (const pool of missing)
      dispatch({ type: 'rangeWanted', pool: pool.name, excluded: unchoosableBlocks(state, pool) });
    return undefined;
  }

  #isAskDue(): boolean {
    const { nowMs } = this.#keeper.ports.env;
    if (nowMs - this.#askedAtMs < RangeAttempt.repeatMs) return false;
    this.#askedAtMs = nowMs;
    return true;
  }

  /** True if the pool has no block that this peer may choose, or all its owners have answered during this request that they can spare none. */
  #isFull(pool: Pool): boolean {
    const { state, env } = this.#keeper.ports;
    if (usableBlocks(bookPool(pool)).length === 0 || isBarredByQuota(this.#keeper, pool))
      return true;
    const sinceWallMs = (env.wallMs ?? 0) - (env.nowMs - this.#startedAtMs);
    return [...state.searches.values()].some(({ pool: name, shortage }) => {
      if (name !== pool.name || shortage === undefined) return false;
      return ['full', 'stranded'].includes(shortage.kind) && shortage.checkedWallMs >= sinceWallMs;
    });
  }
}

function familyOf({ prefix }: Pool): number {
  return prefixOf(prefix).family;
}

function refuseNoSpace(
  { name, prefix, blockLength }: Pool,
  unused: string | undefined,
): Result<never> {
  const advice = unused === undefined ? 'Widen it' : `${unused} Otherwise widen the pool,`;
  return refuse(
    'no-space',
    `Pool ${name} (${prefix}) has no free /${blockLength}. ${advice} or add a pool with setPool() on a running peer.`,
  );
}
