/**
 * The owner of the keystone adds or widens the pools that authorities request, by a write to its own register.
 *
 * Guarantee: no two pools added this way share an address or a name. The keystone has one owner at a time, and each
 * addition gives it a new record in the same write. A later owner knows that record and all earlier ones, because no
 * member accepts space without its history. So each addition sees all earlier ones, and none are concurrent.
 */
import { prefixOf } from '../../address/index.ts';
import { encodeEntry } from '../../entries/entryCodec.ts';
import { entryId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedAddition, SignedRecord } from '../../entries/types.ts';
import { containing, type Holding } from '../../estate/index.ts';
import { keystoneOf } from '../../membership/genesis.ts';
import { mayAcceptSpace } from '../register/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

/** Adds the next requested pool, if this node owns the keystone. Called in every step. */
export function addRequestedPool(turn: Turn): void {
  const { state, env } = turn;
  const [request] = env.replica.pools.wanted;
  if (request === undefined || !state.booted || state.quarantined || state.isLeaving) return;
  // Wait for guardians, as for a grant: space that only this disk records would be lost with the disk.
  if (!mayAcceptSpace(turn)) return;
  const holding = isChangePending(state, 'addPool') ? undefined : holdingOfKeystone(turn);
  if (holding === undefined) return;
  const record = signPoolRecord(turn, holding, request);
  queueIntent(turn, { kind: 'change', change: { kind: 'addPool', record } });
}

/**
 * Returns this node's holding that contains the keystone. Returns undefined while the keystone is disputed, or the view
 * shows a different record for it. The records differ until the last pool addition, or the grant that brought the
 * keystone here, is in the replicated set.
 */
function holdingOfKeystone({ state, env }: Turn): Holding | undefined {
  const keystone = keystoneOf(state.genesis);
  if (keystone === undefined) return undefined;
  const { pool, prefix } = keystone;
  const holding = containing(estateOf(state).holdings, pool, prefixOf(prefix));
  const viewEntry = env.replica.view.lookup(pool, prefix);
  return viewEntry?.record === holding?.record && viewEntry?.disputed === false
    ? holding
    : undefined;
}

function signPoolRecord(
  { state, env }: Turn,
  holding: Holding,
  request: SignedAddition,
): SignedRecord {
  const { pool, prefix, version, record } = holding;
  const signed = signRecord(env.signer, {
    network: state.network,
    pool,
    prefix,
    version: version + 1,
    owner: state.member,
    predecessors: [record],
    kind: 'pool',
    adds: entryId(request),
  });
  return { ...signed, certificate: encodeEntry(request) };
}
