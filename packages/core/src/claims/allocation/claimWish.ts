/**
 * One address for one wish of an ADD: any that is free, or the one that was asked for. While there is none the caller
 * may wait for a block. An address that rests is better than none: the one that was freed first comes first.
 */
import { formatAddress } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { blockOf, explainReserved, reservedReason } from '../../book/index.ts';
import { ok, type Result } from '../../result.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { blockState } from '../layout/marks.ts';
import { blockPath } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { endRest, restLeft } from '../layout/resting.ts';
import { type NameLookup, readNames } from '../messages/namesFile.ts';
import type { PoolWish } from '../messages/wanted.ts';
import { type ClaimContext, claimOne } from './claim.ts';
import { claimBorrowed } from './handover.ts';
import { followedLeft, keptLeft } from './kept.ts';
import { type AttachRefusal, ioRefused, refusalOf, refuseFor, type Shortage } from './refused.ts';
import { search, writeCursor } from './search.ts';
import { restrictedRefusal } from './whyNoSpace.ts';
import { isClosing, mayOpen, whyNotHere, whyTaken } from './whyNot.ts';

/** How long an ADD waits for a new block where nothing else is said, milliseconds. */
export const defaultWaitMs: number = 5_000;

/** What a claim for a wish needs from the world. */
export interface WishContext extends ClaimContext {
  /** Wall clock, milliseconds since the epoch: for resting addresses only. */
  readonly wallMs: () => number;
  /**
   * Nothing is free for the wish, but for addresses that rest: waits a little and says true, or false to take one of
   * these, the one that was freed first, and to give up where there is none.
   */
  readonly waitForSpace: (wish: PoolWish, shortage: Shortage) => boolean;
  /** The pool as it is after a wait: what it excludes may have changed. Default: as it was. */
  readonly poolNow?: (pool: OpenPool) => OpenPool;
  /** False: rather no address than one that rests. Default true. */
  readonly takesResting?: boolean;
  /** False: rather no address than one that follows another name. Default true. */
  readonly takesFollowed?: boolean;
  /** Whose former address this container gets again, where the pool keeps such: see `nameKey`. */
  readonly nameKey?: string;
  /** True for the pod of a VM, whose guest keeps its address: a second pod of it must not start with another. */
  readonly isVm?: boolean;
  /** False if the agent's list of names may be out of date. Default: true. */
  readonly isAgentRunning?: () => boolean;
  /** True once `waitForSpace` has returned false only because its caller sleeps between whole ADDs. The ADD then tries nothing else. */
  readonly isPausing?: () => boolean;
}

/** An address that is free but for its rest, or kept for a name. */
interface Resting {
  readonly address: Address;
  readonly leftMs: number;
  readonly isKept: boolean;
}

const noneRests: Shortage = { resting: 0, leftMs: 0 };

/** A free address of one pool; after the wait, one in its cooldown, and last one that is kept for another name. */
export function claimAny(
  context: WishContext,
  first: PoolWish,
): Result<HeldAddress, AttachRefusal> {
  for (let wish = first; ; wish = afterWait(context, wish)) {
    const { pool } = wish;
    const names = readNames(context.files, context.place, pool);
    const found = searchOnce(context, wish, names);
    if ('ok' in found) return found;
    const closed = restrictedRefusal(pool, false);
    if (closed !== undefined) return closed;
    const cooling = found.filter(({ isKept }) => !isKept);
    // Where addresses follow names, the agent decides when a kept one is due, and takes the oldest of all nodes.
    const kept = names === undefined ? found.length - cooling.length : 0;
    const soon = { resting: cooling.length, leftMs: cooling[0]?.leftMs ?? 0 };
    const shortage = kept > 0 ? { ...soon, kept } : soon;
    if (context.waitForSpace(wish, shortage)) continue;
    const mayBeKept = !wish.isFreeOnly && (names === undefined || context.takesFollowed !== false);
    const last = cooling.length > 0 || !mayBeKept ? cooling : found;
    if (last.length > 0 && context.takesResting !== false && !context.isPausing?.()) {
      const rested = claimResting(context, pool, last);
      if (rested !== undefined) return rested;
      // Others were faster, and took them all.
      if (context.waitForSpace(wish, noneRests)) continue;
    }
    const message = `no free address in pool ${pool.name} on this node`;
    return refuseFor(pool, 'no-space', message, shortage);
  }
}

function afterWait<W extends PoolWish>({ poolNow }: WishContext, wish: W): W {
  return poolNow === undefined ? wish : { ...wish, pool: poolNow(wish.pool) };
}

/** A claim, or all free addresses that rest: the one that was freed first before the others, and last what is kept for a name. */
function searchOnce(
  context: WishContext,
  { pool, excluded }: PoolWish,
  names: NameLookup | undefined,
): Result<HeldAddress, AttachRefusal> | readonly Resting[] {
  const { files, place } = context;
  const rests = restChecker(context, pool, names);
  const batches = search({ files, place, pool, excluded });
  for (let next = batches.next(); ; next = batches.next()) {
    if (next.done === true) {
      const error = next.value;
      return error === undefined ? rests.all() : ioRefused(error, `read pool ${pool.name}`);
    }
    const { block, candidates } = next.value;
    const from = candidates.findIndex((address) => !rests.check(address));
    if (from < 0) continue;
    const open = candidates.slice(from);
    const outcome = claimOne(context, pool.name, block, open, rests.check);
    if (outcome.kind === 'held') {
      writeCursor(files, place, pool.name, outcome.held.address);
      return ok(outcome.held);
    }
    const refused = refusalOf(outcome);
    if (refused !== undefined) return refused;
  }
}

/** Answers whether an address rests, asking the disk once for each, and lists those that do. */
function restChecker(
  context: WishContext,
  pool: OpenPool,
  names: NameLookup | undefined,
): { readonly check: (address: Address) => boolean; readonly all: () => readonly Resting[] } {
  const { files, place, attachment, wallMs, nameKey } = context;
  const seen = new Map<bigint, Resting>();
  const look = (address: Address): Resting => {
    const nowMs = wallMs();
    const keptMs =
      names === undefined
        ? keptLeft(files, place, pool, address, nowMs, nameKey)
        : followedLeft(context, pool, address, names);
    const restMs = restLeft(files, place, pool, address, nowMs, attachment);
    return { address, leftMs: Math.max(keptMs, restMs), isKept: keptMs > 0 };
  };
  const check = (address: Address): boolean => {
    const known = seen.get(address.value) ?? look(address);
    seen.set(address.value, known);
    return known.leftMs > 0;
  };
  const all = (): readonly Resting[] =>
    [...seen.values()]
      .filter(({ leftMs }) => leftMs > 0)
      .sort((a, b) => Number(a.isKept) - Number(b.isKept) || a.leftMs - b.leftMs);
  return { check, all };
}

/** The first of these that can be had, or undefined. */
function claimResting(
  context: WishContext,
  pool: OpenPool,
  resting: readonly Resting[],
): Result<HeldAddress, AttachRefusal> | undefined {
  for (const { address } of resting) {
    const outcome = claimOne(context, pool.name, blockOf(pool, address), [address], () => false);
    if (outcome.kind === 'held') return ok(awake(context, pool, outcome.held));
    const refused = refusalOf(outcome);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

/**
 * An address that is taken does not rest: its mark would make it look free. In a sticky pool the mark also says how long the address
 * is kept, so `attach` removes it only when it has all addresses.
 */
function awake({ files, place }: WishContext, pool: OpenPool, held: HeldAddress): HeldAddress {
  if (!pool.stickyMs) endRest(files, place, held.pool, held.address);
  return held;
}

/** A requested address: it may rest, but it must be free, in a block that is open here or can be opened. */
export function claimThis(
  context: WishContext,
  first: PoolWish & { readonly requested: Address },
): Result<HeldAddress, AttachRefusal> {
  const { files, place } = context;
  const { requested } = first;
  const block = blockOf(first.pool, requested);
  for (let wish = first; ; wish = afterWait(context, wish)) {
    const { pool } = wish;
    const closed = restrictedRefusal(pool, true);
    if (closed !== undefined) return closed;
    const reason = reservedReason(pool, block, requested);
    if (reason !== undefined) {
      const why = explainReserved(pool, block, reason);
      return refuseFor(pool, 'taken', `${formatAddress(requested)} cannot be allocated: ${why}`);
    }
    const state = blockState(files, place, pool.name, block);
    const stat = files.lstat(blockPath(place, pool.name, 'blocks', block));
    const isOpen = typeof stat !== 'string' && stat.kind === 'directory';
    if (isOpen) {
      const outcome = claimOne(context, pool.name, block, [requested], () => false);
      if (outcome.kind === 'held') return ok(awake(context, pool, outcome.held));
      const refused = refusalOf(outcome);
      if (refused !== undefined) return refused;
      if (outcome.kind === 'taken')
        return refuseFor(pool, 'taken', whyTaken(files, place, pool, requested));
    }
    const borrowed = isOpen ? undefined : claimBorrowed(context, pool, requested);
    if (borrowed !== undefined) return borrowed;
    const whose = isOpen ? undefined : mayOpen(files, place, pool, requested);
    const mayCome = whose !== undefined || (!isOpen && isClosing(files, place, pool, requested));
    if (mayCome && context.waitForSpace(wish, noneRests)) continue;
    // The agent may have opened or closed the block between the checks above.
    const stateNow = blockState(files, place, pool.name, block);
    if (!mayCome && typeof stateNow === 'string' && stateNow !== state) continue;
    // What may be opened a moment later can be asked for again.
    const code = whose === 'own' ? 'no-space' : 'not-here';
    return refuseFor(pool, code, whyNotHere(files, place, pool, requested));
  }
}
