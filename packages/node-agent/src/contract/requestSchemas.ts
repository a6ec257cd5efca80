/** The fields of the requests that both a host and the name log serve. */

import { type OptionSchemas, optional, required } from '../support/options.ts';
import type { AddressOptions } from './allocator.ts';
import type { DurableRequest, DurableSelector } from './durable.ts';

/** The types of the fields of `AddressOptions`, for validation at run time. */
export const addressOptionSchemas: OptionSchemas<AddressOptions> = {
  requested: optional.strings,
  exclude: optional.strings,
  waitMs: optional.number,
  signal: optional.signal,
};
/** The types of the fields of `DurableRequest`, for validation at run time. */
export const durableRequestSchemas: OptionSchemas<DurableRequest> = {
  ...addressOptionSchemas,
  name: required.string,
  pools: required.strings,
  fallbackPools: optional.object,
  adopt: optional.boolean,
  value: optional.value,
};
/** The types of the fields of a selector. */
export const durableSelectorSchemas: OptionSchemas<DurableSelector> = {
  name: optional.string,
  pools: optional.strings,
  address: optional.string,
  signal: optional.signal,
};
