/** Pools as people write them on a command line. */
import { bitsOf, formatPrefix, type Prefix, parsePrefix } from '../address/index.ts';
import { wrongKind } from '../options.ts';
import { type Result, refuse } from '../result.ts';
import { badPool, checkPool, type PoolRefusal } from './pool.ts';
import { parseSettings, poolSettings, splitSettings } from './settings.ts';
import type { Pool } from './types.ts';

const defaultBlockBits = 6;

/**
 * Parses `NAME=CIDR`, followed by comma-separated settings, as in `lan=192.0.2.0/24,gateway=192.0.2.254`. The settings are
 * `block=LEN`, `subnet=pool|block` and the keys of `propertyKeys`; `hedgerow init --help` describes them. `block` defaults
 * to /26 or /122, or to the whole pool when that is smaller; `subnet` defaults to `pool`.
 */
export function parsePoolSpec(text: string): Result<Pool, PoolRefusal> {
  if (typeof text !== 'string') return refuse('bad-pool', wrongKind('pool', 'a text', text));
  const [head = '', ...tail] = text.split(',');
  const [name = '', cidr] = head.split(/=(.*)/s, 2).map((part) => part.trim());
  if (cidr === undefined) return badPool(text, 'write NAME=CIDR, as in default=10.244.0.0/16');
  const prefix = parsePrefix(cidr);
  if (!prefix.ok) return badPool(name, prefix.error.message);
  const settings = parseSettings(splitSettings(tail), poolSettings);
  if (!settings.ok) return badPool(name, settings.error.message);
  return checkPool({
    name,
    prefix: formatPrefix(prefix.value),
    blockLength: defaultBlockLength(prefix.value),
    subnet: 'pool',
    ...Object.fromEntries(Object.entries(settings.value).filter(([, value]) => value !== null)),
  });
}

function defaultBlockLength(prefix: Prefix): number {
  return Math.max(bitsOf(prefix.family) - defaultBlockBits, prefix.length);
}
