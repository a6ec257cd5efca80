/** Networks and containers in Docker's own API: https://docs.docker.com/engine/api/v1.41/ */
import { request } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, formatPrefix, type Prefix, parseAddress } from '@hedgerow/core/address';
import { engineAgent } from './connection.ts';
import { parseMaskedPrefix } from './requestBody.ts';

/** The addresses in all Docker networks, whatever their IPAM driver, as canonical strings. */
export interface DockerAddresses {
  /** The addresses of endpoints. */
  readonly inUse: ReadonlySet<string>;
  /** Gateways and auxiliary addresses that networks name. */
  readonly reserved: ReadonlySet<string>;
}

/** The result of one poll of Docker's networks. */
interface NetworkPollResult extends DockerAddresses {
  /** The subnets of the networks that use Hedgerow's driver. */
  readonly subnets: readonly string[];
}

/** One network, as an import needs it. */
export interface DockerNetwork {
  /** The name of the network's IPAM driver. */
  readonly driver: string;
  readonly subnets: readonly Prefix[];
  /** The prefixes from which Docker allocates: each subnet's `--ip-range`, or the whole subnet if it has none. */
  readonly space: readonly Prefix[];
  /** The network's gateways and auxiliary addresses. */
  readonly reserved: readonly string[];
  readonly endpoints: readonly {
    readonly address: string;
    /** The endpoint's MAC address, or '' on an ipvlan network. */
    readonly mac: string;
    /** The container's id and name. */
    readonly id: string;
    readonly name: string;
  }[];
}

/** The fields that Hedgerow reads from a network in Docker's API. */
export interface Network {
  readonly Id: string;
  readonly Name?: string;
  readonly Driver?: string;
  readonly Internal?: boolean;
  readonly Options?: Readonly<Record<string, string>> | null;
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
const requestTimeoutMs = 10_000;
/** The timeout for the start of a container, which includes the wait for its addresses. */
const startTimeoutMs = 120_000;

/**
 * Lists the addresses in all Docker networks. It reads each network separately, because Docker's list omits the
 * endpoints. Code: `engine`, if any request fails.
 */
export async function readNetworks(socket: string): Promise<Result<NetworkPollResult>> {
  try {
    const listed = (await getFromEngine(socket, '/networks')) as readonly Network[];
    const [inUse, reserved] = [new Set<string>(), new Set<string>()];
    for (const { Id } of listed) {
      const network = (await getFromEngine(socket, `/networks/${Id}`)) as Network | undefined;
      for (const endpoint of Object.values(network?.Containers ?? {}))
        addAddresses(inUse, [endpoint.IPv4Address, endpoint.IPv6Address]);
      for (const { Gateway, AuxiliaryAddresses } of network?.IPAM?.Config ?? [])
        addAddresses(reserved, [Gateway, ...Object.values(AuxiliaryAddresses ?? {})]);
    }
    return ok({ inUse, reserved, subnets: listed.flatMap(driverSubnets) });
  } catch (error) {
    return noAnswerRefusal(socket, error);
  }
}

/** Returns the subnets of a network, if it uses Hedgerow's driver. */
export function driverSubnets({ IPAM }: Network): readonly string[] {
  return (IPAM?.Driver === 'hedgerow' ? (IPAM.Config ?? []) : [])
    .map(({ Subnet = '' }) => parseMaskedPrefix(Subnet))
    .flatMap((subnet) => (subnet.ok ? formatPrefix(subnet.value) : []));
}

/** Reads one Docker network. Returns undefined if the network does not exist. Code: `engine`. */
export async function readNetwork(
  socket: string,
  name: string,
): Promise<Result<DockerNetwork | undefined>> {
  try {
    const path = `/networks/${encodeURIComponent(name)}`;
    const found = (await getFromEngine(socket, path)) as Network | undefined;
    return ok(found && networkOf(found));
  } catch (error) {
    const why = (error as Error).message;
    return refuse('engine', `Cannot read network ${name} from Docker at ${socket}: ${why}`);
  }
}

/** Every network that `accepts` selects, with its endpoints, by name. Code: `engine`. */
export async function readAllNetworks(
  socket: string,
  accepts: (listed: Network) => boolean = () => true,
): Promise<Result<ReadonlyMap<string, DockerNetwork>>> {
  try {
    const all = new Map<string, DockerNetwork>();
    const listed = ((await getFromEngine(socket, '/networks')) ?? []) as readonly Network[];
    for (const { Id } of listed.filter(accepts)) {
      const found = (await getFromEngine(socket, `/networks/${Id}`)) as Network | undefined;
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
  const subnetConfigs = (IPAM?.Config ?? [])
    .filter(({ Subnet }) => Subnet)
    .map(({ Subnet = '', IPRange, Gateway, AuxiliaryAddresses }) => {
      const subnet = maskedPrefix(Subnet);
      const allocationRange = IPRange ? maskedPrefix(IPRange) : subnet;
      // Docker may omit a gateway that the user did not name. Assume the first usable address, which Docker takes then.
      const firstUsable =
        allocationRange.value === subnet.value ? allocationRange.value + 1n : allocationRange.value;
      const impliedGateway = formatAddress({ family: allocationRange.family, value: firstUsable });
      addAddresses(reserved, [
        Gateway || impliedGateway,
        ...Object.values(AuxiliaryAddresses ?? {}),
      ]);
      return { subnet, space: allocationRange };
    });
  const endpoints = Object.entries(Containers ?? {}).flatMap(([id, endpoint]) => {
    const addresses = new Set<string>();
    addAddresses(addresses, [endpoint.IPv4Address, endpoint.IPv6Address]);
    const { MacAddress: mac = '', Name: name = '' } = endpoint;
    return [...addresses].map((address) => ({ address, mac, id, name }));
  });
  // An endpoint's address is not reserved: a network without a gateway allocates its first address to a container.
  for (const { address } of endpoints) reserved.delete(address);
  return {
    driver: IPAM?.Driver || 'default',
    subnets: subnetConfigs.map(({ subnet }) => subnet),
    space: subnetConfigs.map(({ space }) => space),
    reserved: [...reserved],
    endpoints,
  };
}

/**
 * Parses a prefix and clears its host bits, which Docker reports as the user typed them. Throws if the text is no
 * prefix.
 */
function maskedPrefix(text: string): Prefix {
  const prefix = parseMaskedPrefix(text);
  if (!prefix.ok) throw new Error(`"${text}" is not a subnet`);
  return prefix.value;
}

/** Adds the valid addresses among `texts`, without their prefix lengths. */
function addAddresses(addresses: Set<string>, texts: readonly (string | undefined)[]): void {
  for (const text of texts) {
    const parsed = parseAddress(text?.split('/')[0] ?? '');
    if (parsed.ok) addresses.add(formatAddress(parsed.value));
  }
}

/** The properties of a Docker container by which the driver decides whether to start it. */
export interface Container {
  readonly id: string;
  readonly name: string;
  /** True if the container does not run, and Docker is neither restarting nor removing it. */
  readonly isIdle: boolean;
  /** Why the container's last start failed, or '' if that succeeded. */
  readonly error: string;
  readonly restartPolicy: string;
  readonly networkMode: string;
  /** The names of the container's networks. */
  readonly networks: readonly string[];
}

interface InspectedContainer {
  readonly NetworkSettings?: { readonly Networks?: object | null };
  readonly Name: string;
  readonly State: { readonly Status: string; readonly Error: string };
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly RestartPolicy?: { readonly Name: string };
  };
}

/** The containers that did not run when Docker listed them. */
interface IdleContainers {
  /** The oldest comes first. */
  readonly containers: readonly Container[];
  /** False if Docker did not answer for some container, which is then omitted. */
  readonly isComplete: boolean;
}

/** A listing waits this long for one container. Docker does not answer while it starts or stops that container. */
const inspectTimeoutMs = 2000;

/** Lists the containers that do not run. Code: `engine`, if Docker gives no list. */
export async function readIdleContainers(
  socket: string,
  signal: AbortSignal,
): Promise<Result<IdleContainers>> {
  try {
    const listed = (await getFromEngine(socket, '/containers/json?all=1', signal)) ?? [];
    const containers: Container[] = [];
    let isComplete = true;
    for (const { Id, State } of listed as readonly { Id: string; State: string }[]) {
      if (State === 'running') continue;
      const timeout = AbortSignal.timeout(inspectTimeoutMs);
      const container = await readContainer(socket, Id, AbortSignal.any([signal, timeout]));
      if (!container.ok) isComplete = false;
      else if (container.value) containers.unshift(container.value);
    }
    return ok({ containers, isComplete });
  } catch (error) {
    return noAnswerRefusal(socket, error);
  }
}

/** Inspects one Docker container. Returns undefined if the container does not exist. Code: `engine`. */
export async function readContainer(
  socket: string,
  id: string,
  signal: AbortSignal,
): Promise<Result<Container | undefined>> {
  try {
    const { status, text } = await sendEngineRequest(
      socket,
      'GET',
      `/containers/${id}/json`,
      signal,
    );
    // Treat a container that Docker cannot inspect as missing, so that a damaged one does not hold up the others.
    if (status !== 200) return ok(undefined);
    const { Name, State, HostConfig, NetworkSettings } = JSON.parse(text) as InspectedContainer;
    return ok({
      id,
      name: Name.slice(1),
      isIdle: State.Status === 'exited' || State.Status === 'created',
      error: State.Error,
      restartPolicy: HostConfig.RestartPolicy?.Name || 'no',
      networkMode: HostConfig.NetworkMode,
      networks: Object.keys(NetworkSettings?.Networks ?? {}),
    });
  } catch (error) {
    return noAnswerRefusal(socket, error);
  }
}

/** Starts a container, and succeeds if it already runs. Codes: `engine`, and `start` with Docker's own error. */
export async function startContainer(
  socket: string,
  id: string,
  signal: AbortSignal,
): Promise<Result<void>> {
  try {
    const { status, text } = await sendEngineRequest(
      socket,
      'POST',
      `/containers/${id}/start`,
      signal,
    );
    if (status === 204 || status === 304) return ok(undefined);
    return refuse('start', String(JSON.parse(text).message));
  } catch (error) {
    return noAnswerRefusal(socket, error);
  }
}

function noAnswerRefusal(socket: string, error: unknown): Result<never> {
  return refuse('engine', `Docker does not answer on ${socket}: ${(error as Error).message}`);
}

/** A GET request to Docker's API. Returns undefined for 404, and throws on other failures. */
export async function getFromEngine(
  socket: string,
  path: string,
  signal?: AbortSignal,
): Promise<unknown> {
  const { status, text } = await sendEngineRequest(socket, 'GET', path, signal);
  if (status === 404) return undefined;
  if (status !== 200) throw new Error(text.trim());
  return JSON.parse(text);
}

/** Sends a GET request to Docker's API, or a POST request with `body`, and returns the parsed reply. Code: `engine`. */
export async function callEngine<Reply>(
  socket: string,
  path: string,
  body?: object,
): Promise<Result<Reply>> {
  try {
    const { status = 0, text } = await sendEngineRequest(
      socket,
      body ? 'POST' : 'GET',
      path,
      undefined,
      body,
    );
    const reply = JSON.parse(text || '{}');
    return status < 300 ? ok(reply) : refuse('engine', String(reply.message));
  } catch (error) {
    return noAnswerRefusal(socket, error);
  }
}

function sendEngineRequest(
  socketPath: string,
  method: 'GET' | 'POST',
  path: string,
  signal?: AbortSignal,
  body?: object,
): Promise<{ readonly status: number | undefined; readonly text: string }> {
  const timeout = method === 'GET' ? requestTimeoutMs : startTimeoutMs;
  const headers = body ? { 'content-type': 'application/json' } : {};
  const options = { socketPath, method, path, headers, timeout, signal, agent: engineAgent };
  return new Promise((resolve, reject) => {
    const call = request(options, (response) => {
      readText(response).then((text) => resolve({ status: response.statusCode, text }), reject);
    });
    call.on('timeout', () => call.destroy(new Error(`timeout after ${timeout / 1000} s`)));
    call.on('error', reject).end(body && JSON.stringify(body));
  });
}
