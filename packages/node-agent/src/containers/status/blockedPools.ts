/** Finds the pools in which no container can start while this node is cut off. Other pools may still have addresses. */
import {
  blocksWithRoom,
  isServingOffline,
  lacksPeersToConfirm,
} from '@hedgerow/core/internal/cluster';
import type { Status } from '../../contract/status.ts';
import type { Host } from '../host.ts';

/** Lists the pools that serve this host, and in which it has no usable address and cannot open a block. */
export function blockedPoolsField(
  { shell: { state }, runDirectory }: Pick<Host, 'shell' | 'runDirectory'>,
  { state: phase, pools }: Pick<Status, 'state' | 'pools'>,
): Pick<Status, 'blockedPools'> {
  if (phase === 'quarantined' || phase === 'leaving') return {};
  const opensNoBlock = lacksPeersToConfirm(state) || isServingOffline(state);
  const blockedPools = pools
    .filter(({ disabled, outsideZone }) => !disabled && !outsideZone)
    .filter(({ free }) => opensNoBlock || (phase === 'isolated' && free.reserve === 0))
    .map(({ name }) => name)
    .filter((name) => blocksWithRoom(state, name).every((block) => runDirectory.hasExpired(block)));
  return blockedPools.length === 0 ? {} : { blockedPools };
}
