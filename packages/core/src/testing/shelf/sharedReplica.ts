/** A replica for clusters of thousands of nodes, which reuses the state that other nodes have computed. */
import type { Signer } from '../../crypto/types.ts';
import type { SignedEntry } from '../../entries/types.ts';
import type { ReplicaContent, TakenPositions } from '../../replica/content.ts';
import { ReplicaCore } from '../../replica/core.ts';
import { clientIdOf } from '../../replica/envelope.ts';
import { type AppendOutcome, findNonMemberLogs, type Log } from '../../replica/log.ts';
import { type EntryCheck, PlainReplica, plainPacker } from '../../replica/plainReplica.ts';
import type { EntrySet } from '../../replica/set.ts';
import type { Place } from '../../replica/types.ts';
import type { CachedSet, Shelf } from './replicaCache.ts';

/** An empty change of the view. Shared replicas do not compute the real one, because no simulated node uses it. */
const emptyChange: TakenPositions['change'] = { changed: [], disputes: [] };

/** One node's entries, as a reference to a copy that other nodes may share. */
class SharedContent implements ReplicaContent {
  private readonly cache: Shelf;
  private copy: CachedSet;

  constructor(shelf: Shelf) {
    this.cache = shelf;
    this.copy = shelf.first();
  }

  get set(): EntrySet {
    return this.copy.content.set;
  }

  get log(): Log {
    return this.copy.content.log;
  }

  /** Drops the reference to the shared copy when the node stops. */
  release(): void {
    this.cache.leave(this.copy);
  }

  take(...[places, keep, onOffered]: Parameters<ReplicaContent['take']>): TakenPositions {
    const { set, log } = this;
    const skipCounts = { gap: 0, taken: 0, stranger: 0 };
    const newPositions: Place[] = [];
    const addedEntries = new Map<string, SignedEntry>();
    const logEnds = new Map<number, number>();
    const unadmittedLogs = findNonMemberLogs(places, log, set.ledger.admissions.roots);
    for (const place of places) {
      const { client, clock, id, entry } = place;
      if (unadmittedLogs.has(client)) {
        skipCounts.stranger += 1;
        continue;
      }
      const end = logEnds.get(client) ?? log.next(client);
      const positionKind = classifyPosition(log, place, end);
      if (positionKind === 'gap' || positionKind === 'taken') skipCounts[positionKind] += 1;
      onOffered(place, positionKind);
      if (positionKind !== 'new') continue;
      logEnds.set(client, clock + 1);
      newPositions.push(keep(place, log.at(client, 0)));
      if (!set.has(id)) addedEntries.set(id, entry);
    }
    if (newPositions.length > 0) this.copy = this.cache.goOn(this.copy, newPositions);
    return {
      places: newPositions,
      added: [...addedEntries.values()],
      change: emptyChange,
      left: skipCounts,
    };
  }
}

function classifyPosition(log: Log, { client, clock, id }: Place, end: number): AppendOutcome {
  if (clock > end) return 'gap';
  if (clock === end) return 'new';
  return (log.at(client, clock)?.id ?? id) === id ? 'known' : 'taken';
}

/** A replica that shares its entries and its view with all nodes that have the same entries. */
export class SharedReplica extends PlainReplica {
  private readonly content: SharedContent;

  constructor(shelf: Shelf, signer: Signer, storeId: string, check: EntryCheck) {
    const content = new SharedContent(shelf);
    const client = clientIdOf(signer.member, storeId);
    super(new ReplicaCore(plainPacker(client, signer.member, check), content), check);
    this.content = content;
  }

  /** Drops the reference to the shared copy when the node stops. */
  release(): void {
    this.content.release();
  }

  /**
   * Sends all missing entries in one update. A partial update would give the receiver a set that no other node shares.
   */
  protected override firstWithin(places: Iterable<Place>): Place[] {
    return [...places];
  }
}
