/**
 * The addresses of one pool that a node must not allocate during a migration, derived from all members' statements.
 *
 * Guarantees: the result does not depend on the order of entries. The end of a migration takes effect only once this
 * node knows all addresses of old containers (`held`) that the operator knew. A non-operator can fence a range only in
 * a pool's first migration, and only if no member had allocations there. See docs/explanation/migration-fence.md.
 */
import { mergePrefixes, type Prefix, subtract } from '../address/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { type Statement, shortMemberId } from './statement.ts';

/** The latest statement of each member about one pool. */
export type Statements = ReadonlyMap<MemberId, Statement>;

/** The facts about members that a fence depends on. */
export interface MemberPredicates {
  readonly isOperator: (member: MemberId) => boolean;
  /** True for a member that was forgotten, has left or was revoked. */
  readonly hasDeparted: (member: MemberId) => boolean;
}

/** The migration of one pool, as one node acts on it. */
export interface Fence {
  /** `none` if no valid statement has begun or ended a migration. */
  readonly state: 'none' | 'open' | 'ended';
  readonly generation: number;
  /** Any member may begin or widen this migration, not only an operator. */
  readonly isOpenToAll: boolean;
  /** The prefixes from which the old allocator may allocate. Empty unless the state is `open`. */
  readonly range: readonly Prefix[];
  /**
   * The part of `range` that an operator or this node has ordered fenced. It stays fenced even if the pool is in use.
   */
  readonly ordered: readonly Prefix[];
  /** The part of `range` in which this node may allocate. */
  readonly own: readonly Prefix[];
  /** The ranges in which only one other node may allocate, because only its old allocator used them. */
  readonly othersOwn: readonly Prefix[];
  /** The fenced addresses of containers that have no claim, by member. Members without any are omitted. */
  readonly held: ReadonlyMap<MemberId, readonly Prefix[]>;
  /** All addresses that the migration forbids this node to allocate, as merged prefixes. */
  readonly fenced: readonly Prefix[];
  /** The short ids (`shortMemberId`) of departed members whose held addresses an operator has removed from the fence. */
  readonly dropped: readonly string[];
  readonly statements: Statements;
}

/** The addresses of `prefixes` that are not in `others`. */
export function subtractPrefixes(
  prefixes: readonly Prefix[],
  others: readonly Prefix[],
): readonly Prefix[] {
  return prefixes.flatMap((prefix) => subtract(prefix, others));
}

/** True where every address of `inner` lies in `outer`. */
export function coversAll(outer: readonly Prefix[], inner: readonly Prefix[]): boolean {
  return subtractPrefixes(inner, outer).length === 0;
}

/**
 * Computes a pool's fence as the node `self` must obey it. `isInUse` is true if any member ever stated that it had
 * allocations in the pool before the first migration.
 */
export function computeFence(
  self: MemberId,
  { statements, isInUse }: { readonly statements: Statements; readonly isInUse: boolean },
  { isOperator, hasDeparted }: MemberPredicates,
): Fence {
  const all = [...statements];
  // Trust the fence statements of operators and of this node. Because its own statement counts, whatever this node has
  // confirmed stays in effect even if the operator that ordered it is revoked.
  const trustedStatements = all.flatMap(([member, each]) =>
    member === self || isOperator(member) ? [each] : [],
  );
  const generation = trustedStatements.reduce((max, each) => Math.max(max, each.generation), 1);
  const isCurrent = (each: Statement): boolean => each.generation === generation;
  const currentTrustedStatements = trustedStatements.filter(isCurrent);
  const isEnded = currentTrustedStatements.some(
    (each) => each.isEnded && hasHolderStatements(statements, each),
  );
  const mayAnyMemberFence = generation === 1 && !isInUse && !isEnded;
  const current = isEnded ? [] : all.filter(([, each]) => isCurrent(each));
  const orderedRanges = isEnded
    ? []
    : mergePrefixes(currentTrustedStatements.flatMap((each) => each.ordered));
  const proposedRanges = mayAnyMemberFence ? current.flatMap(([, each]) => each.range) : [];
  const range = mergePrefixes([...orderedRanges, ...proposedRanges]);
  const state = isEnded ? 'ended' : range.length > 0 ? 'open' : 'none';
  const othersExclusiveRanges = current.flatMap(([member, each]) =>
    member === self || hasDeparted(member) ? [] : each.own,
  );
  const own = subtractPrefixes(
    current.find(([member]) => member === self)?.[1].own ?? [],
    othersExclusiveRanges,
  );
  const droppedMemberIds = [...new Set(trustedStatements.flatMap((each) => each.dropped))].sort();
  const isDropped = (member: MemberId): boolean =>
    hasDeparted(member) && droppedMemberIds.includes(shortMemberId(member));
  const holders = all.filter(([member, each]) => each.held.length > 0 && !isDropped(member));
  const held = new Map(state === 'none' ? [] : holders.map(([member, { held }]) => [member, held]));
  const fencedPrefixes = mergePrefixes([
    ...subtractPrefixes(range, own),
    ...[...held.values()].flat(),
  ]);
  const rangeFields = {
    range,
    ordered: orderedRanges,
    own,
    othersOwn: othersExclusiveRanges,
    fenced: fencedPrefixes,
  };
  return {
    state,
    generation,
    isOpenToAll: mayAnyMemberFence,
    ...rangeFields,
    held,
    dropped: droppedMemberIds,
    statements,
  };
}

function hasHolderStatements(statements: Statements, { holders }: Statement): boolean {
  if (holders.length === 0) return true;
  const sequenceByTag = new Map(
    [...statements].map(([member, { sequence }]) => [shortMemberId(member), sequence]),
  );
  return holders.every(([tag, sequence]) => (sequenceByTag.get(tag) ?? 0) >= sequence);
}

/** True if the member's latest fence statement confirms this fence, or its end. */
export function hasConfirmedFence(fence: Fence, member: MemberId): boolean {
  const statement = fence.statements.get(member);
  if (statement?.generation !== fence.generation) return false;
  if (fence.state === 'ended') return statement.isEnded;
  return !statement.isEnded && coversAll(statement.range, fence.range);
}

/** True while the pool has fenced addresses on any node. */
export function isFenceInForce(fence: Fence | undefined): fence is Fence {
  return fence !== undefined && (fence.state === 'open' || fence.held.size > 0);
}

/**
 * True if the member may be granted space of the pool. While a fence is in force, the member must have confirmed it
 * first, because it could otherwise allocate fenced addresses from that space.
 */
export function mayReceiveSpace(fence: Fence | undefined, member: MemberId): boolean {
  return !isFenceInForce(fence) || hasConfirmedFence(fence, member);
}

/** True if the operator's fence statement acknowledges the member's latest return to its old allocator. */
export function hasAcknowledgedUndo(fence: Fence, operator: MemberId, member: MemberId): boolean {
  const { returnsSeen = [] } = fence.statements.get(operator) ?? {};
  const seenCount = returnsSeen.find(([tag]) => tag === shortMemberId(member))?.[1] ?? 0;
  return seenCount >= (fence.statements.get(member)?.returns ?? 0);
}
