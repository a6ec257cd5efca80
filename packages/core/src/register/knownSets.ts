/**
 * The guardian sets that are proven, by owner and epoch. Each is kept once, its guardians and the sets of
 * one epoch in one order, so that the answers do not depend on who told what first.
 *
 * Most are of epochs long over, and of members long gone, and hardly anybody asks for them: so guardians have numbers, and a set is a short
 * text of these.
 */

import type { MemberId } from '../crypto/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import { once } from '../memoized.ts';
import { sharedText } from '../sharedText.ts';
import { inserted } from '../shortLists.ts';
import { compareTexts } from './ballot.ts';
import { guardianKey, newSetText } from './quorum.ts';

/** What is known of one owner. */
interface Chain {
  /** In order. One of which several sets are proven is there as often. */
  epochs: readonly number[];
  /** The numbers of the guardians, beside `epochs`: '12 45 7 9'. */
  sets: readonly string[];
  /** The set of the last epoch, once somebody has asked for it: it is asked for again and again. */
  latest: GuardianSet | undefined;
  /** True for an owner that is gone: nobody has to keep its register any more. */
  isOver: boolean;
}

/** See the module. */
export class KnownSets {
  private readonly chains = new Map<MemberId, Chain>();
  private readonly guardians: Guardian[] = [];
  /** The `guardianKey` of each, by its number. */
  private readonly keys: string[] = [];
  /** By `guardianKey`. */
  private readonly numbers = new Map<string, number>();
  /** How many registers each guardian keeps, by its number. */
  private readonly kept: number[] = [];

  /** False when the set was known. */
  add(owner: MemberId, set: GuardianSet): boolean {
    const { epoch } = set;
    const chain = this.chainOf(owner);
    const text = this.textOf(set);
    const first = firstFrom(chain.epochs, epoch);
    const next = firstFrom(chain.epochs, epoch + 1);
    for (let at = first; at < next; at += 1) if (chain.sets[at] === text) return false;
    // An honest owner has one set of each epoch: that need not be compared.
    const whole = first === next ? '' : newSetText(set);
    const at = firstWhere(first, next, (each) => {
      return compareTexts(newSetText(this.setAt(chain, each)), whole) > 0;
    });
    this.count(chain, -1);
    chain.epochs = inserted(chain.epochs, at, epoch);
    chain.sets = inserted(chain.sets, at, text);
    this.count(chain, 1);
    if ((chain.latest?.epoch ?? 0) <= epoch) chain.latest = undefined;
    return true;
  }

  /** This owner is gone for good. */
  end(owner: MemberId): void {
    const chain = this.chainOf(owner);
    this.count(chain, -1);
    chain.isOver = true;
  }

  /** In how many latest sets this guardian is, of owners that are not gone. */
  keptBy(guardian: Guardian): number {
    return this.kept[this.numbers.get(guardianKey(guardian)) ?? -1] ?? 0;
  }

  /** All sets of an epoch, the one with the smallest text first. */
  of(owner: MemberId, epoch: number): readonly GuardianSet[] {
    const chain = this.chains.get(owner);
    if (chain === undefined) return [];
    const sets: GuardianSet[] = [];
    for (let at = firstFrom(chain.epochs, epoch); chain.epochs[at] === epoch; at += 1)
      sets.push(this.setAt(chain, at));
    return sets;
  }

  /** True when a member is in a set of any epoch. */
  names(owner: MemberId, member: MemberId): boolean {
    const chain = this.chains.get(owner);
    if (chain === undefined) return false;
    return chain.sets.some((text) => this.guardiansIn(text).some((each) => each.member === member));
  }

  /** The highest epoch; 0 for an owner of whom nothing is proven. */
  latestEpoch(owner: MemberId): number {
    return this.chains.get(owner)?.epochs.at(-1) ?? 0;
  }

  /** The first of the highest epoch, when that is above 1: the first epoch was never changed to. */
  latest(owner: MemberId): GuardianSet | undefined {
    const chain = this.chains.get(owner);
    const epoch = chain?.epochs.at(-1) ?? 0;
    if (chain === undefined || epoch <= 1) return undefined;
    chain.latest ??= this.setAt(chain, firstFrom(chain.epochs, epoch));
    return chain.latest;
  }

  private chainOf(owner: MemberId): Chain {
    return once(this.chains, sharedText(owner), () => {
      return { epochs: [], sets: [], latest: undefined, isOver: false };
    });
  }

  /** Counts the guardians of the last epoch, or takes them out of the count. */
  private count({ epochs, sets, isOver }: Chain, by: 1 | -1): void {
    const text = sets[firstFrom(epochs, epochs.at(-1) ?? 0)];
    if (text === undefined || isOver) return;
    for (const number of text.split(' ').map(Number)) {
      this.kept[number] = (this.kept[number] ?? 0) + by;
    }
  }

  private setAt({ epochs, sets }: Chain, at: number): GuardianSet {
    return { epoch: epochs[at] as number, members: this.guardiansIn(sets[at] as string) };
  }

  private guardiansIn(text: string): readonly Guardian[] {
    return text.split(' ').map((number) => this.guardians[Number(number)] as Guardian);
  }

  /** Equal sets have equal texts here. */
  private textOf({ members }: GuardianSet): string {
    const numbers = members.map((each) => this.numberOf(each));
    const keyOf = (number: number): string => this.keys[number] as string;
    return numbers.sort((a, b) => compareTexts(keyOf(a), keyOf(b))).join(' ');
  }

  private numberOf(guardian: Guardian): number {
    const key = guardianKey(guardian);
    const known = this.numbers.get(key);
    if (known !== undefined) return known;
    this.numbers.set(key, this.guardians.length);
    this.keys.push(key);
    const [member, store] = [sharedText(guardian.member), sharedText(guardian.store)];
    return this.guardians.push({ member, store }) - 1;
  }
}

/** Where the first epoch stands that is not before this one. */
function firstFrom(epochs: readonly number[], epoch: number): number {
  return firstWhere(0, epochs.length, (at) => (epochs[at] as number) >= epoch);
}

/** The first of these where something is so, which is so for all after it; `high` where it is so for none. */
function firstWhere(low: number, high: number, isSo: (at: number) => boolean): number {
  if (low >= high) return high;
  const middle = (low + high) >>> 1;
  return isSo(middle) ? firstWhere(low, middle, isSo) : firstWhere(middle + 1, high, isSo);
}
