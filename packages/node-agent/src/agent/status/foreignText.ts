/** What `status` and `doctor` say about foreign machines. */
import type { ForeignStatus } from '../../contract/status.ts';

type ArpProxy = Pick<ForeignStatus, 'pool' | 'device' | 'mac'>;

/** A warning names at most this many machines. */
const maxNamed = 8;

/** One warning for each conflict, pool and proxy. */
export function foreignWarnings(
  all: readonly ForeignStatus[],
  proxies: readonly ArpProxy[],
): readonly string[] {
  const withheld = all.filter(({ container }) => container === undefined);
  return [
    ...all.filter(({ container }) => container !== undefined).map(conflictText),
    ...[...new Set(withheld.map(({ pool }) => pool))].map((name) =>
      withheldText(
        name,
        withheld.filter(({ pool }) => pool === name),
      ),
    ),
    ...proxies.map(proxyText),
  ];
}

function conflictText({ address, mac, device, container }: ForeignStatus): string {
  return (
    `${address} is in use twice: by the container ${container} of this node, and by another machine (${mac} on ${device}). ` +
    'Packets may reach either. Give that machine another address, or remove and recreate the container'
  );
}

function withheldText(pool: string, machines: readonly ForeignStatus[]): string {
  const named = machines.slice(0, maxNamed);
  const list = named.map(({ address, mac, device }) => `${address} (${mac} on ${device})`);
  const more = machines.length > maxNamed ? ` and ${machines.length - maxNamed} more` : '';
  return (
    `pool ${pool} has addresses that other machines use: ${list.join(', ')}${more}. This node does not allocate them. ` +
    'An address is usable 24 h after its last answer or, if its machine is gone, after `hedgerow addr release ADDRESS --force`. ' +
    `To exclude them on all nodes, run: hedgerow pool set ${pool} ${named.map(({ address }) => `exclude+=${address}`).join(' ')}`
  );
}

function proxyText({ pool, device, mac }: ArpProxy): string {
  return (
    `${mac} answers for all addresses of pool ${pool} on ${device} (proxy ARP or NDP), so its answers are ignored and machines ` +
    `behind it are not detected. For each of them run: hedgerow pool set ${pool} exclude+=ADDRESS`
  );
}
