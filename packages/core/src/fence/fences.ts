/** The statements in a replicated set, and the fences that follow from them. A set without statements costs nothing. */
import { sha256Hex } from '../crypto/bytes.ts';
import type { MemberId, Verify } from '../crypto/types.ts';
import type { SignedRegister } from '../entries/types.ts';
import type { Admissions } from '../membership/admissions.ts';
import type { RegisterBook } from '../register/types.ts';
import { type Fence, fenceOf, type Standings } from './fence.ts';
import { readStatement, type Statement } from './statement.ts';

/** By the name of the pool. Pools that no member has stated anything about are left out. */
export type FencesByPool = ReadonlyMap<string, Fence>;

/** The fences of a replicated set that has no fence statements. */
export const noFences: FencesByPool = new Map();

interface Stated {
  readonly latest: Map<MemberId, { readonly statement: Statement; readonly id: string }>;
  /** Writers of any statement with `isInUse`: a later statement does not take it back. */
  readonly users: Set<MemberId>;
}

/** Collects the members' fence statements, and derives each pool's fence from them. */
export class Fences {
  readonly standings: Standings;
  readonly #admissions: Pick<Admissions, 'wasAdmitted'>;
  readonly #verify: Verify;
  readonly #pools = new Map<string, Stated>();
  /** Cache of `of`, by node, because simulated nodes share one set. */
  readonly #derived = new Map<MemberId, FencesByPool>();

  constructor(
    admissions: Pick<Admissions, 'wasAdmitted' | 'isAdmitted' | 'mayOrder'>,
    registers: Pick<RegisterBook, 'isGone'>,
    verify: Verify,
  ) {
    this.#admissions = admissions;
    this.#verify = verify;
    this.standings = {
      isOperator: (member) => admissions.mayOrder(member),
      hasDeparted: (member) => registers.isGone(member) || !admissions.isAdmitted(member),
    };
  }

  /** Takes an entry of which `isStatement` is true. One that is malformed or forged changes nothing. */
  add(entry: SignedRegister): void {
    const read = readStatement(entry, this.#verify);
    if (read === undefined) return;
    const { writer, statement } = read;
    const stated: Stated = this.#pools.get(statement.pool) ?? {
      latest: new Map(),
      users: new Set(),
    };
    this.#pools.set(statement.pool, stated);
    if (statement.isInUse) stated.users.add(writer);
    const id = sha256Hex(entry.body.certificate);
    const known = stated.latest.get(writer);
    const ahead = statement.sequence - (known?.statement.sequence ?? 0);
    // Two with one sequence come from a restored disk: the lower id wins everywhere.
    if (ahead > 0 || (ahead === 0 && id < (known?.id ?? '')))
      stated.latest.set(writer, { statement, id });
    this.recheck();
  }

  /** The members that have made a statement. Static, because the type of an instance must not grow. */
  static writersOf(fences: Fences): readonly MemberId[] {
    return [...fences.#pools.values()].flatMap(({ latest }) => [...latest.keys()]);
  }

  /** Clears the cached fences. Call it when members, their roles or their departures may have changed. */
  recheck(): void {
    this.#derived.clear();
  }

  /** The fences as this node acts on them. The same object until the set changes. */
  of(self: MemberId): FencesByPool {
    if (this.#pools.size === 0) return noFences;
    const fences = this.#derived.get(self) ?? this.#derive(self);
    this.#derived.set(self, fences);
    return fences;
  }

  #derive(self: MemberId): FencesByPool {
    const counts = (member: MemberId): boolean => this.#admissions.wasAdmitted(member);
    const fences = new Map<string, Fence>();
    for (const [pool, { latest, users }] of [...this.#pools].sort(byKey)) {
      const counted = [...latest].filter(([member]) => counts(member)).sort(byKey);
      const statements = new Map(counted.map(([member, { statement }]) => [member, statement]));
      const isInUse = [...users].some(counts);
      fences.set(pool, fenceOf(self, { statements, isInUse }, this.standings));
    }
    return fences;
  }
}

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}
