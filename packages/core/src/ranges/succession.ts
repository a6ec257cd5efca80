/**
 * Gives a peer the ranges of the one that it replaces. See docs/explanation/protocol/ranges.md.
 *
 * Guarantees: the former peer's pins end only once this peer has stored all their blocks as its ranges. If it may have had
 * other ranges, none of its space becomes free. Each step follows from the replicated set and the stored ranges, so a later
 * start continues where a crash has stopped.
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

/** What the caller must do next: remove the former peer, remove it with `now`, dispatch `endKnownPins`, or nothing more. */
export type SuccessionStep = 'remove' | 'end-pins' | 'end-known-pins' | 'done';

/** One start's work on a replacement. A caller that gives up must stop the peer, whose blocks may be open by then. */
export class Succession {
  readonly #keeper: RangeKeeper;
  readonly #former: MemberId;
  /** The blocks that this peer has chosen ahead of their arrival, so that it never treats them as spare. */
  #pending: readonly Piece[] = [];
  #askedAtMs = Number.NEGATIVE_INFINITY;
  /** False if an earlier start may have completed the replacement. */
  readonly #isUnfinished: boolean;

  constructor(keeper: RangeKeeper, former: MemberId) {
    this.#keeper = keeper;
    this.#former = former;
    this.#isUnfinished = keeper.isNew || !keeper.ports.env.replica.registers.isGone(former);
  }

  /** True if the former peer has departed, pins nothing, and any doubt about its ranges is published. */
  get isDone(): boolean {
    const { registers } = this.#keeper.ports.env.replica;
    return registers.isGone(this.#former) && !this.#mustPublishDoubt && !this.#mustEndPins;
  }

  /**
   * True if the former peer's host may use ranges that this peer cannot know. A forced removal reads no quorum of its guardians,
   * and a peer without guardians pins alone. The former peer may also have had such a doubt itself.
   */
  get isInDoubt(): boolean {
    const { registers, pins } = this.#keeper.ports.env.replica;
    if (pins.haveEnded(this.#former)) return false;
    return registers.isOverridden(this.#former) || this.#hasFormerDoubts;
  }

  get #hasFormerDoubts(): boolean {
    const { pins } = this.#keeper.ports.env.replica;
    const doubted = pins.of(this.#former)?.doubted ?? [];
    return doubted.some((member) => pins.doubted().includes(member));
  }

  get #mustEndPins(): boolean {
    return this.#pinned.length > 0 || (this.isInDoubt && this.#hasFormerDoubts);
  }

  get #ownDoubts(): readonly MemberId[] {
    const { state, env } = this.#keeper.ports;
    return env.replica.pins.of(state.member)?.doubted ?? [];
  }

  get #mustPublishDoubt(): boolean {
    if (!this.isInDoubt || this.#ownDoubts.includes(this.#former)) return false;
    // A checkpoint drops the confirmation of a completed replacement.
    return this.#isUnfinished || this.#mustEndPins;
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
    if (this.#mustPublishDoubt) return this.#publishDoubt();
    const collected = this.#collect();
    if (!collected.ok) return collected;
    if (this.isDone) return ok('done');
    const hasAll = this.missing.length === 0 && keeper.areUsable(keeper.stored);
    if (!hasAll) return undefined;
    const isDoubted = this.#ownDoubts.includes(this.#former);
    return ok(isDoubted ? 'end-known-pins' : 'end-pins');
  }

  /** It comes before the first range is stored, so that a crash cannot make the replacement look complete. */
  #publishDoubt(): Result<never> | undefined {
    const { stored, ports } = this.#keeper;
    if (stored.length + this.missing.length + this.#ownDoubts.length >= maxPins)
      return refuse(
        'limit',
        `The former peer has too many ranges to be replaced by force. While no peer requests a range, call ${freeingCall(this.#former)} on a running peer, and repeat the call.`,
      );
    if (this.#isAskDue()) ports.dispatch({ type: 'doubtPins', former: this.#former });
    return undefined;
  }

  #isAskDue(): boolean {
    const { nowMs } = this.#keeper.ports.env;
    if (nowMs - this.#askedAtMs < RangeAttempt.repeatMs) return false;
    this.#askedAtMs = nowMs;
    return true;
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
    if (!this.#isAskDue()) return ok(undefined);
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
