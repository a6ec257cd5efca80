/**
 * This node's part in dispute resolutions, by which an authority decides who keeps addresses that were
 * granted twice.
 *
 * Guarantee: a member that must yield signs the resolution only once none of these addresses is in its register, its
 * run directory or its outbox. Until then the resolution has no effect, and no other member uses them.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import { signRuling } from '../../entries/index.ts';
import type { RulingBody } from '../../entries/types.ts';
import type { Piece } from '../contract/index.ts';
import { blockKey, estateOf, recordedOfflineBlocks, sliceOf, type Turn } from '../state/index.ts';
import { isChangePending, isEntryPending, isYielding, queueIntent } from '../writes/index.ts';
import { closeBlock } from './close.ts';
import { sendBlockEffect } from './requests.ts';
import { updateOrphanAlarm } from './unowned.ts';
import { usableEstate } from './usableEstate.ts';

/**
 * Yields the space that dispute resolutions assign to others, and reopens what this node keeps. Called in every step;
 * returns at once if there is no resolution.
 */
export function applyResolutions(turn: Turn): void {
  const { state, env } = turn;
  const { standing, waiting } = env.replica.rulings;
  if (standing.length + waiting.length === 0 || !state.booted || state.quarantined) return;
  yieldPieces(turn, overruledHoldings(turn));
  for (const { body, missing } of waiting) {
    if (missing.includes(state.member)) yieldAndSignResolution(turn, body);
  }
  if (standing.length > 0 && !state.isLeaving) reopenResolvedBlocks(turn);
}

/** The holdings whose records were overruled by a dispute resolution that did not need this node's signature. */
function overruledHoldings({ state, env }: Turn): readonly Piece[] {
  return estateOf(state).holdings.filter(
    ({ record }) => env.replica.view.status(record) === 'fallen',
  );
}

function yieldAndSignResolution(turn: Turn, body: RulingBody): void {
  const { state, env } = turn;
  const { holdings, outbox } = estateOf(state);
  const { view } = env.replica;
  // Wait until the upheld records, and those of this node's holdings, have arrived. Until then this node cannot tell
  // which addresses to yield.
  const statuses = body.stands.map((id) => view.status(id));
  let hasAllRecords = !statuses.includes(undefined) && !statuses.includes('pending');
  const lostPieces = (pool: string, held: Parameters<typeof view.lostTo>[1]): readonly Piece[] => {
    const prefixes = view.lostTo(body.stands, held);
    hasAllRecords &&= prefixes !== undefined;
    return (prefixes ?? []).map((prefix) => ({ pool, prefix }));
  };
  const lostHeldPieces = holdings.flatMap((holding) => lostPieces(holding.pool, holding));
  const lostGrants = outbox.flatMap(({ record: { body: grant } }) => {
    if (body.stands.includes(recordId(grant))) return [];
    return grant.predecessors.flatMap((record) =>
      lostPieces(grant.pool, { prefix: grant.prefix, record }),
    );
  });
  if (lostHeldPieces.length > 0) return yieldPieces(turn, lostHeldPieces);
  if (!hasAllRecords) return;
  // Wait for the grants that this node is still accepting too, because they may bring space that this node must yield.
  if (lostGrants.length > 0 || isChangePending(state, 'accept')) return;
  const isSigning = isEntryPending(
    state,
    (entry) => entry.type === 'ruling' && entry.body === body,
  );
  if (!isSigning) queueIntent(turn, { kind: 'publish', entries: [signRuling(env.signer, body)] });
}

/**
 * Yields these prefixes. Their blocks close, and are withdrawn once their containers have ended; then the register
 * drops them, without a grant.
 */
function yieldPieces(turn: Turn, pieces: readonly Piece[]): void {
  if (pieces.length === 0) return;
  for (const { pool, prefix } of pieces) {
    const overlappingBlocks = [...turn.state.blocks.values()].filter(
      (block) => block.pool === pool && overlaps(prefixOf(block.prefix), prefixOf(prefix)),
    );
    for (const block of overlappingBlocks) closeBlock(turn, 'foreign', pool, block.prefix);
    if (overlappingBlocks.length > 0 || isYielding(turn.state, pool, prefix)) continue;
    const isOffline = recordedOfflineBlocks(turn.state).some(
      (block) => block.pool === pool && overlaps(prefixOf(block.prefix), prefixOf(prefix)),
    );
    if (isOffline) continue;
    queueIntent(turn, { kind: 'change', change: { kind: 'yield', pool, prefix } });
  }
  updateOrphanAlarm(turn);
}

/** Reopens the blocks that a resolved dispute had closed, including those that stayed closed through a restart. */
function reopenResolvedBlocks(turn: Turn): void {
  const { state, env } = turn;
  const blocks = [...state.blocks.values()];
  if (!blocks.some(({ phase }) => phase === 'closed' || phase === 'late')) return;
  const usable = usableEstate(turn, 'own');
  for (const { pool, prefix, use, promisedTo } of usable.holdings) {
    if (!state.pools.has(pool)) continue;
    const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
    if (use !== 'committed' || (block?.phase !== 'closed' && block?.phase !== 'late')) continue;
    block.phase = promisedTo === undefined ? 'opening' : 'lent';
    if (promisedTo !== undefined) continue;
    block.openedAtMs = env.nowMs;
    sendBlockEffect(turn, { type: 'reopenBlock', pool, prefix });
  }
}
