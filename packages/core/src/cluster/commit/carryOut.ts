/** What follows from a write once it is durable. Nothing here happens before. */
import { prefixOf } from '../../address/index.ts';
import { type Change, containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Update } from '../../replica/types.ts';
import { noteReleased, openBlock } from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { acknowledge, roundSucceeded, sendGrant } from '../exchange/index.ts';
import { boot } from '../register/index.ts';
import { type Applied, blockKey, type Durable, estateOf, type Turn } from '../state/index.ts';

/** What follows from one intent, now that it is stored. */
export function carryOut(
  turn: Turn,
  durable: Durable,
  { change }: Applied,
  update: Update | undefined,
): void {
  switch (change?.kind) {
    case 'boot':
      return boot(turn, durable);
    case 'commit':
      return openCommitted(turn, durable, change);
    case 'release':
      return noteReleased(turn, change.pool, change.block);
    case 'grant':
      return sendGrant(turn, durable, change);
    case 'rested':
      return openHandedOver(turn, durable, change);
    case 'accept':
      if (change.promisedTo !== undefined) openHandedOver(turn, durable, change.record.body);
      acknowledge(turn, durable, change, update);
      return roundSucceeded(turn, change.record.body.pool);
  }
}

/** A promised address arrives committed, or is so after its hold-down. A pod here may have it already. */
function openHandedOver(turn: Turn, durable: Durable, { pool: name, prefix }: Piece): void {
  const { state } = turn;
  const pool = state.pools.get(name);
  const holding = containing(estateOf(state).holdings, name, prefixOf(prefix));
  const { phase = 'borrowed' } = state.blocks.get(blockKey(name, prefix)) ?? {};
  if (
    pool !== undefined &&
    holding?.use === 'committed' &&
    (phase === 'borrowed' || phase === 'lost')
  )
    openBlock(turn, durable, pool, prefix, false);
}

/** Where the disk refused the commit for a while, the register may have let go of the block since: a ruling gave it to others. */
function openCommitted(
  turn: Turn,
  durable: Durable,
  { pool, block }: Extract<Change, { kind: 'commit' }>,
): void {
  const { state } = turn;
  if (containing(estateOf(state).holdings, pool, prefixOf(block)) === undefined) return;
  openBlock(turn, durable, state.pools.get(pool) as Pool, block, true);
}
