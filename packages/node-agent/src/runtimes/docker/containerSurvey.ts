/**
 * Reads the names, aliases and links of Docker's containers, also of one that is starting.
 *
 * Docker's list omits aliases and links, and Docker inspects no container while it starts it. So they come from the
 * files in Docker's `data-root`. Without those, a container is assumed to have Compose's defaults until it is inspected.
 */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import { type Labels, linkedName, serviceOf } from '../../containers/composeLabels.ts';
import { textOrEmpty } from '../../support/files.ts';
import { driverSubnets, getFromEngine, type Network } from './engine.ts';
import type { NamedContainer, NamedEndpoint } from './nameClashes.ts';

interface Endpoint {
  readonly Aliases?: readonly string[] | null;
  readonly Links?: readonly string[] | null;
}

/** What an inspection and the file `config.v2.json` have in common. */
interface Settings {
  readonly Config?: { readonly Hostname?: string };
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, Endpoint>> | null };
}

/** A row of Docker's list of containers. */
export interface ListedContainer extends Pick<Settings, 'NetworkSettings'> {
  readonly Id: string;
  /** The container's name after a slash, and `/PARENT/ALIAS` for each legacy link to it. */
  readonly Names?: readonly string[] | null;
  readonly State: string;
  readonly Labels?: Labels | null;
}

/** The label that Compose puts on its containers, and on the images that it builds. */
export const projectLabel = 'com.docker.compose.project';
const oneOffLabel = 'com.docker.compose.oneoff';

/** A container counts as starting if Docker has not inspected it within this time. */
const inspectTimeoutMs = 2000;

/** Lists the running and stopped containers that match these filters of Docker's API. Throws if Docker does not. */
export async function listContainers(
  engine: string,
  filters: Readonly<Record<string, readonly string[]>>,
  signal: AbortSignal,
): Promise<readonly ListedContainer[]> {
  const path = `/containers/json?all=1&filters=${encodeURIComponent(JSON.stringify(filters))}`;
  return ((await getFromEngine(engine, path, signal)) ?? []) as readonly ListedContainer[];
}

/** Returns the name of a listed container. */
export function listedName({ Names }: Pick<ListedContainer, 'Names'>): string {
  return Names?.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? '';
}

/** The containers that may have a clash of names on the driver's networks. */
export class ContainerSurvey {
  readonly #engine: string;
  readonly #signal: AbortSignal;
  readonly #rows = new Map<string, ListedContainer>();
  readonly #containers = new Map<string, NamedContainer>();
  /** Compose before 2.30 names an external network by its id, which Docker replaces only at the container's start. */
  #networkNamesById: ReadonlyMap<string, string> = new Map();
  /** The names of the surveyed networks. */
  networks: readonly string[] = [];
  dataRoot = '';

  constructor(engine: string, signal: AbortSignal) {
    this.#engine = engine;
    this.#signal = signal;
  }

  get containers(): readonly NamedContainer[] {
    return [...this.#containers.values()];
  }

  /**
   * Reads those of the listed containers that matter to the driver's networks, or only to those with `subnet`. Throws
   * if Docker does not answer.
   */
  async read(listed: readonly ListedContainer[], subnet?: string): Promise<void> {
    const rows = listed.filter(mayRun);
    if (!hasProjectAndRival(rows)) return;
    await this.#readNetworks(subnet);
    const connected = rows.filter((row) =>
      this.#endpointsOf(row).some(([network]) => this.networks.includes(network)),
    );
    if (!hasProjectAndRival(connected)) return;
    const info = await getFromEngine(this.#engine, '/info', this.#signal);
    this.dataRoot = (info as { readonly DockerRootDir: string }).DockerRootDir;
    const projects = new Set(connected.map(labelledProject).filter((each) => each !== ''));
    const members = rows.filter((row) => projects.has(labelledProject(row)));
    for (const row of new Set([...connected, ...members])) {
      this.#rows.set(row.Id, row);
      this.#containers.set(row.Id, this.#readFiles(row));
    }
  }

  /** Updates these containers from Docker's API. Returns the ids of those that Docker has locked, as during a start. */
  async inspect(containers: Iterable<NamedContainer>): Promise<ReadonlySet<string>> {
    const locked = new Set<string>();
    const inspections = [...new Set(containers)].map(async (container) => {
      const timeout = AbortSignal.timeout(inspectTimeoutMs);
      const path = `/containers/${container.id}/json`;
      const found = await getFromEngine(this.#engine, path, timeout).catch(() => undefined);
      if (found !== undefined) this.#update(container, found as Inspection);
      else if (timeout.aborted) locked.add(container.id);
      else this.#containers.delete(container.id);
    });
    await Promise.all(inspections);
    return locked;
  }

  #update(container: NamedContainer, inspection: Inspection): void {
    const row = this.#rows.get(container.id);
    const updated = row && container.isAssumed ? this.#describe(row, inspection) : container;
    this.#containers.set(container.id, { ...updated, state: stateOf(inspection.State.Status) });
  }

  async #readNetworks(subnet: string | undefined): Promise<void> {
    const all = (await getFromEngine(this.#engine, '/networks', this.#signal)) as Network[];
    this.#networkNamesById = new Map(all.map(({ Id, Name = Id }) => [Id, Name]));
    this.networks = all
      .filter((each) => driverSubnets(each).some((own) => subnet === undefined || own === subnet))
      .map(({ Id, Name = Id }) => Name);
  }

  #endpointsOf({ NetworkSettings }: Settings): readonly (readonly [string, Endpoint])[] {
    return Object.entries(NetworkSettings?.Networks ?? {}).map(([key, endpoint]) => [
      this.#networkNamesById.get(key) ?? key,
      endpoint,
    ]);
  }

  #readFiles(row: ListedContainer): NamedContainer {
    const folder = `${this.dataRoot}/containers/${row.Id}`;
    const settings = readJson<Settings>(`${folder}/config.v2.json`);
    if (settings === undefined)
      return { ...this.#describe(row, defaultSettings(row)), isAssumed: true };
    const hasLinks = this.#endpointsOf(settings).some(([, { Links }]) => Links?.length);
    const created = hasLinks ? readJson<Endpoint>(`${folder}/hostconfig.json`) : undefined;
    return this.#describe(row, settings, created && (created.Links ?? []));
  }

  /** `createdLinks` are the links with which the container was created, if they are known. */
  #describe(
    row: ListedContainer,
    settings: Settings,
    createdLinks?: readonly string[],
  ): NamedContainer {
    const name = listedName(row);
    const ownNames = [name, settings.Config?.Hostname || name];
    const found = this.#endpointsOf(settings);
    const linksByNetwork = found.map(([, { Links }]) => Links ?? []);
    const endpoints = found.map(([network, { Aliases, Links }]): [string, NamedEndpoint] => {
      const names = [...ownNames, ...(Aliases ?? [])].map((each) => each.toLowerCase());
      const links = Links ?? [];
      const declared = links.filter((link) => isDeclared(link, linksByNetwork, createdLinks));
      return [
        network,
        {
          names: [...new Set(names)],
          links: links.map(linkedName),
          declaredLinks: declared.map(linkedName),
        },
      ];
    });
    const labels = row.Labels ?? {};
    const { service, dependsOn } = serviceOf(labels);
    // A container of `docker run` inherits the project and the service from an image that Compose has built.
    const isOfCompose =
      oneOffLabel in labels || found.some(([, { Aliases }]) => Aliases?.includes(service));
    return {
      id: row.Id,
      name,
      project: isOfCompose ? labelledProject(row) : '',
      service: isOfCompose ? service.toLowerCase() : '',
      dependsOn: dependsOn.map((each) => each.toLowerCase()),
      state: stateOf(row.State),
      endpoints: new Map(endpoints),
      isAssumed: false,
    };
  }
}

interface Inspection extends Settings {
  readonly State: { readonly Status: string };
}

function labelledProject({ Labels }: ListedContainer): string {
  return Labels?.[projectLabel]?.toLowerCase() ?? '';
}

function isOneOff({ Labels }: ListedContainer): boolean {
  return Labels?.[oneOffLabel] === 'True';
}

/** Nothing starts the container of a finished `compose run` again. */
function mayRun(row: ListedContainer): boolean {
  return !['dead', 'removing'].includes(row.State) && !(row.State === 'exited' && isOneOff(row));
}

function hasProjectAndRival(rows: readonly ListedContainer[]): boolean {
  return new Set(rows.map(labelledProject)).size > 1;
}

function stateOf(status: string): NamedContainer['state'] {
  if (status === 'created') return 'new';
  return status === 'exited' ? 'stopped' : 'running';
}

function defaultSettings(row: ListedContainer): Settings {
  const { service } = serviceOf(row.Labels ?? {});
  const endpoint = { Aliases: service === '' || isOneOff(row) ? [] : [service] };
  const networks = Object.keys(row.NetworkSettings?.Networks ?? {});
  return {
    NetworkSettings: { Networks: Object.fromEntries(networks.map((key) => [key, endpoint])) },
  };
}

/**
 * False for a link that was added to an existing container, as the driver of 0.8.0 did. Compose passes its links at the
 * creation, and sets them on every network.
 */
function isDeclared(
  link: string,
  linksByNetwork: readonly (readonly string[])[],
  createdLinks: readonly string[] | undefined,
): boolean {
  if (createdLinks?.includes(link)) return true;
  if (link.includes(`.${dnsDomain}:`)) return false;
  if (linksByNetwork.length === 1) return createdLinks === undefined;
  return linksByNetwork.every((links) => links.includes(link));
}

/** Returns undefined if the file is unreadable or malformed. */
function readJson<Content>(path: string): Content | undefined {
  try {
    return JSON.parse(textOrEmpty(path)) ?? undefined;
  } catch {
    return undefined;
  }
}
