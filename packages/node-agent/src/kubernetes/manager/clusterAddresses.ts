/** Keeps routed pools off the addresses that Kubernetes itself needs. A pool's routes would hide them. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  contains,
  enclosingPrefix,
  formatAddress,
  overlaps,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { CommandContext } from '../../cli/commands/types.ts';
import { validAddresses } from '../../support/addresses.ts';
import { type KubernetesClient, readNodes } from '../client/index.ts';

/** An address of a Node or of the API's Service. */
interface ClusterAddress {
  readonly address: Address;
  readonly holder: string;
}

/** A pool that could allocate such an address. */
interface Clash extends ClusterAddress {
  readonly pool: Pool;
}

/** The API does not show the networks around these addresses. Advice avoids this much, which covers kubeadm's Service CIDR. */
const assumedNetworkLengths = { 4: 12, 6: 48 } as const;

/**
 * Refuses routed pools that could allocate the address of a Node or of the API's Service. `declared` are all pools of the
 * configuration. Codes: `live-addresses`, and those of the client.
 */
export async function checkClusterAddresses(
  { io }: Pick<CommandContext, 'io'>,
  client: KubernetesClient,
  pools: readonly Pool[],
  declared: readonly Pick<Pool, 'prefix'>[] = pools,
): Promise<Result<void>> {
  const addresses = await readClusterAddresses(client, io.env);
  if (!addresses.ok) return addresses;
  const clash = await findClash(pools, addresses.value);
  if (clash === undefined) return ok(undefined);
  const avoided = [
    ...declared.map(({ prefix }) => prefixOf(prefix)),
    ...addresses.value.map(({ address }) =>
      enclosingPrefix(address, assumedNetworkLengths[address.family]),
    ),
  ];
  const example = await freePrefix(clash.address.family, avoided);
  return refuse(
    'live-addresses',
    `${clashText(clash)}, and would take over the routes to that network. Give the pods a range that none of your networks uses${example ? `, such as ${example}` : ''}. Nothing was changed.`,
  );
}

/** Returns a warning if one of these pools, which exist already, could allocate such an address. */
export async function clusterAddressWarning(
  { io }: Pick<CommandContext, 'io'>,
  client: KubernetesClient,
  pools: readonly Pool[],
): Promise<string | undefined> {
  const addresses = await readClusterAddresses(client, io.env);
  const clash = addresses.ok ? await findClash(pools, addresses.value) : undefined;
  return (
    clash && `${clashText(clash)}. Add exclude=CIDR to the pool, with the CIDR of that network.`
  );
}

function clashText({ pool, address, holder }: Clash): string {
  return `Pool ${pool.name} contains ${formatAddress(address)}, the address of ${holder}`;
}

/** Omits the Nodes if the pod may not list them. */
async function readClusterAddresses(
  client: KubernetesClient,
  env: CommandContext['io']['env'],
): Promise<Result<readonly ClusterAddress[]>> {
  const nodes = await readNodes(client);
  if (!nodes.ok && nodes.error.code !== 'forbidden') return nodes;
  const heldBy = (holder: string, texts: readonly string[]): readonly ClusterAddress[] =>
    validAddresses(texts).map((address) => ({ address, holder }));
  return ok([
    ...[...(nodes.ok ? nodes.value : [])].flatMap(([name, { addresses = [] }]) =>
      heldBy(`the Node ${name}`, addresses),
    ),
    ...heldBy('the Kubernetes API', [env['KUBERNETES_SERVICE_HOST'] ?? '']),
  ]);
}

async function findClash(
  pools: readonly Pool[],
  addresses: readonly ClusterAddress[],
): Promise<Clash | undefined> {
  const { whyNotAllocatable } = await import('../../member/machine/poolAddresses.ts');
  // Only the user's settings spare an address: a pool's gateway or first address is no safer than any other.
  const takes = (pool: Pool, address: Address): boolean =>
    !pool.exclude?.some((each) => contains(prefixOf(each), address)) &&
    !['outside', 'outside-range'].includes(whyNotAllocatable(pool, address) ?? '');
  const [clash] = pools
    .filter(({ routes }) => routes !== 'none')
    .flatMap((pool) =>
      addresses.filter(({ address }) => takes(pool, address)).map((each) => ({ ...each, pool })),
    );
  return clash;
}

async function freePrefix(family: 4 | 6, avoided: readonly Prefix[]): Promise<string | undefined> {
  const { defaultPoolCandidates } = await import('../../cli/system/ranges.ts');
  const candidates = family === 4 ? defaultPoolCandidates : ['fd00:244::/64', 'fd00:245::/64'];
  return candidates.find((cidr) => !avoided.some((prefix) => overlaps(prefix, prefixOf(cidr))));
}
