/** What Docker's own API says of networks: https://docs.docker.com/engine/api/v1.41/ */
import { request } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, type Prefix, parseAddress } from '@hedgerow/core/address';
import { parseMasked } from './said.ts';

/** The addresses in all Docker networks, whatever their IPAM driver, as canonical strings. */
export interface Seen {
  /** The addresses of endpoints. */
  readonly inUse: ReadonlySet<string>;
  /** Gateways and auxiliary addresses that networks name. */
  readonly named: ReadonlySet<string>;
}

/** One network, as an import needs it. */
export interface DockerNetwork {
  /** The name of its IPAM driver. */
  readonly driver: string;
  readonly subnets: readonly Prefix[];
  /** Where Docker picks addresses: each subnet's `--ip-range`, or all of it. */
  readonly space: readonly Prefix[];
  /** Its gateways and auxiliary addresses. */
  readonly reserved: readonly string[];
  readonly endpoints: readonly {
    readonly address: string;
    /** '' on an ipvlan network. */
    readonly mac: string;
    /** The container's id and name. */
    readonly id: string;
    readonly name: string;
  }[];
}

/** The parts of a network that matter here. */
interface Network {
  readonly Id: string;
  readonly Name?: string;
  readonly IPAM?: { readonly Driver?: string; readonly Config?: readonly Subnet[] | null };
  readonly Containers?: Readonly<Record<string, Endpoint>> | null;
}

interface Subnet {
  readonly Subnet?: string;
  readonly IPRange?: string;
  readonly Gateway?: string;
  readonly AuxiliaryAddresses?: Readonly<Record<string, string>> | null;
}

interface Endpoint {
  readonly Name?: string;
  readonly MacAddress?: string;
  readonly IPv4Address?: string;
  readonly IPv6Address?: string;
}

/** The request timeout. A starting Docker accepts connections but does not answer. */
const patienceMs = 10_000;

/** Reads each network separately, because Docker's list omits the endpoints. Code: `engine`, if any request fails. */
export async function readNetworks(socket: string): Promise<Result<Seen>> {
  try {
    const listed = (await get(socket, '/networks')) as readonly Network[];
    const [inUse, named] = [new Set<string>(), new Set<string>()];
    for (const { Id } of listed) {
      const network = (await get(socket, `/networks/${Id}`)) as Network | undefined;
      for (const endpoint of Object.values(network?.Containers ?? {}))
        addTo(inUse, [endpoint.IPv4Address, endpoint.IPv6Address]);
      for (const { Gateway, AuxiliaryAddresses } of network?.IPAM?.Config ?? [])
        addTo(named, [Gateway, ...Object.values(AuxiliaryAddresses ?? {})]);
    }
    return ok({ inUse, named });
  } catch (error) {
    return refuse('engine', `Docker does not answer on ${socket}: ${(error as Error).message}`);
  }
}

/** Undefined for a network that does not exist. Code: `engine`. */
export async function readNetwork(
  socket: string,
  name: string,
): Promise<Result<DockerNetwork | undefined>> {
  try {
    const path = `/networks/${encodeURIComponent(name)}`;
    const found = (await get(socket, path)) as Network | undefined;
    return ok(found && networkOf(found));
  } catch (error) {
    const why = (error as Error).message;
    return refuse('engine', `Cannot read network ${name} from Docker at ${socket}: ${why}`);
  }
}

/** Every network with its endpoints, by name. Code: `engine`. */
export async function readAllNetworks(
  socket: string,
): Promise<Result<ReadonlyMap<string, DockerNetwork>>> {
  try {
    const all = new Map<string, DockerNetwork>();
    for (const { Id } of ((await get(socket, '/networks')) ?? []) as readonly Network[]) {
      const found = (await get(socket, `/networks/${Id}`)) as Network | undefined;
      if (found !== undefined) all.set(found.Name ?? Id, networkOf(found));
    }
    return ok(all);
  } catch (error) {
    return refuse(
      'engine',
      `Cannot list Docker's networks at ${socket}: ${(error as Error).message}`,
    );
  }
}

function networkOf({ IPAM, Containers }: Network): DockerNetwork {
  const reserved = new Set<string>();
  const parts = (IPAM?.Config ?? [])
    .filter(({ Subnet }) => Subnet)
    .map(({ Subnet = '', IPRange, Gateway, AuxiliaryAddresses }) => {
      const subnet = maskedPrefix(Subnet);
      const space = IPRange ? maskedPrefix(IPRange) : subnet;
      // A gateway that the user did not name may be missing here. Docker then took the first usable address.
      const first = space.value === subnet.value ? space.value + 1n : space.value;
      const implied = formatAddress({ family: space.family, value: first });
      addTo(reserved, [Gateway || implied, ...Object.values(AuxiliaryAddresses ?? {})]);
      return { subnet, space };
    });
  const endpoints = Object.entries(Containers ?? {}).flatMap(([id, endpoint]) => {
    const addresses = new Set<string>();
    addTo(addresses, [endpoint.IPv4Address, endpoint.IPv6Address]);
    const { MacAddress: mac = '', Name: name = '' } = endpoint;
    return [...addresses].map((address) => ({ address, mac, id, name }));
  });
  // A network without a gateway allocates that first address to a container.
  for (const { address } of endpoints) reserved.delete(address);
  return {
    driver: IPAM?.Driver || 'default',
    subnets: parts.map(({ subnet }) => subnet),
    space: parts.map(({ space }) => space),
    reserved: [...reserved],
    endpoints,
  };
}

/** Docker accepts a prefix with host bits, and reports it as it was typed. Throws for any other text. */
function maskedPrefix(text: string): Prefix {
  const prefix = parseMasked(text);
  if (!prefix.ok) throw new Error(`"${text}" is not a subnet`);
  return prefix.value;
}

/** Adds the valid addresses among `texts`, without their prefix lengths. */
function addTo(addresses: Set<string>, texts: readonly (string | undefined)[]): void {
  for (const text of texts) {
    const parsed = parseAddress(text?.split('/')[0] ?? '');
    if (parsed.ok) addresses.add(formatAddress(parsed.value));
  }
}

/** A GET request to Docker's API. Returns undefined for 404, and throws on other failures. */
async function get(socketPath: string, path: string): Promise<unknown> {
  const signal = AbortSignal.timeout(patienceMs);
  const [status, text] = await new Promise<[number | undefined, string]>((resolve, reject) => {
    const call = request({ socketPath, path, signal, agent: false }, (response) => {
      readText(response).then((body) => resolve([response.statusCode, body]), reject);
    });
    call.on('error', reject).end();
  });
  if (status === 404) return undefined;
  if (status !== 200) throw new Error(text.trim());
  return JSON.parse(text);
}
