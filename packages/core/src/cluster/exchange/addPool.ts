/**
 * Pools that authorities want are added or widened by the node that owns the keystone, in its own register.
 *
 * Guarantee: no two pools that come about this way share an address or a name. The keystone has one owner at any time. Each addition
 * gives it a new record, in the same write; who has the keystone later knows that record, and all before it, since nobody takes
 * space whose history it does not have. So each addition knows all that were before it, and none is made beside another.
 */
import { prefixOf } from '../../address/index.ts';
import { encodeEntry } from '../../entries/entryCodec.ts';
import { entryId, signRecord } from '../../entries/names.ts';
import type { SignedAddition, SignedRecord } from '../../entries/types.ts';
import { containing, type Holding } from '../../estate/index.ts';
import { keystoneOf } from '../../membership/genesis.ts';
import { mayAccept } from '../register/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { intend, isChangeOnItsWay } from '../writes/index.ts';

/** Adds the next pool that is wanted, if that is for this node to do. Called in every step. */
export function addWanted(turn: Turn): void {
  const { state, env } = turn;
  const [wish] = env.replica.pools.wanted;
  if (wish === undefined || !state.booted || state.quarantined || state.isLeaving) return;
  // As for all space: what only this disk knew of would be lost with it.
  if (!mayAccept(turn)) return;
  const kept = isChangeOnItsWay(state, 'addPool') ? undefined : holdingOfKeystone(turn);
  if (kept === undefined) return;
  const record = adding(turn, kept, wish);
  intend(turn, { kind: 'change', change: { kind: 'addPool', record } });
}

/**
 * What this node has the keystone in. Not while the set shows another record there: an addition before this one, or the grant that
 * brought the keystone here, has not arrived, or others dispute it.
 */
function holdingOfKeystone({ state, env }: Turn): Holding | undefined {
  const keystone = keystoneOf(state.genesis);
  if (keystone === undefined) return undefined;
  const { pool, prefix } = keystone;
  const holding = containing(estateOf(state).holdings, pool, prefixOf(prefix));
  const shown = env.replica.view.lookup(pool, prefix);
  return shown?.record === holding?.record && shown?.disputed === false ? holding : undefined;
}

function adding({ state, env }: Turn, kept: Holding, wish: SignedAddition): SignedRecord {
  const { pool, prefix, version, record } = kept;
  const signed = signRecord(env.signer, {
    network: state.network,
    pool,
    prefix,
    version: version + 1,
    owner: state.member,
    predecessors: [record],
    kind: 'pool',
    adds: entryId(wish),
  });
  return { ...signed, certificate: encodeEntry(wish) };
}
