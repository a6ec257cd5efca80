/**
 * The proven guardian sets, by owner and epoch. Sets are deduplicated and sorted, so results do not depend on the order
 * in which proofs arrive.
 *
 * Most sets belong to past epochs or departed members, and are rarely read. To save memory, each guardian gets a
 * number, and a set is stored as a string of these numbers.
 */

import type { MemberId } from '../crypto/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import { internString } from '../intern.ts';
import { insertItem } from '../shortLists.ts';
import { compareStrings } from './ballot.ts';
import { computeGuardianSetText, guardianKey } from './quorum.ts';

/** The proven guardian sets of one owner. */
interface GuardianSetHistory {
  /** The proven epochs, in ascending order. An epoch appears once for each of its proven sets. */
  epochs: readonly number[];
  /** The guardian set for each element of `epochs`, written as indexes into `ProvenGuardianSets.keys`, such as '12 45 7 9'. */
  sets: readonly string[];
  /** Cache of the latest epoch's decoded set, which is read often. */
  latest: GuardianSet | undefined;
  /** True if the owner has left or was forgotten, so its register no longer needs guardians. */
  hasDeparted: boolean;
}

/** A compact index of the proven guardian sets, by owner and epoch. */
export class ProvenGuardianSets {
  private readonly chains = new Map<MemberId, GuardianSetHistory>();
  private readonly guardians: Guardian[] = [];
  /** Each guardian's `guardianKey`, indexed by its number. */
  private readonly keys: string[] = [];
  /** Each guardian's number, by `guardianKey`. */
  private readonly numbers = new Map<string, number>();
  /** How many registers each guardian keeps, by its number. */
  private readonly registerCounts: number[] = [];

  /** Adds a proven set. Returns false if it was already known. */
  add(owner: MemberId, set: GuardianSet): boolean {
    const { epoch } = set;
    const setHistory = this.chainOf(owner);
    const text = this.encodeSet(set);
    const epochStartIndex = lowerBound(setHistory.epochs, epoch);
    const epochEndIndex = lowerBound(setHistory.epochs, epoch + 1);
    for (let at = epochStartIndex; at < epochEndIndex; at += 1)
      if (setHistory.sets[at] === text) return false;
    // Compute the sort key only if the epoch already has another set, which never happens with an honest owner.
    const sortKey = epochStartIndex === epochEndIndex ? '' : computeGuardianSetText(set);
    const at = binarySearch(epochStartIndex, epochEndIndex, (each) => {
      return compareStrings(computeGuardianSetText(this.setAt(setHistory, each)), sortKey) > 0;
    });
    this.adjustCounts(setHistory, -1);
    setHistory.epochs = insertItem(setHistory.epochs, at, epoch);
    setHistory.sets = insertItem(setHistory.sets, at, text);
    this.adjustCounts(setHistory, 1);
    if ((setHistory.latest?.epoch ?? 0) <= epoch) setHistory.latest = undefined;
    return true;
  }

  /** Notes that the owner has left or was forgotten. Its register no longer counts in `registerCount`. */
  markDeparted(owner: MemberId): void {
    const chain = this.chainOf(owner);
    this.adjustCounts(chain, -1);
    chain.hasDeparted = true;
  }

  /** The number of current members whose latest set includes this guardian. */
  registerCount(guardian: Guardian): number {
    return this.registerCounts[this.numbers.get(guardianKey(guardian)) ?? -1] ?? 0;
  }

  /** All proven sets of an epoch, sorted by `setText`. */
  of(owner: MemberId, epoch: number): readonly GuardianSet[] {
    const chain = this.chains.get(owner);
    if (chain === undefined) return [];
    const sets: GuardianSet[] = [];
    for (let at = lowerBound(chain.epochs, epoch); chain.epochs[at] === epoch; at += 1)
      sets.push(this.setAt(chain, at));
    return sets;
  }

  /** True if `member` was a guardian of `owner` in any proven epoch. */
  wasGuardian(owner: MemberId, member: MemberId): boolean {
    const chain = this.chains.get(owner);
    if (chain === undefined) return false;
    return chain.sets.some((text) => this.decodeSet(text).some((each) => each.member === member));
  }

  /** Returns the highest proven epoch of the owner's register, or 0 if none is proven. */
  latestEpoch(owner: MemberId): number {
    return this.chains.get(owner)?.epochs.at(-1) ?? 0;
  }

  /**
   * Returns the guardians of the owner's highest proven epoch. If several sets are proven, returns the first in sort
   * order. Returns undefined in epoch 1, before any change of guardians.
   */
  latest(owner: MemberId): GuardianSet | undefined {
    const chain = this.chains.get(owner);
    const epoch = chain?.epochs.at(-1) ?? 0;
    if (chain === undefined || epoch <= 1) return undefined;
    chain.latest ??= this.setAt(chain, lowerBound(chain.epochs, epoch));
    return chain.latest;
  }

  private chainOf(owner: MemberId): GuardianSetHistory {
    return this.chains.getOrInsertComputed(internString(owner), () => {
      return { epochs: [], sets: [], latest: undefined, hasDeparted: false };
    });
  }

  /** For each guardian in this register's latest set, adds `delta` to the number of registers that it guards. */
  private adjustCounts({ epochs, sets, hasDeparted }: GuardianSetHistory, delta: 1 | -1): void {
    const text = sets[lowerBound(epochs, epochs.at(-1) ?? 0)];
    if (text === undefined || hasDeparted) return;
    for (const number of text.split(' ').map(Number)) {
      this.registerCounts[number] = (this.registerCounts[number] ?? 0) + delta;
    }
  }

  private setAt({ epochs, sets }: GuardianSetHistory, at: number): GuardianSet {
    return { epoch: epochs[at] as number, members: this.decodeSet(sets[at] as string) };
  }

  private decodeSet(text: string): readonly Guardian[] {
    return text.split(' ').map((number) => this.guardians[Number(number)] as Guardian);
  }

  /** Encodes a set as its guardians' numbers. The same guardians give the same string in any order. */
  private encodeSet({ members }: GuardianSet): string {
    const guardianNumbers = members.map((each) => this.numberOf(each));
    const keyOf = (number: number): string => this.keys[number] as string;
    return guardianNumbers.sort((a, b) => compareStrings(keyOf(a), keyOf(b))).join(' ');
  }

  private numberOf(guardian: Guardian): number {
    const key = guardianKey(guardian);
    const known = this.numbers.get(key);
    if (known !== undefined) return known;
    this.numbers.set(key, this.guardians.length);
    this.keys.push(key);
    const [member, store] = [internString(guardian.member), internString(guardian.store)];
    return this.guardians.push({ member, store }) - 1;
  }
}

/** The index of the first element that is at least `epoch`. */
function lowerBound(epochs: readonly number[], epoch: number): number {
  return binarySearch(0, epochs.length, (at) => (epochs[at] as number) >= epoch);
}

/** Binary search for the first index in [low, high) where the monotonic `predicate` is true. Returns `high` if none is. */
function binarySearch(low: number, high: number, predicate: (at: number) => boolean): number {
  if (low >= high) return high;
  const middle = (low + high) >>> 1;
  return predicate(middle)
    ? binarySearch(low, middle, predicate)
    : binarySearch(middle + 1, high, predicate);
}
