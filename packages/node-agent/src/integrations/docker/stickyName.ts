/** The name under which a sticky pool keeps a container's address. It survives the removal of the container and of its network. */
import { withoutTaskId } from '@hedgerow/core/internal/podNames';
import { isOfRelease, type PoolId } from './poolId.ts';

/** Docker 27 and older generate MAC addresses with this prefix at each start. Later ones generate all six bytes. */
const generatedMac = '02:42:';

/**
 * `name` is the container's, which Docker 29 and later send; otherwise '', and only a MAC address that the user chose identifies the
 * container. Undefined where nothing does.
 */
export function stickyNameOf(id: PoolId, name: string, mac: string): string | undefined {
  if (name !== '') return withoutTaskId(name);
  if (mac.startsWith(generatedMac)) return undefined;
  // That release kept addresses per network, and its containers must find theirs after an upgrade.
  return isOfRelease(id) ? `${id.network}/${mac}` : mac;
}
