/** Finds what keeps a request for a range from succeeding, however long it waits. */
import { prefixOf, subtract } from '../address/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { lengthWithinQuota } from '../cluster/exchange/index.ts';
import { mayBeReachable } from '../cluster/members/index.ts';
import { blockKey, estateOf } from '../cluster/state/index.ts';
import { isTooFragmented, unchoosableBlocks } from '../cluster/supply/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Pool } from '../pool/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { RangeKeeper } from './keeper.ts';
import { announcesRanges, findRangeHolder, listRanges } from './list.ts';
import { describeRemovedHolder, freeingCall } from './removal.ts';

/** How long a request waits for the answer of the peer that the list shows with the range. Milliseconds. */
const holderTimeoutMs = 3_000;

/** Refuses a block that the request which began at `sinceMs` cannot get. Codes: `taken`, `limit`. */
export function checkObtainable(keeper: RangeKeeper, block: Piece, sinceMs: number): Result<void> {
  const { state } = keeper.ports;
  const answer = state.requests.get(blockKey(block.pool, block.prefix))?.ofOwner;
  const cause = answer !== undefined && answer.atMs > sinceMs ? answer.cause : undefined;
  const holder = findRangeHolder(keeper, block);
  if (holder !== undefined && !mayHaveReturned(keeper, holder, cause, sinceMs))
    return refuseTaken(keeper, holder, block);
  const pool = state.pools.get(block.pool);
  if (pool === undefined) return ok(undefined);
  if (cause === 'pool') return refuseQuota(pool);
  if (cause === 'partners')
    return refuse(
      'limit',
      `The owner of ${block.prefix} has exchanged space with too many peers. Call requestRange() without \`cidr\`.`,
    );
  if (cause === 'fragmented' || isTooFragmented(estateOf(state), pool))
    return refuse(
      'limit',
      `The chosen ranges of pool ${pool.name} are too scattered to split off ${block.prefix}. Call requestRange() without \`cidr\`, or use a smaller pool for chosen ranges.`,
    );
  return ok(undefined);
}

/** The list lags behind a return, so a request believes it only once the holder agrees, or does not answer. */
function mayHaveReturned(
  { ports }: RangeKeeper,
  holder: MemberId,
  cause: string | undefined,
  sinceMs: number,
): boolean {
  const { replica, nowMs } = ports.env;
  if (replica.registers.isGone(holder) || announcesRanges(replica, holder)) return false;
  if (cause === 'offline' || cause === 'in-use' || !mayBeReachable(ports, holder)) return false;
  return cause === 'moving' || nowMs - sinceMs < holderTimeoutMs;
}

/** Says why a block has not arrived when its request ends. Undefined if this peer knows no specific cause. */
export function explainMissing(keeper: RangeKeeper, block: Piece): Result<never> | undefined {
  const { obstacle, ofOwner } =
    keeper.ports.state.requests.get(blockKey(block.pool, block.prefix)) ?? {};
  const holder = findRangeHolder(keeper, block);
  if (holder !== undefined && ofOwner?.cause !== 'moving')
    return refuseTaken(keeper, holder, block);
  if (obstacle?.kind !== 'refused') return undefined;
  return refuse(
    'not-ready',
    `The owner of ${block.prefix} has not granted it: ${obstacle.detail}.`,
  );
}

function refuseTaken({ ports }: RangeKeeper, holder: MemberId, { prefix }: Piece): Result<never> {
  const { replica } = ports.env;
  if (replica.registers.isGone(holder))
    return refuse('taken', describeRemovedHolder(replica, holder, [prefix]));
  const name = replica.members.get(holder)?.name || holder;
  if (announcesRanges(replica, holder))
    return refuse(
      'taken',
      `${prefix} is a range of host ${name} (${holder}), which keeps it until it leaves the cluster. Request another range.`,
    );
  return refuse(
    'taken',
    `${prefix} is a range of peer ${name} (${holder}). Call returnRange() there, or ${freeingCall(holder)} if its host is destroyed. If this host ran that peer, and lost its state, open it with \`replaces: '${holder}'\`.`,
  );
}

/** True if the pool has free blocks, but this peer owns none of them, and its quota allows it no more. */
export function isBarredByQuota(keeper: RangeKeeper, pool: Pool): boolean {
  const { ports } = keeper;
  const { state } = ports;
  if (lengthWithinQuota(ports, state.member, pool, pool.blockLength, true) !== undefined)
    return false;
  const unchoosable = unchoosableBlocks(state, pool).map(prefixOf);
  const hasOwnSpace = estateOf(state).holdings.some(
    (each) => each.pool === pool.name && subtract(prefixOf(each.prefix), unchoosable).length > 0,
  );
  if (hasOwnSpace) return false;
  const ranges = listRanges(keeper).map(({ prefix }) => prefixOf(prefix));
  return subtract(prefixOf(pool.prefix), [...unchoosable, ...ranges]).length > 0;
}

/** The refusal of a peer that owns as much of the pool as it may. */
export function refuseQuota({ name, prefix }: Pool): Result<never> {
  return refuse(
    'limit',
    `This peer has reached its quota of pool ${name}, towards which its spare blocks count too. To lift it, call setPool('${name}=${prefix},quota=100').`,
  );
}
