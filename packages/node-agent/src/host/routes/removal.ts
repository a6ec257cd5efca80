/** Removes what the modes of `routes` wrote for one cluster. Both functions need no agent, can be repeated, and reject if the kernel refuses. */
import { textOrEmpty } from '../../support/files.ts';
import { blackholeTable, syncBlackholes } from './blackholes.ts';
import { removeLeftRoutes } from './kernel.ts';
import { runNft } from './preserveSources.ts';
import { runBatch } from './runIp.ts';
import { tunnelDevice } from './tunnel.ts';

/** Removes the device, and so its routes, and its filter. `network` is the cluster id. */
export async function removeTunnel(network: string): Promise<void> {
  const device = tunnelDevice(network);
  if (!textOrEmpty('/proc/self/net/dev').includes(`${device}:`)) return;
  // The device goes last, so that a repetition finds what an interrupted call left.
  await runBatch([`link set ${device} down`]);
  await runNft(`delete table inet ${device}`);
  await runBatch([`link delete ${device}`]);
}

/** Removes the tunnel, the routes, the blackholes and their rules. Resolves to the number of routes to other nodes. */
export async function removeRouting(
  network: string,
  pools: readonly { readonly prefix: string }[],
): Promise<number> {
  const count = await removeLeftRoutes(pools);
  await removeTunnel(network);
  await syncBlackholes(
    pools.map(({ prefix }) => prefix),
    blackholeTable,
    [],
  );
  return count;
}
