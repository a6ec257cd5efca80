/** How an authority widens a pool: what it signs, and what that means for running containers. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { bitsOf, formatPrefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { growthLevel } from '@hedgerow/core/internal/levels';
import { fittedBlockLength, Pools } from '@hedgerow/core/internal/pool';
import { type Pool, parseProperties } from '@hedgerow/core/pool';
import type { GrowthPlan } from '../../contract/pools.ts';
import { addressCount } from '../../support/text.ts';
import { checkLevel } from '../admission/levels.ts';
import type { Parts } from '../runtime/parts.ts';
import { unchanged, waitsFor } from './addition.ts';
import { checkAuthority } from './authorities.ts';
import { reportOf, unknownPool } from './pools.ts';

/** See `Agent.planGrowth`. */
export function planGrowth(
  parts: Parts,
  name: string,
  text: string,
  writer: MemberId,
): Result<GrowthPlan> {
  const pool = parts.pools.find((each) => each.name === name);
  if (pool === undefined) return unknownPool(parts, name);
  const wider = parsePrefix(text);
  if (!wider.ok) return unchanged({ code: 'bad-pool', message: wider.error.message });
  const { admissions, pools } = parts.env.replica;
  const allowed = checkAuthority(admissions.authorities.current, writer);
  if (!allowed.ok) return allowed;
  const prefix = formatPrefix(wider.value);
  if (prefix === pool.prefix)
    return refuse('same', `Pool ${name} already has the prefix ${prefix}. Nothing was changed.`);
  const { blockLength, subnet } = pool;
  const request = { pool: { name, prefix, blockLength, subnet }, grows: pool.prefix };
  const next = Pools.previewAddition(pools, request);
  if (!next.ok) return unchanged(next.error);
  const grown = next.value;
  // What it keeps counts against the limit on exclusions.
  const sound = parseProperties(grown, []);
  if (!sound.ok) return unchanged(sound.error);
  const readable = checkLevel(parts, growthLevel, 'Growing a pool');
  if (!readable.ok) return readable;
  const { network } = parts.state.store.identity;
  return ok({
    addition: { network, sequence: pools.nextSequence(pool), ...request },
    isAsked: pools.wanted.some(
      ({ body }) => body.pool.name === name && body.pool.prefix === prefix,
    ),
    waits: waitsFor(parts),
    before: reportOf(parts, pool),
    after: reportOf(parts, grown),
    warnings: warningsOf(pool, grown),
  });
}

function warningsOf({ name, prefix, subnet }: Pool, grown: Pool): readonly string[] {
  const ofSubnets = [
    `Running containers keep their address, their gateway and the subnet ${prefix}. Until they restart, they reach the new addresses only through a default route.`,
    `New containers get the subnet ${grown.prefix}. On a LAN, the router needs it too. The CNI plugin "bridge" starts no container until its bridge has it: see "Grow a pool" in docs/how-to/pools.md.`,
  ];
  const ofRanges = `The pool keeps its ranges, so it allocates none of the new addresses until you run "hedgerow pool set ${name} range+=FIRST-LAST".`;
  return [
    ...(subnet === 'pool' ? ofSubnets : []),
    ...(grown.range === undefined ? [] : [ofRanges]),
    ...smallBlockWarnings(grown),
  ];
}

/** Warns of blocks of up to 8 addresses, where a new pool with the whole prefix would get blocks at least four times as large. */
export function smallBlockWarnings({ range: _, ...pool }: Pool): readonly string[] {
  const bits = bitsOf(prefixOf(pool.prefix).family);
  const [size, fitted] = [2 ** (bits - pool.blockLength), fittedBlockLength(pool)];
  if (size > 8 || pool.blockLength - fitted < 2) return [];
  return [
    `The pool keeps its very small blocks of /${pool.blockLength} (${addressCount(size)} each); a new pool of this size would get /${fitted}. ` +
      'Each block takes a write to a quorum, so many containers start more slowly, and routes can multiply. ' +
      'For larger blocks, add a pool with "hedgerow pool add NAME=CIDR" and move networks to it.',
  ];
}
