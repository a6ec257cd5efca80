/**
 * Gives a peer the ranges of the one that it replaces. See docs/explanation/protocol/ranges.md.
 *
 * Guarantees: the former peer's pins end only once this peer has stored all their blocks as its ranges. Each step follows from
 * the replicated set and the stored ranges, so a later start continues where a crash has stopped.
 */
import type { Piece } from '../cluster/contract/index.ts';
import { listsBlock } from '../cluster/state/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { maxPins } from '../membership/pins.ts';
import type { Replica } from '../replica/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { RangeKeeper } from './keeper.ts';
import { findRangeHolder } from './list.ts';
import { freeingCall } from './removal.ts';
import { RangeAttempt } from './request.ts';

/** What the caller must do next: remove the former peer, remove it with `now` to end its pins, or nothing more. */
export type SuccessionStep = 'remove' | 'end-pins' | 'done';

/** One start's work on a replacement. A caller that gives up must stop the peer, whose blocks may be open by then. */
export class Succession {
  readonly #keeper: RangeKeeper;
  readonly #former: MemberId;
  /** The blocks that this peer has chosen ahead of their arrival, so that it never treats them as spare. */
  #pending: readonly Piece[] = [];
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(keeper: RangeKeeper, former: MemberId) {
    this.#keeper = keeper;
    this.#former = former;
  }

  /** True if the former peer has departed, and pins nothing. */
  get isDone(): boolean {
    return (
      this.#keeper.ports.env.replica.registers.isGone(this.#former) && this.#pinned.length === 0
    );
  }

  /** The former peer's ranges that this one has not stored yet. */
  get missing(): readonly Piece[] {
    return this.#pinned.filter((block) => !listsBlock(this.#keeper.stored, block));
  }

  get #pinned(): readonly Piece[] {
    const statements = this.#keeper.ports.env.replica.pins.inForce();
    return statements.find(({ member }) => member === this.#former)?.blocks ?? [];
  }

  /**
   * Returns the next step, or undefined while the ranges are on their way. Call it after the reducer has run, and as often
   * as `RangeAttempt.advance`. Codes: `taken`, `limit`, and those of storage.
   */
  advance(): Result<SuccessionStep> | undefined {
    const keeper = this.#keeper;
    if (keeper.settlement === undefined) return undefined;
    if (keeper.stored.length + this.missing.length > maxPins)
      return refuse('limit', `A peer has at most ${maxPins} ranges. Use an empty \`stateDir\`.`);
    if (!keeper.ports.env.replica.registers.isGone(this.#former)) return ok('remove');
    const collected = this.#collect();
    if (!collected.ok) return collected;
    if (this.isDone) return ok('done');
    return this.missing.length === 0 && keeper.areUsable(keeper.stored)
      ? ok('end-pins')
      : undefined;
  }

  #collect(): Result<void> {
    const keeper = this.#keeper;
    const { env, dispatch } = keeper.ports;
    const arrived = this.#pending.filter((block) => keeper.areUsable([block]));
    const stored = arrived.length > 0 ? keeper.confirm(arrived) : ok(undefined);
    if (!stored.ok) return stored;
    const { missing } = this;
    for (const block of missing) {
      const holder = findRangeHolder(keeper, block, this.#former);
      if (holder !== undefined) return refuseTaken(env.replica, holder, block);
    }
    this.#choose(missing);
    if (env.nowMs - this.#askedAtMs < RangeAttempt.repeatMs) return ok(undefined);
    this.#askedAtMs = env.nowMs;
    for (const block of missing) dispatch({ type: 'inherit', former: this.#former, ...block });
    return ok(undefined);
  }

  /** The former peer's last statement may arrive late, so the choice can change. */
  #choose(blocks: readonly Piece[]): void {
    const keeper = this.#keeper;
    const dropped = this.#pending.filter((block) => !listsBlock(blocks, block));
    const added = blocks.filter((block) => !listsBlock(keeper.chosen, block));
    this.#pending = blocks;
    if (dropped.length > 0) keeper.abandon(dropped);
    if (added.length > 0) keeper.choose(added);
  }
}

/** The holder has replaced the former peer already, or the former peer had not finished replacing the holder. */
function refuseTaken(replica: Replica, holder: MemberId, { prefix }: Piece): Result<never> {
  const name = replica.members.get(holder)?.name || holder;
  return refuse(
    'taken',
    replica.registers.isGone(holder)
      ? `${prefix} is also kept for the removed peer ${name}. If this host ran that peer too, call ${freeingCall(holder)} on a running peer, and repeat the call.`
      : `${prefix} is now a range of peer ${name}. If this host ran that peer last, pass \`replaces: '${holder}'\`.`,
  );
}
