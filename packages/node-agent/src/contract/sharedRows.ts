/** Presents a name of a `durable=only` pool in the form that lists use for containers. */
import { durableNetwork } from '@hedgerow/core/internal/claims';
import { withPrefixLength } from '../support/addresses.ts';
import { nameToLabel } from '../support/holderNames.ts';
import type { AddressReport } from './addresses.ts';
import type { DurableAllocation } from './durable.ts';

/** Returns the fields of an address report that show this durable name as the address's holder. */
export function durableNameHolderFields(
  name: string,
): Omit<AddressReport, 'address' | 'pool' | 'block'> {
  return {
    network: durableNetwork,
    container: '',
    interface: '',
    pod: nameToLabel(name),
    durable: true,
  };
}

/** Returns one row of `addr ls`. The pool has no blocks, so the row shows the address itself as its block. */
export function durableOnlyAddressRow({
  name = '',
  pool,
  address,
}: DurableAllocation): AddressReport {
  return { address, pool, block: withPrefixLength(address), ...durableNameHolderFields(name) };
}
