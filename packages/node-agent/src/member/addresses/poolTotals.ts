/** Adds up the members' counts. Each member accounts for at most the space that it owns, and what none accounts for is unknown. */
import { setTimeout as sleep } from 'node:timers/promises';
import { prefixOf, sizeOf } from '@hedgerow/core/address';
import { bookPool, countAllocatable } from '@hedgerow/core/internal/book';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { MissingMember, PoolTotals } from '../../contract/clusterView.ts';
import { runInTurns, type Steps } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools } from '../runtime/poolKinds.ts';
import { namedMember } from '../status/peers.ts';
import { queryMember, type RepliesByQuery } from './addressQueries.ts';
import { durablePoolViews } from './durablePoolViews.ts';
import { addressStates, zeroCounts } from './localTotals.ts';

type ReplyCache = Map<
  MemberId,
  { atMs: number; reply: RepliesByQuery['totals'] | MissingMember['reason'] }
>;

const [concurrency, largeClusterSize, pollTimeoutMs] = [16, 64, 7000];

/**
 * Returns a function that polls the members for pool totals. Concurrent calls share one poll. In a large cluster the
 * poll continues after the call returns, so that the next call finds the replies.
 */
export function createTotalsPoller(parts: Parts): () => Promise<readonly PoolTotals[]> {
  const replyCache: ReplyCache = new Map();
  let polling: Promise<void> | undefined;
  async function poll(): Promise<void> {
    const { view } = parts.env.replica;
    const owners = new Set(
      parts.blocks.pools().flatMap(({ name }) => [...view.shares(name).keys()]),
    );
    const oldestMs = performance.now() - (owners.size > largeClusterSize ? owners.size * 500 : 0);
    for (const [member, { atMs, reply }] of replyCache)
      if (atMs <= oldestMs || typeof reply === 'string') replyCache.delete(member);
    const queue = [...owners].filter((member) => !replyCache.has(member)).values();
    async function queryQueuedMembers(): Promise<void> {
      for (const member of queue) {
        const reply = await queryMember(parts, member, { type: 'totals' });
        replyCache.set(member, { atMs: performance.now(), reply });
      }
    }
    await Promise.all(Array.from({ length: concurrency }, queryQueuedMembers));
  }
  return async () => {
    polling ??= poll().finally(() => {
      polling = undefined;
    });
    await Promise.race([polling, sleep(pollTimeoutMs, undefined, { ref: false })]);
    const replies = new Map(replyCache);
    return Promise.all(
      allPools(parts).map((pool) =>
        pool.durable
          ? durablePoolViews(parts).totals(pool)
          : runInTurns(sumPoolTotals(parts, pool, replies)),
      ),
    );
  };
}

const minBigInt = (a: bigint, b: bigint): bigint => (a < b ? a : b);

function* sumPoolTotals({ env }: Parts, pool: Pool, replyCache: ReplyCache): Steps<PoolTotals> {
  const selectionPool = bookPool(pool);
  const shares = new Map(env.replica.view.shares(pool.name));
  const allocatableByOwner = new Map<MemberId, bigint>();
  for (const { owner, prefix } of [...env.replica.view.pieces(pool.name)]) {
    allocatableByOwner.set(
      owner,
      (allocatableByOwner.get(owner) ?? 0n) + countAllocatable(selectionPool, prefixOf(prefix)),
    );
    yield;
  }
  const sum = zeroCounts();
  const missing: MissingMember[] = [];
  for (const [member, allocatable] of allocatableByOwner) {
    const reply = replyCache.get(member)?.reply ?? 'pending';
    const isMissing = typeof reply === 'string';
    const counts = (!isMissing && reply.find((each) => each.pool === pool.name)) || zeroCounts();
    sum.disallowed += minBigInt(
      counts.disallowed,
      (shares.get(member) ?? allocatable) - allocatable,
    );
    let remaining = allocatable;
    for (const state of addressStates) {
      const count = minBigInt(counts[state], remaining);
      sum[state] += count;
      remaining -= count;
    }
    if (isMissing || remaining > 0n)
      missing.push({ ...namedMember(env, member), reason: isMissing ? reply : 'unconfirmed' });
  }
  const [size, allocatable] = [
    sizeOf(selectionPool.prefix),
    countAllocatable(selectionPool, selectionPool.prefix),
  ];
  return {
    pool: pool.name,
    size: `${size}`,
    inUse: `${sum.inUse + sum.disallowed}`,
    kept: `${sum.kept}`,
    cooldown: `${sum.cooldown}`,
    heldDown: `${sum.heldDown}`,
    withheld: `${sum.withheld}`,
    free: `${sum.free}`,
    neverAllocatable: `${size - allocatable - sum.disallowed}`,
    unknown: `${addressStates.reduce((remaining, state) => remaining - sum[state], allocatable)}`,
    missing,
  };
}
