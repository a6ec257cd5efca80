/** The recipient's checks of a transfer that carries durable addresses. */
import { prefixOf, sizeOf } from '../../address/index.ts';
import {
  bindingsOf,
  countIn,
  maxDurable,
  maxWeightWithNames,
  weightIn,
  weightOf,
} from '../../estate/durable.ts';
import { boundOf } from '../../estate/durableTransfer.ts';
import type { Bound, Estate, OutboxEntry } from '../../estate/types.ts';
import { maxHoldings } from '../contract/index.ts';
import type { NodeState } from '../state/index.ts';

/** True if the estate has capacity for these blocks and their durable addresses, not counting the names. */
export function hasCapacityFor(estate: Estate, blocks: readonly Bound[]): boolean {
  if (countIn(blocks) === 0) return true;
  const blocksWithoutNames = blocks.map((block) => ({ ...block, durableNames: '' }));
  return weightOf(estate) + weightIn(blocksWithoutNames) <= maxHoldings;
}

/**
 * Returns the change that accepts a grant, if the estate has capacity for it. Omits the durable names if only their
 * addresses fit. Returns undefined if the addresses do not fit either, so that the grant must wait.
 */
export function fitToCapacity<T extends Bound>(estate: Estate, accept: T): T | undefined {
  if (accept.durableKeys === undefined) return accept;
  if (!hasCapacityFor(estate, [accept])) return undefined;
  return weightOf(estate) + weightIn([accept]) <= maxWeightWithNames
    ? accept
    : { ...accept, durableNames: '' };
}

/**
 * Returns a transfer's durable addresses if they are distinct addresses of exactly one block. Anything else comes from
 * a Byzantine member and is left out, because it would violate the invariants of this node's estate.
 */
export function validBindings(
  { pools }: Pick<NodeState, 'pools'>,
  transfer: Bound & Pick<OutboxEntry, 'record'>,
): Bound {
  const { body } = transfer.record;
  const block = prefixOf(body.prefix);
  if (block.length !== pools.get(body.pool)?.blockLength) return {};
  const bindings = boundOf(transfer);
  const offsets = bindingsOf({ ...body, ...bindings }).map(({ offset }) => offset);
  if (offsets.length > maxDurable || new Set(offsets).size < offsets.length) return {};
  const isValid = (offset: string): boolean =>
    !/^0./.test(offset) && BigInt(`0x${offset}`) < sizeOf(block);
  return offsets.every(isValid) ? bindings : {};
}
