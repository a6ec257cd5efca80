/**
 * Keeps the list of a peer's ranges on its disk and in the reducer. See docs/explanation/protocol/ranges.md.
 *
 * Guarantees: a range is stored only once it is pinned, and the reducer drops it only after it has left the disk. A start
 * withdraws no block before it knows whether its disk lacks a range.
 */
import { prefixOf } from '../address/index.ts';
import { departedPins } from '../cluster/blocks/index.ts';
import type { Env, Input, OfflineMarks, Piece } from '../cluster/contract/index.ts';
import {
  blocksAmong,
  blocksWith,
  blocksWithout,
  estateOf,
  listsBlock,
  type NodeState,
} from '../cluster/state/index.ts';
import { confirmedStatement, usableChosenBlocks } from '../cluster/supply/index.ts';
import { containing } from '../estate/index.ts';
import type { PinStatement } from '../membership/pins.ts';
import { ok, type Result } from '../result.ts';

/** What a peer stores about its ranges. */
export interface RangeRecord {
  /** The ranges, oldest first. */
  readonly ranges: readonly Piece[];
  /** The sequence of the peer's latest pin statement that `ranges` accounts for. */
  readonly sequence: number;
}

/** The node of a keeper, and its disk. */
interface RangePorts {
  readonly state: NodeState;
  readonly env: Env;
  dispatch(input: Input): void;
  /** Replaces the record durably. A refusal changes nothing. */
  store(record: RangeRecord): Result<void>;
}

/** How a start has corrected the ranges on its disk. */
export interface Settlement {
  readonly gained: readonly Piece[];
  readonly lost: readonly Piece[];
}

/** The ranges of one start of a peer. */
export class RangeKeeper {
  readonly ports: RangePorts;
  #record: RangeRecord | undefined;
  /** The blocks that wait for their pins. */
  #pending: readonly Piece[] = [];
  #settlement: Settlement | undefined;

  /** `record` is undefined until the peer has stored its first ranges. */
  constructor(ports: RangePorts, record: RangeRecord | undefined) {
    this.ports = ports;
    this.#record = record;
  }

  /** True until the peer has stored its first ranges. */
  get isNew(): boolean {
    return this.#record === undefined;
  }

  /** The ranges on disk, oldest first. */
  get stored(): readonly Piece[] {
    return this.#record?.ranges ?? [];
  }

  /** The stored ranges, and the blocks that are about to become ranges. */
  get chosen(): readonly Piece[] {
    return blocksWith(this.stored, this.#pending);
  }

  /** The stored ranges that the program may use now. */
  get usable(): readonly Piece[] {
    return blocksAmong(this.stored, usableChosenBlocks(this.ports.state, this.ports.env));
  }

  /** Undefined until this start has compared its disk with what its guardians know. */
  get settlement(): Settlement | undefined {
    return this.#settlement;
  }

  /** True if all these blocks are pinned, and this start has no reason to doubt them. */
  areUsable(blocks: readonly Piece[]): boolean {
    const { state, env } = this.ports;
    // The write that follows a return may still be under way, and is about to end that block's pin.
    const { stored, writing = stored } = state.offline ?? {};
    const isPinned = (block: Piece): boolean =>
      listsBlock(stored?.pinned, block) && listsBlock(writing?.pinned, block);
    if (!blocks.every(isPinned)) return false;
    return blocksWithout(blocks, usableChosenBlocks(state, env)).length === 0;
  }

  /**
   * Corrects the stored ranges once the guardians have confirmed the peer's latest pin statement. Call it after the
   * reducer has run, until `settlement` is set. Codes: those of `store`.
   */
  settle(): Result<void> {
    const statement = this.#settlement === undefined ? confirmedStatement(this.ports) : undefined;
    if (statement === undefined) return ok(undefined);
    const ranges = this.#withInherited(this.#rangesAfter(statement));
    const settlement = {
      gained: blocksWithout(ranges, this.stored),
      lost: blocksWithout(this.stored, ranges),
    };
    if (settlement.gained.length + settlement.lost.length > 0) {
      const stored = this.#store(ranges);
      if (!stored.ok) return stored;
    }
    this.#settlement = settlement;
    this.#notifyReducer();
    for (const block of ranges) if (this.#useOf(block) === 'reserve') this.requestBlock(block);
    return ok(undefined);
  }

  /** Asks the reducer to open this block, and to get it from its owner if necessary. */
  requestBlock({ pool, prefix }: Piece): void {
    this.ports.dispatch({ type: 'rangeWanted', pool, prefix });
  }

  /** Begins to pin open blocks. `confirm` or `abandon` must follow. */
  choose(blocks: readonly Piece[]): void {
    this.#pending = [...this.#pending, ...blocks];
    this.#notifyReducer();
  }

  /**
   * True if this record of the offline blocks needs no sync of its own, because it only marks or pins blocks that are not
   * yet ranges. No program uses those before `confirm`, whose write also syncs all earlier ones.
   */
  isSyncedLater(next: OfflineMarks): boolean {
    const stored = this.ports.state.offline?.stored;
    if (stored?.start !== next.start) return false;
    if (stored.confirmedAtMs === undefined || next.confirmedAtMs === undefined) return false;
    const [pinned, nextPinned] = [stored.pinned ?? [], next.pinned ?? []];
    const dropped = [
      ...blocksWithout(stored.blocks, next.blocks),
      ...blocksWithout(pinned, nextPinned),
    ];
    const added = [
      ...blocksWithout(next.blocks, stored.blocks),
      ...blocksWithout(nextPinned, pinned),
    ];
    return (
      dropped.length === 0 && added.length > 0 && blocksWithout(added, this.#pending).length === 0
    );
  }

  /** Stores pinned blocks as ranges. Codes: those of `store`. */
  confirm(blocks: readonly Piece[]): Result<void> {
    const wasNew = this.isNew;
    const stored = this.#store(blocksWith(this.stored, blocks));
    if (!stored.ok) return stored;
    this.#pending = blocksWithout(this.#pending, blocks);
    if (wasNew && blocks.length === 0) this.#notifyReducer();
    return stored;
  }

  /** Undoes `choose`. */
  abandon(blocks: readonly Piece[]): void {
    this.#pending = blocksWithout(this.#pending, blocks);
    this.#notifyReducer();
  }

  /** Ends these ranges. Codes: those of `store`. */
  drop(blocks: readonly Piece[]): Result<void> {
    const stored = this.#store(blocksWithout(this.stored, blocks));
    if (stored.ok && this.#settlement !== undefined) this.#notifyReducer();
    return stored;
  }

  /**
   * The ranges of this peer, given its latest statement. One that the disk does not account for is from a call that was
   * interrupted, or from after a backup. It lists every range that the program may use.
   */
  #rangesAfter({ sequence, blocks }: PinStatement): readonly Piece[] {
    const isDiskOlder = sequence > (this.#record?.sequence ?? 0) && !this.ports.state.isLeaving;
    const ranges = isDiskOlder
      ? [...blocksAmong(this.stored, blocks), ...blocksWithout(blocks, this.stored)]
      : this.stored;
    // A register without guardians is restored with its disk, so it has a later range in its reserve.
    const mayReopen = (block: Piece): boolean =>
      this.#useOf(block) === 'reserve' &&
      listsBlock(blocks, block) &&
      this.ports.state.pools.get(block.pool)?.disabled !== true;
    return ranges.filter((block) => this.#useOf(block) === 'committed' || mayReopen(block));
  }

  /** Adds the open blocks that a departed peer pins. This peer replaces that one, and stopped before it had pinned them. */
  #withInherited(ranges: readonly Piece[]): readonly Piece[] {
    if (this.ports.state.isLeaving) return ranges;
    const pinned = departedPins(this.ports.env).flatMap(({ blocks }) => blocks);
    const inherited = estateOf(this.ports.state)
      .holdings.filter((each) => each.use === 'committed' && listsBlock(pinned, each))
      .map(({ pool, prefix }) => ({ pool, prefix }));
    return blocksWith(ranges, inherited);
  }

  #useOf({ pool, prefix }: Piece): string | undefined {
    return containing(estateOf(this.ports.state).holdings, pool, prefixOf(prefix))?.use;
  }

  /** Stores the ranges. They account for the latest statement unless it lists a block that has never been among them. */
  #store(ranges: readonly Piece[]): Result<void> {
    const { state, env } = this.ports;
    const latest = env.replica.pins.of(state.member);
    const isAccountedFor =
      latest !== undefined &&
      blocksWithout(latest.blocks, [...this.stored, ...ranges]).length === 0;
    const sequence = isAccountedFor ? latest.sequence : (this.#record?.sequence ?? 0);
    const stored = this.ports.store({ ranges, sequence });
    if (stored.ok) this.#record = { ranges, sequence };
    return stored;
  }

  #notifyReducer(): void {
    this.ports.dispatch({ type: 'chosen', blocks: this.chosen, isEstablished: !this.isNew });
  }
}
