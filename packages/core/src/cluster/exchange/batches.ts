/**
 * Lets the blocks that move for one burst of ADDs share register writes and records.
 *
 * The requester marks its requests to each donor as a batch. The donor grants a batch in one write, with one record for
 * adjacent blocks, and the requester accepts the grants of all donors in one write.
 *
 * Guarantee: a write is postponed only before it is proposed, and for a bounded time. Any other write takes the
 * postponed ones with it. A lost or reordered request therefore costs only time.
 */
import { covers, formatPrefix, halves, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { maxPredecessors } from '../../entries/index.ts';
import { containing, type Estate, reservedBlock } from '../../estate/index.ts';
import { type Message, maxOfferedBlocks } from '../contract/index.ts';
import { estateOf, type Intent, type NodeState, type Turn } from '../state/index.ts';
import { grantPartnerState } from './partners.ts';

type Request = Extract<Message, { type: 'request' }>;
type BlockGrant = Extract<Intent, { kind: 'grant' }> & { readonly prefix: Cidr };

/** A node that needs at least this many blocks at once requests them in batches. */
export const minBatchSize = 4;

/** How long a donor waits for the rest of a batch, and for its open blocks to close. Milliseconds. */
const grantBatchWaitMs = 400;
/** How long after its requests a requester waits for the slowest donor. Milliseconds. */
const acceptBatchWaitMs = 700;

/** Adds a request for a block to its sender's batch of requests. Ignores a request without the `batch` field. */
export function addToBatch(turn: Turn, from: MemberId, { batch: position, block }: Request): void {
  const { env } = turn;
  if (position === undefined || block === undefined) return;
  const partner = grantPartnerState(turn, from);
  if (partner.batch === undefined || env.nowMs - partner.batch.atMs >= acceptBatchWaitMs)
    partner.batch = { atMs: env.nowMs, blocks: [], isComplete: false };
  // Limit the batch to the most that a donor offers: `maxOfferedBlocks` reserve blocks, and as many open ones.
  if (partner.batch.blocks.length < 2 * maxOfferedBlocks) partner.batch.blocks.push(block);
  partner.batch.isComplete = position === 'last';
}

/**
 * Returns the time until which the queued writes may be postponed, so that more can join them. That time is in the past
 * if any of the writes is urgent.
 */
export function writesPostponedUntilMs(state: NodeState, intents: readonly Intent[]): number {
  const limits = { grantsMs: grantsDueMs(state, intents), acceptsMs: acceptsDueMs(state, intents) };
  return intents.reduce(
    (atMs, each) => Math.min(atMs, intentDeadlineMs(state, each, limits)),
    Infinity,
  );
}

function intentDeadlineMs(
  state: NodeState,
  intent: Intent,
  { grantsMs, acceptsMs }: { readonly grantsMs: number; readonly acceptsMs: number },
): number {
  if (intent.kind !== 'change') return isBatched(state, intent) ? grantsMs : -Infinity;
  const { change } = intent;
  switch (change.kind) {
    case 'release':
      return grantsMs;
    case 'commit':
      // Postpone the commit unless an ADD waits on this node. A donor commits blocks to replace the open ones that it
      // grants, which is not urgent otherwise.
      return state.wanted.has(change.pool) ? -Infinity : grantsMs;
    case 'accept':
      return awaitsBatchFrom(state, change.from) ? acceptsMs : -Infinity;
    case 'acknowledged':
      return ackDeadlineMs(state, change.to);
    default:
      return -Infinity;
  }
}

/**
 * Returns the time until which this donor may postpone its queued grants. It waits up to `grantBatchWaitMs` for the rest of
 * a requester's batch of requests, and for the requested blocks to close. The earliest time of all requesters applies.
 */
function grantsDueMs(state: NodeState, intents: readonly Intent[]): number {
  const deadlines = intents
    .filter((each) => isBatched(state, each))
    .map(({ to }) => {
      const { atMs = -Infinity, isComplete } = state.partners.get(to)?.batch ?? {};
      const isClosingBlockForMember = [...state.promised.values()].some((each) => each.to === to);
      return isComplete && !isClosingBlockForMember ? -Infinity : atMs + grantBatchWaitMs;
    });
  return deadlines.length === 0 ? -Infinity : Math.min(...deadlines);
}

/** The deadline for accepting grants, while a batched request has no answer. */
function acceptsDueMs(state: NodeState, intents: readonly Intent[]): number {
  const granted = intents.flatMap((each) =>
    each.kind === 'change' && each.change.kind === 'accept'
      ? [prefixOf(each.change.record.body.prefix)]
      : [],
  );
  const { holdings } = estateOf(state);
  const batchedRequests = [...state.sought.values()].filter(({ isBatched }) => isBatched);
  const areAllAnswered = batchedRequests.every(
    ({ pool, block }) =>
      granted.some((prefix) => covers(prefix, prefixOf(block))) ||
      containing(holdings, pool.name, prefixOf(block)) !== undefined,
  );
  return areAllAnswered
    ? -Infinity
    : Math.min(...batchedRequests.map(({ atMs }) => atMs)) + acceptBatchWaitMs;
}

function awaitsBatchFrom({ sought }: NodeState, member: MemberId): boolean {
  return [...sought.values()].some(({ donor, isBatched }) => isBatched && donor === member);
}

/**
 * Returns the deadline by which a donor must remove a batch's acknowledged grants from its outbox, to avoid resending
 * them. The donor postpones that write, because no container waits for it and the guardians are busy with the burst.
 */
export function ackDeadlineMs({ partners, tuning }: NodeState, to: MemberId): number {
  return (partners.get(to)?.batch?.atMs ?? -Infinity) + tuning.resendMs;
}

/** True for the grant of a block that was requested in a batch. */
export function isBatched({ partners }: NodeState, intent: Intent): intent is BlockGrant {
  if (intent.kind !== 'grant' || intent.prefix === undefined) return false;
  if (intent.promisedTo !== undefined || intent.keepsDurable) return false;
  return partners.get(intent.to)?.batch?.blocks.includes(intent.prefix) === true;
}

/**
 * Merges the batched grants of adjacent blocks, and moves them ahead of the other intents.
 *
 * A grant is not merged if its block is outside the reserve of `usable`, or goes to an earlier requester. Such a grant
 * will be refused, and the refusal must name the requested block.
 */
export function mergeGrants(
  state: NodeState,
  usable: Estate,
  intents: readonly Intent[],
): Intent[] {
  const groups = new Map<string, [BlockGrant, ...BlockGrant[]]>();
  const grantedPrefixes = new Set<Cidr>();
  const others: Intent[] = [];
  const isFree = ({ pool: name, prefix }: BlockGrant): boolean => {
    const pool = state.pools.get(name);
    if (pool === undefined || grantedPrefixes.has(prefix)) return false;
    return reservedBlock(usable, pool, prefixOf(prefix)) !== undefined;
  };
  for (const intent of intents) {
    if (isBatched(state, intent) && isFree(intent)) {
      const key = `${intent.to} ${intent.pool}`;
      groups.set(key, [intent, ...(groups.get(key) ?? [])]);
    } else others.push(intent);
    if (intent.kind === 'grant' && intent.prefix !== undefined) grantedPrefixes.add(intent.prefix);
  }
  const merged = [...groups.values()].flatMap((grants) =>
    mergePrefixes(grants.map(({ prefix }) => prefixOf(prefix)))
      .flatMap((prefix) => splitToFitRecord(prefix, grants[0].length))
      .map((prefix) => ({
        ...grants[0],
        prefix: formatPrefix(prefix),
        length: prefix.length,
      })),
  );
  return [...merged, ...others];
}

/** Splits a prefix that has more blocks than a record may have predecessors. */
function splitToFitRecord(prefix: Prefix, blockLength: number): readonly Prefix[] {
  if (2 ** (blockLength - prefix.length) <= maxPredecessors) return [prefix];
  return (halves(prefix) ?? []).flatMap((half) => splitToFitRecord(half, blockLength));
}
