/**
 * A cache of replicated sets that thousands of simulated nodes share. A node that receives an entry switches to the
 * copy of the nodes that already have it, so nothing is computed twice. A copy without readers is later updated and
 * reused.
 *
 * There is one copy per distinct set: two or three while one update spreads, and up to one per node if a thousand nodes
 * publish at once.
 */
import type { UnsharedContent } from '../../replica/content.ts';
import type { Place } from '../../replica/types.ts';

/** One set of entries, and the number of nodes that share it. */
export interface CachedSet {
  readonly content: UnsharedContent;
  /** The checksums of all log entries in this copy of the replicated set. They identify the copy. */
  sums: Checksums;
  readers: number;
  /** The number of log entries in this copy of the replicated set. */
  size: number;
}

type Checksums = readonly [number, number];

/** Up to this many new entries are added in place to a copy of the replicated set, if no other node shares it. */
const maxInPlaceEntries = 64;
/** The most log entries kept in unused copies: about 100 copies for 1,000 nodes, or 20 for 5,000. */
const maxUnusedEntries = 500_000;

const identity = (place: Place): Place => place;
const ignore = (): void => {};

/** The cache of all copies of the replicated set that the nodes of one cluster share. */
export class Shelf {
  /** The peak number of copies in use. */
  most = 0;
  private readonly createContent: () => UnsharedContent;
  private readonly copies = new Map<string, CachedSet>();
  private readonly unusedCopies = new Set<CachedSet>();
  /** The number of log entries in the unused copies. */
  private unusedEntryCount = 0;

  /** `make` creates an empty replica content for each new copy. */
  constructor(make: () => UnsharedContent) {
    this.createContent = make;
  }

  /** Returns the empty copy of the replicated set, and counts one more node as its reader. */
  first(): CachedSet {
    const empty: Checksums = [0, 0];
    return this.addReader(this.copies.get(keyOf(empty)) ?? this.put(this.createEmpty()));
  }

  /**
   * Moves a node to the shared copy of the replicated set that has the entries of `from` plus `places`. Those positions
   * must be new and leave no gap.
   */
  goOn(from: CachedSet, places: readonly Place[]): CachedSet {
    const sums = addToChecksums(from.sums, places);
    this.leave(from);
    const cached = this.copies.get(keyOf(sums));
    if (cached !== undefined) return this.addReader(cached);
    const copyToExtend = this.closestUnusedCopy(from, places);
    this.evict(copyToExtend);
    const positionsToAdd =
      copyToExtend === from ? places : missingEntries(copyToExtend, from, places);
    const result = copyToExtend.content.take(positionsToAdd, identity, ignore);
    if (result.places.length < positionsToAdd.length) throw new Error('a shared log has two ends');
    copyToExtend.sums = sums;
    copyToExtend.size = from.size + places.length;
    return this.addReader(this.put(copyToExtend));
  }

  /** Removes a reader from a copy, and evicts the smallest unused copies beyond the limit. */
  leave(copy: CachedSet): void {
    copy.readers -= 1;
    if (copy.readers > 0) return;
    this.unusedCopies.add(copy);
    this.unusedEntryCount += copy.size;
    while (this.unusedEntryCount > maxUnusedEntries && this.unusedCopies.size > 1) {
      this.evict(
        [...this.unusedCopies].reduce((one, other) => (one.size <= other.size ? one : other)),
      );
    }
  }

  /** The unused copy that is cheapest to extend to the entries of `from` plus `places`. */
  private closestUnusedCopy(from: CachedSet, places: readonly Place[]): CachedSet {
    if (from.readers === 0 && places.length <= maxInPlaceEntries) return from;
    const size = from.size + places.length;
    const logEnds = new Map(places.map(({ client, clock }) => [client, clock + 1]));
    const smallerCopies = [...this.unusedCopies]
      .filter((each) => each.size < size)
      .sort((one, other) => other.size - one.size);
    const next = smallerCopies.find((each) => each === from || isSubset(each, from, logEnds));
    return next ?? this.createEmpty();
  }

  private createEmpty(): CachedSet {
    return { content: this.createContent(), sums: [0, 0], readers: 0, size: 0 };
  }

  private addReader(copy: CachedSet): CachedSet {
    copy.readers += 1;
    this.markUsed(copy);
    return copy;
  }

  private put(copy: CachedSet): CachedSet {
    this.copies.set(keyOf(copy.sums), copy);
    this.most = Math.max(this.most, this.copies.size - this.unusedCopies.size);
    return copy;
  }

  private markUsed(copy: CachedSet): void {
    if (this.unusedCopies.delete(copy)) this.unusedEntryCount -= copy.size;
  }

  /** Removes a copy from the cache. */
  private evict(copy: CachedSet): void {
    this.markUsed(copy);
    const key = keyOf(copy.sums);
    if (this.copies.get(key) === copy) this.copies.delete(key);
  }
}

/** True if `copy` is a subset of `other` after the logs of `other` are extended to the positions in `logEnds`. */
function isSubset(
  copy: CachedSet,
  other: CachedSet,
  logEnds: ReadonlyMap<number, number>,
): boolean {
  const { log } = other.content;
  for (const [client, next] of copy.content.log.vector())
    if (next > log.next(client) && next > (logEnds.get(client) ?? 0)) return false;
  return true;
}

/** The entries of `other` and of `places` that `copy` lacks. */
function missingEntries(
  copy: CachedSet,
  other: CachedSet,
  places: readonly Place[],
): readonly Place[] {
  const { log } = copy.content;
  const newPositions = places.filter(({ client, clock }) => clock >= log.next(client));
  return [...other.content.log.missing(log.vector()), ...newPositions];
}

function addToChecksums(sums: Checksums, places: readonly Place[]): Checksums {
  let [one, other] = sums;
  for (const { id, client, clock } of places) {
    const positionHash = Math.imul(client ^ (client / 2 ** 32), 0x9e3779b1) ^ clock;
    one = (one + Math.imul(Number.parseInt(id.slice(0, 8), 16) ^ positionHash, 0x2c1b3c6d)) >>> 0;
    other =
      (other + Math.imul(Number.parseInt(id.slice(8, 16), 16) + positionHash, 0x297a2d39)) >>> 0;
  }
  return [one, other];
}

function keyOf([one, other]: Checksums): string {
  return `${one} ${other}`;
}
