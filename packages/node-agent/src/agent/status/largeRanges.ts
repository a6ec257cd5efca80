/** What an agent for containers says about a pool whose blocks are too large for its run directory. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from '../runtime/parts.ts';
import { largeRangePools } from '../runtime/poolKinds.ts';

/** One warning for each pool that this host cannot serve. */
export function largeRangeWarnings(parts: Pick<Parts, 'env' | 'pools'>): readonly Condition[] {
  return parts.pools.length > 0 ? warningsOf(parts) : [];
}

function warningsOf(parts: Pick<Parts, 'env'>): readonly Condition[] {
  return largeRangePools(parts).map(({ name, blockLength }) =>
    warning('large-ranges', 'unserved', { pool: name, blockLength }),
  );
}

/**
 * Refuses a host's first start in a cluster with such a pool. A host that has run may have containers in other pools, so
 * it starts, and warns. Code: `bad-pool`.
 */
export function checkPoolsFitHost(parts: Pick<Parts, 'host' | 'env' | 'register'>): Result<void> {
  const [first] = warningsOf(parts);
  const isNewHost = parts.host !== undefined && parts.register.estate.bootNonce === '';
  if (first === undefined || !isNewHost) return ok(undefined);
  return refuse(
    'bad-pool',
    `This agent cannot start: ${first.message}. Give its containers a cluster of their own with "hedgerow init", in another state directory.`,
  );
}
