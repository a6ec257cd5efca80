/** Which gateways a pool can have. */
import {
  bitsOf,
  contains,
  formatAddress,
  formatPrefix,
  lastAddress,
  type Prefix,
  parseAddress,
  specialRange,
} from '../address/index.ts';
import type { Pool } from './types.ts';

/** Why this pool cannot have this gateway, or undefined. */
export function gatewayProblem(
  gateway: string,
  prefix: Prefix,
  { subnet }: Pool,
): string | undefined {
  if (gateway === 'none') return undefined;
  const parsed = parseAddress(gateway);
  if (!parsed.ok) return `gateway: ${parsed.error.message}`;
  const address = parsed.value;
  const text = formatAddress(address);
  if (text !== gateway) return `gateway must be in canonical form: ${text}`;
  if (subnet === 'block') {
    return 'with subnet=block each block has a gateway of its own; remove gateway, or use subnet=pool';
  }
  const { family, length } = prefix;
  const alone = { ...address, length: bitsOf(address.family) };
  if (family === 6 && specialRange(alone)?.meaning === 'link-local') return undefined;
  if (address.family !== family || !contains(prefix, address)) {
    const meaning = `containers see ${formatPrefix(prefix)} as their network and could not reach it`;
    return `gateway ${text} is outside the pool: ${meaning}; make the pool cover the whole network, and exclude the addresses of other hosts`;
  }
  const isEnd = address.value === prefix.value || address.value === lastAddress(prefix).value;
  if (family === 4 && length < 31 && isEnd) {
    return `gateway ${text} is the network or broadcast address; use the address of the router`;
  }
  return undefined;
}
