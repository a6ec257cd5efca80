/** The recipient's checks of a transfer that carries durable addresses. */
import { prefixOf, sizeOf } from '../../address/index.ts';
import {
  bindingsOf,
  countBindings,
  estateWeight,
  holdingsWeight,
  maxDurableAddresses,
  maxEstateWeightForNames,
} from '../../estate/durable.ts';
import { durableFieldsOf } from '../../estate/durableTransfer.ts';
import type { DurableFields, Estate, OutboxEntry } from '../../estate/types.ts';
import { maxHoldings } from '../contract/index.ts';
import type { NodeState } from '../state/index.ts';

/** True if the estate has capacity for these blocks and their durable addresses, not counting the names. */
export function hasCapacityFor(estate: Estate, blocks: readonly DurableFields[]): boolean {
  if (countBindings(blocks) === 0) return true;
  const blocksWithoutNames = blocks.map((block) => ({ ...block, durableNames: '' }));
  return estateWeight(estate) + holdingsWeight(blocksWithoutNames) <= maxHoldings;
}

/**
 * Returns the change that accepts a grant, if the estate has capacity for it. Omits the durable names if only their
 * addresses fit. Returns undefined if the addresses do not fit either, so that the grant must wait.
 */
export function fitGrantToCapacity<T extends DurableFields>(
  estate: Estate,
  accept: T,
): T | undefined {
  if (accept.durableKeys === undefined) return accept;
  if (!hasCapacityFor(estate, [accept])) return undefined;
  return estateWeight(estate) + holdingsWeight([accept]) <= maxEstateWeightForNames
    ? accept
    : { ...accept, durableNames: '' };
}

/**
 * Returns a transfer's durable addresses if they are distinct addresses of exactly one block. Anything else comes from
 * a Byzantine member and is left out, because it would violate the invariants of this node's estate.
 */
export function validBindings(
  { pools }: Pick<NodeState, 'pools'>,
  transfer: DurableFields & Pick<OutboxEntry, 'record'>,
): DurableFields {
  const { body } = transfer.record;
  const block = prefixOf(body.prefix);
  if (block.length !== pools.get(body.pool)?.blockLength) return {};
  const bindings = durableFieldsOf(transfer);
  const offsets = bindingsOf({ ...body, ...bindings }).map(({ offset }) => offset);
  if (offsets.length > maxDurableAddresses || new Set(offsets).size < offsets.length) return {};
  const isValid = (offset: string): boolean =>
    !/^0./.test(offset) && BigInt(`0x${offset}`) < sizeOf(block);
  return offsets.every(isValid) ? bindings : {};
}
