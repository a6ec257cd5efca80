/** Refuses an `exclude-=` that would free no range, because a block that overlaps any exclusion never becomes one. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  enclosingPrefix,
  formatPrefix,
  overlaps,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import type { PoolDefinition } from '../contract/ipam.ts';
import { withoutRemovals } from '../library/poolSpecs.ts';
import type { Peer } from './peer.ts';
import { poolAfter, rangePoolKind } from './pools.ts';

/** Code: `bad-pool`. It passes an invalid definition, which `setRangePool` refuses. */
export function checkLiftFreesRange({ ranges }: Peer, spec: string | PoolDefinition): Result<void> {
  if (typeof spec !== 'string' || !/exclude\s*-=/i.test(spec)) return ok(undefined);
  const defined = rangePoolKind.parse(withoutRemovals(spec));
  if (!defined.ok) return ok(undefined);
  const current = ranges.node.env.replica.pools.current.get(defined.value.name);
  if (current === undefined) return ok(undefined);
  const remaining = (poolAfter(current, defined.value, spec).exclude ?? []).map(prefixOf);
  const blocks = (current.exclude ?? [])
    .flatMap((each) => subtract(prefixOf(each), remaining))
    .map((lifted) => enclosingPrefix(lifted, Math.min(lifted.length, current.blockLength)));
  const isExcluded = (block: Prefix): boolean => remaining.some((each) => overlaps(each, block));
  const [first] = blocks;
  if (first === undefined || !blocks.every(isExcluded)) return ok(undefined);
  const cidr = formatPrefix(first);
  return refuse(
    'bad-pool',
    `This change frees no range, because a part of ${cidr} stays excluded. To free that range, pass exclude-=${cidr}. Nothing was changed.`,
  );
}
