/** Adds, grows and changes the pools of ranges. */
import { type Result, refuse } from '@hedgerow/core';
import { overlaps, prefixOf } from '@hedgerow/core/address';
import { hasLargeBlocks } from '@hedgerow/core/internal/pool';
import { announcesRanges, listRanges } from '@hedgerow/core/internal/ranges';
import { setPool } from '../setPool.ts';
import { checkChangeAvoidsLan } from './lan.ts';
import { requestLevel } from './level.ts';
import type { Peer } from './peer.ts';
import { rangePoolKind } from './pools.ts';

/** Implements `Ranges.setPool`. */
export async function setRangePool(
  peer: Peer,
  spec: string,
  signal: AbortSignal,
): Promise<Result<void>> {
  const pool = rangePoolKind.parse(spec);
  if (!pool.ok) return pool;
  const current = peer.ranges.node.env.replica.pools.current.get(pool.value.name);
  const lanCheck = checkChangeAvoidsLan(current, pool.value, spec);
  if (!lanCheck.ok) return lanCheck;
  const added = (pool.value.exclude ?? []).filter((each) => !current?.exclude?.includes(each));
  for (const range of listRanges(peer.ranges)) {
    const exclusion = added.find((each) => overlaps(prefixOf(each), prefixOf(range.prefix)));
    if (exclusion !== undefined && range.pool === pool.value.name)
      return refuse(
        'taken',
        `${exclusion} cannot be excluded, because it overlaps the range ${range.prefix}. ${announcesRanges(peer.ranges.node.env.replica, range.member) ? 'Its host must leave the cluster' : 'Call returnRange() on its peer'} first.`,
      );
  }
  if (current === undefined && hasLargeBlocks(pool.value)) {
    const obstacle = await requestLevel(peer, signal);
    if (!obstacle.ok) return obstacle;
    if (obstacle.value !== undefined)
      return refuse(
        'not-ready',
        `Pool ${pool.value.name} cannot have ranges of more than 256 addresses yet, because ${obstacle.value}. Then repeat the call.`,
      );
  }
  return setPool(peer, rangePoolKind, spec, signal);
}
