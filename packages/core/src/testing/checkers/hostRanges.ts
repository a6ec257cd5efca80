/** S27 for hosts: a range ends only by an operator's action, and opens only for need. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import type { Piece } from '../../cluster/contract/index.ts';
import {
  type BlockPhase,
  blockKey,
  type NodeState,
  unusablePrefixes,
} from '../../cluster/state/index.ts';
import { isChangePending } from '../../cluster/writes/index.ts';
import { namedRangesIn } from '../../pool/namedRanges.ts';
import { hasHostRanges } from '../../pool/pool.ts';
import type { Pool } from '../../pool/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { isOutsideZone } from './outsideZone.ts';

/** The pools in which this machine is a host with ranges. */
function rangePoolsOf({ program, state }: Machine): readonly Pool[] {
  return program || state === undefined ? [] : [...state.pools.values()].filter(hasHostRanges);
}

/** True if the host names ranges of the pool, and not this block. */
export function isOutsideNamedRanges({ state }: Machine, name: string, prefix?: Cidr): boolean {
  const pool = state?.pools.get(name);
  const named = pool ? namedRangesIn(pool, state?.namedRanges) : [];
  return named.length > 0 && !named.some((each) => each === prefix);
}

/** True if the host must keep this block open. It does not ask the reducer, whose answer is what gets checked. */
export function mustKeepRange(node: Machine, { pool, prefix }: Piece): boolean {
  const { state, member } = node;
  if (state === undefined || !rangePoolsOf(node).some(({ name }) => name === pool)) return false;
  const { listed, cordoned, staying = 0 } = state.drains ?? {};
  if (state.isLeaving || (listed?.has(member) && !cordoned?.has(member) && staying > 0))
    return false;
  if (isOutsideZone(node, pool) || isOutsideNamedRanges(node, pool, prefix)) return false;
  return (state.blocks.get(blockKey(pool, prefix))?.usable ?? 0) > 0;
}

/** The blocks that the host must keep, and that are open or about to be. */
function activeRanges(node: Machine, state: NodeState) {
  return [...state.blocks.values()].filter(
    (block) => (block.phase === 'open' || block.phase === 'opening') && mustKeepRange(node, block),
  );
}

/** A range of the pool that the host must keep, and that has one of these phases. */
export function findRangeInPhase(
  node: Machine,
  pool: string,
  ...phases: readonly BlockPhase[]
): Piece | undefined {
  return node.state?.blocks
    .values()
    .find((each) => each.pool === pool && phases.includes(each.phase) && mustKeepRange(node, each));
}

/** Checks that no host begins to withdraw a range. A wipe of the run directory is no withdrawal. */
export function hostRangesKept(): Checker {
  const openBefore = new WeakMap<NodeState, readonly Piece[]>();
  return {
    invariant: 'S27',
    says: 'a host keeps its range until an operator ends it',
    stepped(node, input) {
      const { state } = node;
      if (state === undefined || rangePoolsOf(node).length === 0) return undefined;
      const before = input.type === 'wiped' ? [] : (openBefore.get(state) ?? []);
      openBefore.set(state, activeRanges(node, state));
      const withdrawn = before.find(
        (range) =>
          state.blocks.get(blockKey(range.pool, range.prefix))?.phase === 'withdrawing' &&
          mustKeepRange(node, range),
      );
      return withdrawn && `${node.name} withdraws its range ${withdrawn.prefix}`;
    },
  };
}

/** The blocks that a write of this node is about to commit. */
function pendingCommits(state: NodeState): readonly Piece[] {
  const blocks: Piece[] = [];
  isChangePending(state, 'commit', ({ pool, block }) => {
    blocks.push({ pool, prefix: block });
    return false;
  });
  return blocks;
}

/** Checks each block when a host decides to open it, because containers may stop before the write is decided. */
export function noNeedlessRange(): Checker {
  /** By start of an agent: the blocks that containers have requested, and the commits that were checked. */
  const records = new WeakMap<NodeState, { requested: Set<string>; pending: readonly Piece[] }>();
  return {
    invariant: 'S27',
    says: 'a host opens a further range only for a container that its own cannot serve',
    stepped(node) {
      const { state } = node;
      if (state === undefined || rangePoolsOf(node).length === 0) return undefined;
      const { requested = new Set<string>(), pending: checked = [] } = records.get(state) ?? {};
      for (const key of state.requests.keys()) requested.add(key);
      const isAutomatic = ({ pool, prefix }: Piece): boolean =>
        !requested.has(blockKey(pool, prefix)) && !state.held.has(blockKey(pool, prefix));
      const pending = pendingCommits(state).filter(isAutomatic);
      records.set(state, { requested, pending });
      return pending
        .filter(({ prefix }) => !checked.some((each) => each.prefix === prefix))
        .map((block) => whyNeedless(node, state, block, pending))
        .find((problem) => problem !== undefined);
    },
  };
}

function whyNeedless(
  node: Machine,
  state: NodeState,
  { pool: name, prefix }: Piece,
  pending: readonly Piece[],
): string | undefined {
  const pool = rangePoolsOf(node).find((each) => each.name === name);
  if (pool === undefined) return undefined;
  if (usableCount(bookPool(pool), prefixOf(prefix), unusablePrefixes(state, name)) === 0)
    return undefined;
  const opens = `${node.name} opens ${prefix}`;
  if (isOutsideNamedRanges(node, name, prefix)) return `${opens}, which it does not name`;
  if (pending.some((each) => each.pool === name && each.prefix !== prefix))
    return `${opens} and another range at once`;
  const closed = findRangeInPhase(node, name, 'late', 'withdrawing', 'closed');
  if (closed) return `${opens} in place of its closed range ${closed.prefix}`;
  const ranges = activeRanges(node, state).filter(
    (each) => each.pool === name && each.prefix !== prefix,
  );
  if (ranges.length === 0) return undefined;
  if (!state.wanted.has(name)) return `${opens}, although it has a range and no container waits`;
  if (state.waitingRequests.get(name)?.excluded.length) return undefined;
  const withRoom = ranges.find(({ used, usable }) => used < usable);
  return withRoom && `${opens}, although ${withRoom.prefix} has a free address`;
}
