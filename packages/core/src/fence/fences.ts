/** The statements in a replicated set, and the fences that follow from them. A set without statements costs nothing. */

import { sha256Hex } from '../crypto/bytes.ts';
import type { MemberId, Verify } from '../crypto/types.ts';
import type { SignedRegister } from '../entries/types.ts';
import type { Admissions } from '../membership/admissions.ts';
import type { Pools } from '../membership/pools.ts';
import type { RegisterBook } from '../register/types.ts';
import { computeFence, type Fence, type MemberPredicates } from './fence.ts';
import { readStatement, type Statement } from './statement.ts';

/** The fence of each pool, by pool name. Pools without fence statements are omitted. */
export type FencesByPool = ReadonlyMap<string, Fence>;

/** The fences of a replicated set that has no fence statements. */
export const noFences: FencesByPool = new Map();

interface PoolStatements {
  readonly pool: string;
  readonly epoch: number;
  readonly latest: Map<MemberId, { readonly statement: Statement; readonly id: string }>;
  /**
   * The members that ever stated that they had allocations in the pool (`isInUse`). Later statements do not undo that.
   */
  readonly membersInUse: Set<MemberId>;
}

type Epochs = Pick<Pools, 'removals' | 'epochFor'>;

/** Collects the members' fence statements, and derives each pool's fence from them. The removal of a pool voids its statements. */
export class Fences {
  readonly standings: MemberPredicates;
  readonly #admissions: Pick<Admissions, 'wasAdmitted'>;
  readonly #verify: Verify;
  readonly #epochs: Epochs;
  /** The statements by pool name and epoch. */
  readonly #pools = new Map<string, PoolStatements>();
  /** Cache of `of`, by node, because simulated nodes share one set. */
  readonly #fenceCache = new Map<MemberId, FencesByPool>();
  /** How many pools had been removed when the cache was last cleared. */
  #removalCount = 0;

  constructor(
    admissions: Pick<Admissions, 'wasAdmitted' | 'isAdmitted' | 'mayOrder'>,
    registers: Pick<RegisterBook, 'isGone'>,
    epochs: Epochs,
    verify: Verify,
  ) {
    this.#epochs = epochs;
    this.#admissions = admissions;
    this.#verify = verify;
    this.standings = {
      isOperator: (member) => admissions.mayOrder(member),
      hasDeparted: (member) => registers.isGone(member) || !admissions.isAdmitted(member),
    };
  }

  /** Adds an entry that carries a fence statement. Ignores it if it is malformed or forged. */
  add(entry: SignedRegister): void {
    const verified = readStatement(entry, this.#verify);
    if (verified === undefined) return;
    const { writer, statement } = verified;
    const { pool, epoch = 0 } = statement;
    const poolState = this.#pools.getOrInsertComputed(`${pool} ${epoch}`, () => ({
      pool,
      epoch,
      latest: new Map(),
      membersInUse: new Set(),
    }));
    if (statement.isInUse) poolState.membersInUse.add(writer);
    const id = sha256Hex(entry.body.certificate);
    const previous = poolState.latest.get(writer);
    const sequenceDiff = statement.sequence - (previous?.statement.sequence ?? 0);
    // After a rollback, two statements can have the same sequence. Every node then picks the one with the lower id.
    if (sequenceDiff > 0 || (sequenceDiff === 0 && id < (previous?.id ?? '')))
      poolState.latest.set(writer, { statement, id });
    this.recheck();
  }

  /** The members that have made a statement. */
  writers(): readonly MemberId[] {
    return [...this.#pools.values()].flatMap(({ latest }) => [...latest.keys()]);
  }

  /** Clears the cached fences. Call it when members, their roles or their departures may have changed. */
  recheck(): void {
    this.#fenceCache.clear();
  }

  /** Returns the fences that the node `self` must obey. The result is cached until the replicated set changes. */
  of(self: MemberId): FencesByPool {
    if (this.#pools.size === 0) return noFences;
    if (this.#removalCount !== this.#epochs.removals.length) this.recheck();
    this.#removalCount = this.#epochs.removals.length;
    const fences = this.#fenceCache.get(self) ?? this.#derive(self);
    this.#fenceCache.set(self, fences);
    return fences;
  }

  #derive(self: MemberId): FencesByPool {
    const wasAdmitted = (member: MemberId): boolean => this.#admissions.wasAdmitted(member);
    const fences = new Map<string, Fence>();
    for (const [, { pool, epoch, latest, membersInUse }] of [...this.#pools].sort(byKey)) {
      if (epoch !== this.#epochs.epochFor(pool)) continue;
      const latestOfAdmittedMembers = [...latest]
        .filter(([member]) => wasAdmitted(member))
        .sort(byKey);
      const statements = new Map(
        latestOfAdmittedMembers.map(([member, { statement }]) => [member, statement]),
      );
      const isInUse = [...membersInUse].some(wasAdmitted);
      fences.set(pool, computeFence(self, { statements, isInUse }, this.standings));
    }
    return fences;
  }
}

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}
