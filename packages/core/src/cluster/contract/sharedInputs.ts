/** Reads the inputs that containers and ranges each send under their own name, and that the reducer treats alike. */
import { bitsOf, formatAddress, prefixOf } from '../../address/index.ts';
import type { SpaceRequest } from '../../claims/messages/blockRequests.ts';
import type { Input } from './types.ts';

type DemandInput = Extract<Input, { type: 'wanted' | 'rangeWanted' }>;
type OpenReport = Extract<Input, { type: 'published' | 'rangeOpen' }>;

/** A request for space. `count` is the number of callers that wait for it (default: 1). */
export interface Demand extends SpaceRequest {
  readonly count?: number;
}

/** True for a request for space, by a container or for a range. */
export function isDemand(input: Input): input is DemandInput {
  return input.type === 'wanted' || input.type === 'rangeWanted';
}

/** The space that an input requests. A specific range is located by its first address. */
export function demandOf(input: DemandInput): Demand {
  if (input.type === 'wanted' || !('prefix' in input)) return input;
  const first = prefixOf(input.prefix);
  return { pool: input.pool, requested: `${formatAddress(first)}/${bitsOf(first.family)}` };
}

/** True for the report that a block is open, in a run directory or on a peer. */
export function isOpenReport(input: Input): input is OpenReport {
  return input.type === 'published' || input.type === 'rangeOpen';
}
