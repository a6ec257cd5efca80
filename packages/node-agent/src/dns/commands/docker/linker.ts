/**
 * Adds the links of `projectLinks.ts` to containers on the driver's networks. Docker changes links only when it connects
 * a container, so the driver reconnects it with the same settings. A running container gets its addresses back.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { DockerContainer } from '../../../containers/rundir/dockerNames.ts';
import type { Log } from '../../../contract/log.ts';
import {
  callEngine,
  driverSubnets,
  getFromEngine,
  type Network,
} from '../../../runtimes/docker/engine.ts';
import type { UnnamedContainers } from '../../../runtimes/docker/previous.ts';
import { readServedNames } from '../../hostsFiles.ts';
import { addressesOf } from '../../plainNames.ts';
import { finalName, findMissingLinks, type MissingLinks } from './projectLinks.ts';

/** What a `ProjectLinker` needs. */
export interface LinkerOptions {
  readonly runDir: string;
  readonly engine: string;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly unnamedContainers?: Pick<UnnamedContainers, 'whileReconnecting'>;
}

/** The settings of an endpoint that a user can choose. */
interface EndpointSettings {
  readonly IPAMConfig?: object | null;
  readonly Links?: readonly string[] | null;
  readonly Aliases?: readonly string[] | null;
  readonly MacAddress?: string;
  readonly DriverOpts?: object | null;
  readonly GwPriority?: number;
  /** The addresses are empty unless the container runs. */
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
}

interface InspectedContainer {
  readonly Id: string;
  readonly NetworkSettings?: { readonly Networks?: Record<string, EndpointSettings> | null };
}

/** A container that has left a network, with the settings that it must return with. */
interface Detached {
  readonly id: string;
  readonly name: string;
  readonly endpoint: EndpointSettings;
}

/** The pause before a failed attempt is repeated. */
const retryDelayMs = 2000;
/** The driver cannot identify a container's request while others start, so it tries this often to restore its address. */
const maxReconnections = 4;

/** Adds missing links in the background, because Docker does not answer for a container that is starting or stopping. */
export class ProjectLinker {
  readonly #options: LinkerOptions;
  readonly #onDone: (id: string | undefined) => void;
  /** The work in progress, by the container's name. */
  readonly #pending = new Map<string, Promise<void>>();
  /** Resolves when the running containers that lack links have left their network, and so cannot get a wrong answer. */
  detached: Promise<unknown> = Promise.resolve();
  /** The driver reconnects one running container at a time, so that it can tell whose request it gets. */
  #lastReconnection: Promise<unknown> = Promise.resolve();

  /** `onDone` gets the id of a container that has its links now, or undefined after a failure. */
  constructor(options: LinkerOptions, onDone: (id: string | undefined) => void) {
    this.#options = options;
    this.#onDone = onDone;
  }

  /** Starts to add the links that these containers lack. Throws if Docker does not list its networks. */
  async update(containers: readonly DockerContainer[], signal: AbortSignal): Promise<void> {
    const { runDir, engine, log } = this.#options;
    if (new Set(containers.map(({ project }) => project)).size < 2) return;
    const served = readServedNames(runDir);
    const servicesOf = (project: string): readonly string[] =>
      served.flatMap((name) =>
        name.endsWith(`.${project}`) ? name.slice(0, -project.length - 1) : [],
      );
    const missing = findMissingLinks(containers, servicesOf);
    if (missing.length === 0) return;
    const networks = (await getFromEngine(engine, '/networks', signal)) as readonly Network[];
    const ours = networks.filter((each) => driverSubnets(each).length > 0).map(({ Name }) => Name);
    for (const each of missing) {
      const { container, network } = each;
      if (!ours.includes(network) || this.#pending.has(container)) continue;
      const detaching = this.#detach(each);
      // A container that is starting answers only once it has its address, so that request must not wait for it.
      if (containers.some((one) => one.name === container && addressesOf(one).length > 0))
        this.detached = Promise.allSettled([this.detached, detaching]).then(() => undefined);
      const work = detaching
        .then((found) => (typeof found === 'object' ? this.#attach(each, found, signal) : found))
        .catch(({ message }: Error) => {
          log.warn({}, `cannot add links to ${container}: ${message}`);
          return undefined;
        })
        .then((id) => {
          this.#pending.delete(container);
          this.#onDone(id);
        });
      this.#pending.set(container, work);
    }
  }

  /** Resolves when no container is between its disconnection and its reconnection. */
  async settled(): Promise<void> {
    await Promise.all(this.#pending.values());
  }

  /** Disconnects a container. Returns only its id if it has the links already, and undefined if it is gone. */
  async #detach({
    container,
    network,
    links,
  }: MissingLinks): Promise<Detached | string | undefined> {
    const inspected = await this.#inspect(container);
    const endpoint = inspected?.NetworkSettings?.Networks?.[network];
    if (inspected === undefined || endpoint === undefined) return undefined;
    const Links = [...new Set([...(endpoint.Links ?? []), ...links])];
    if (Links.length === endpoint.Links?.length) return inspected.Id;
    const disconnected = await this.#disconnect(inspected.Id, network);
    if (!disconnected.ok) throw new Error(disconnected.error.message);
    return { id: inspected.Id, name: finalName(container), endpoint: { ...endpoint, Links } };
  }

  /** Connects a container again, until it has its former address. Returns its id. */
  async #attach(
    { container, network, links }: MissingLinks,
    detached: Detached,
    signal: AbortSignal,
  ): Promise<string> {
    const { id, endpoint } = detached;
    for (let count = 1; ; count++) {
      await this.#connect(detached, network, signal);
      const address = (await this.#inspect(id))?.NetworkSettings?.Networks?.[network]?.IPAddress;
      if (!address || !endpoint.IPAddress || address === endpoint.IPAddress) break;
      if (count === maxReconnections) break;
      await sleep(count * retryDelayMs, undefined, { signal });
      if (!(await this.#disconnect(id, network)).ok) break;
    }
    this.#options.log.info({ links }, `linked ${container} to its own project on ${network}`);
    return id;
  }

  #disconnect(Container: string, network: string): ReturnType<typeof callEngine> {
    return callEngine(this.#options.engine, `/networks/${network}/disconnect`, { Container });
  }

  /** Tries until the container is connected with these settings, or removed. Throws if the driver stops before that. */
  async #connect(detached: Detached, network: string, signal: AbortSignal): Promise<void> {
    const { id } = detached;
    const connect = () => this.#connectOnce(detached, network);
    for (let attempt = 0; ; attempt++) {
      // A container that does not run must not wait, because it may start at any time, without this network.
      const connected = await (detached.endpoint.IPAddress ? this.#inTurn(connect) : connect());
      if (connected.ok) return;
      const inspected = await this.#inspect(id).catch((): InspectedContainer => ({ Id: id }));
      const endpoint = inspected?.NetworkSettings?.Networks?.[network];
      if (inspected === undefined || endpoint?.Links?.length) return;
      // Docker connects a container that starts without any network to its first one, but without its settings.
      if (endpoint && (await this.#disconnect(id, network)).ok) continue;
      if (attempt === 0)
        this.#options.log.warn(
          {},
          `cannot reconnect ${id} to ${network}, and will retry: ${connected.error.message}`,
        );
      await sleep(retryDelayMs, undefined, { signal });
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastReconnection.then(work, work);
    this.#lastReconnection = result;
    return result;
  }

  #connectOnce({ id, name, endpoint }: Detached, network: string): ReturnType<typeof callEngine> {
    const { engine, unnamedContainers } = this.#options;
    const { IPAMConfig, Aliases, MacAddress, DriverOpts, GwPriority, Links } = endpoint;
    const EndpointConfig = { IPAMConfig, Aliases, MacAddress, DriverOpts, GwPriority, Links };
    const connect = () =>
      callEngine(engine, `/networks/${network}/connect`, { Container: id, EndpointConfig });
    const addresses = [endpoint.IPAddress, endpoint.GlobalIPv6Address].flatMap(
      (each) => each || [],
    );
    return (
      unnamedContainers?.whileReconnecting({ name, mac: MacAddress, addresses }, connect) ??
      connect()
    );
  }

  async #inspect(container: string): Promise<InspectedContainer | undefined> {
    const found = await getFromEngine(this.#options.engine, `/containers/${container}/json`);
    return found as InspectedContainer | undefined;
  }
}
