/** Explains a request for a block that is in hold-down, as after a `forget` without `now`. */
import { prefixOf } from '../address/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { blockKey, estateOf } from '../cluster/state/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import { containing } from '../estate/index.ts';
import { decodeProof } from '../register/index.ts';
import type { Replica } from '../replica/types.ts';
import type { RangeKeeper } from './keeper.ts';
import { describeDoubted, freeingCall } from './removal.ts';

/** Says how to end the hold-down of a block that this peer is requesting. Undefined if it knows of none. */
export function describeHoldDown({ ports }: RangeKeeper, block: Piece): string | undefined {
  const { state, env } = ports;
  const { pool, prefix } = block;
  const isInHoldDown =
    containing(estateOf(state).holdings, pool, prefixOf(prefix))?.use === 'resting' ||
    state.requests.get(blockKey(pool, prefix))?.obstacle?.kind === 'hold-down';
  if (!isInHoldDown) return undefined;
  const owner = formerOwner(env.replica, block);
  const doubted = env.replica.pins.doubted();
  const doubt = doubted.find((each) => each === owner) ?? (owner ? undefined : doubted[0]);
  if (doubt !== undefined)
    return `${prefix} is in hold-down. ${describeDoubted(env.replica, doubt)}`;
  const advice =
    owner === undefined
      ? 'Request another range, or wait until the hold-down ends.'
      : `If nothing uses that peer's ranges any more, call ${freeingCall(owner)} to end the hold-down.`;
  return `${prefix} is in hold-down (24 h by default), because its peer was removed. ${advice}`;
}

/** The member whose removal ends the block's hold-down. Undefined if the replicated set no longer shows one. */
function formerOwner(replica: Replica, { pool, prefix }: Piece): MemberId | undefined {
  const ownership = replica.view.lookup(pool, prefix);
  if (ownership === undefined) return undefined;
  for (const id of replica.recordsBy(ownership.owner)) {
    const entry = replica.get(id);
    if (entry?.type !== 'ownership' || entry.body.kind !== 'reclaim') continue;
    if (recordId(entry.body) !== ownership.record) continue;
    // Space that the member had itself inherited may be in hold-down for another, so its removal does not end that.
    const earlierKind = replica.view.kindOf(entry.body.predecessors[0] ?? '');
    if ([undefined, 'reclaim', 'take-back'].includes(earlierKind)) return undefined;
    const proof = entry.certificate && decodeProof(entry.certificate);
    return proof?.ok ? proof.value.owner : undefined;
  }
  return undefined;
}
