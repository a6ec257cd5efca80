/** Reads the names of this node's containers from the run directory, and applies the limits on names and members. */
import type { RunPlace } from '@hedgerow/core/internal/claims';
import { aliasesOf } from '@hedgerow/core/internal/claims';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { serviceOf } from '../containers/composeLabels.ts';
import {
  type DockerContainer,
  type DockerNamesFile,
  endpointAddress,
  endpointKey,
  isDockerEndpoint,
  readDockerNamesFile,
} from '../containers/rundir/dockerNames.ts';
import { nodeFiles } from '../containers/rundir/index.ts';
import type { AddressReport } from '../contract/addresses.ts';
import { type ContainerTraits, projectAndNamesOf } from './compose.ts';
import {
  type AddressesByName,
  displayNameToDnsName,
  dnsLimits,
  groupByName,
  isDnsName,
  type NameRecord,
  noProject,
  type Project,
  truncateToLimits,
} from './names.ts';
import { addressesOf } from './plainNames.ts';
import type { AttachedContainer } from './podmanClients.ts';
import { readPodmanLabels, readPodmanTraits } from './podmanLabels.ts';
import { usesPrivateState } from './stateful.ts';

/** Returns the members whose containers this node serves in DNS, and a warning if the limit on members omits some. */
export function servedMembers(all: readonly MemberId[]): {
  readonly members: readonly MemberId[];
  readonly warnings: readonly Condition[];
} {
  const [count, limit] = [all.length, dnsLimits.members];
  const warnings = count > limit ? [warning('dns-incomplete', 'members', { count, limit })] : [];
  return { members: all.slice(0, limit), warnings };
}

/** The DNS names of this node's containers. */
export interface LocalNames {
  readonly list: AddressesByName;
  readonly projects: readonly Project[];
  /** Undefined until Docker has listed its containers since the boot. */
  readonly containers: readonly DockerContainer[] | undefined;
  /** The named containers of other runtimes than Docker. */
  readonly attached: readonly AttachedContainer[];
  /** True while the labels of a Podman container are awaited. */
  readonly isPending: boolean;
  /** Warnings about the omitted names. */
  readonly warnings: readonly Condition[];
}

interface NamedAddress extends Partial<ContainerTraits> {
  readonly address: string;
  readonly project: string;
  readonly names: readonly string[];
  readonly isPending?: true;
  readonly identity?: Pick<AttachedContainer, 'id' | 'name' | 'compose'> | undefined;
}

/** The most projects, and the most names of stopped containers, that a list has beyond those of running containers. */
const maxStoppedNames = 300;

/** Returns the DNS names of these allocations for other members. */
export function localNames(
  place: RunPlace,
  rows: readonly AddressReport[],
  isInPool: (address: string) => boolean,
): LocalNames {
  const docker = readDockerNamesFile(place.root);
  const named = namedAddresses(place, docker, rows);
  const records = named.flatMap(({ address, names }) =>
    names.map((name): NameRecord => [name.toLowerCase(), address]),
  );
  const all = groupByName(records);
  const listedAddresses = new Set([...truncateToLimits(all).values()].flat());
  const containers = docker.details.containers;
  const traits = containerTraits(containers ?? [], isInPool);
  const runningAddresses = named
    .filter(({ address }) => listedAddresses.has(address))
    .map((each) => ({ ...each, ...traits.get(each.address) }));
  const projects = projectsOf(runningAddresses, stoppedNames(docker, rows, isInPool));
  const truncatedNames = truncateToLimits(all, Buffer.byteLength(JSON.stringify(projects)));
  const warnings: Condition[] = [];
  const invalid = records.find(([name]) => !isDnsName(name));
  if (invalid) warnings.push(warning('dns-incomplete', 'invalid', { name: invalid[0] }));
  if (truncatedNames.size < all.size)
    warnings.push(
      warning('dns-incomplete', 'names', { count: all.size, limit: truncatedNames.size }),
    );
  const attachedContainers = named.flatMap(({ identity, project, address }) =>
    identity ? { ...identity, project, address } : [],
  );
  const isPending = named.some((each) => each.isPending);
  return {
    list: truncatedNames,
    projects,
    containers,
    attached: attachedContainers,
    isPending,
    warnings,
  };
}

function namedAddresses(
  place: RunPlace,
  docker: DockerNamesFile,
  rows: readonly AddressReport[],
): readonly NamedAddress[] {
  const projectOf = new Map(
    docker.details.projects.flatMap(({ name, endpoints }) => endpoints.map((key) => [key, name])),
  );
  return rows.flatMap(
    ({ address, network, container, interface: ifname, pod, durable }): NamedAddress[] => {
      if (durable) return [];
      const key = endpointKey(container, address);
      const names = docker.names[key];
      if (names !== undefined)
        return [{ address, names, project: projectOf.get(key) ?? noProject }];
      // Publish no name before its project is known, or it would seem to collide with that project's other containers.
      // Docker 29 sends the name with its request, but only the driver's file has the project.
      if (isDockerEndpoint(network, container)) return [];
      const labels = readPodmanLabels(place.root, container);
      if (labels === 'pending')
        return [{ address, names: [], project: noProject, isPending: true }];
      const podDnsNames = pod === undefined ? [] : [displayNameToDnsName(pod)];
      const aliases = aliasesOf(nodeFiles, place, { network, containerId: container, ifname });
      const traits = aliases.length > 0 ? readPodmanTraits(place.root, container) : undefined;
      const compose = serviceOf(labels);
      const composeField = compose.dependsOn.length > 0 && { compose };
      const identity =
        pod === undefined ? undefined : { id: container, name: pod, ...composeField };
      return [
        {
          address,
          identity,
          ...traits,
          ...projectAndNamesOf(labels, [...podDnsNames, ...aliases], aliases),
        },
      ];
    },
  );
}

/**
 * Lists the names of each project's stopped Docker containers. A container whose address was released counts as stopped,
 * because a Docker daemon that is shutting down releases addresses but no longer lists containers.
 */
function stoppedNames(
  { names, details }: DockerNamesFile,
  rows: readonly AddressReport[],
  isInPool: (address: string) => boolean,
): readonly Pick<Project, 'name' | 'stopped'>[] {
  const allocated = new Set(rows.map(({ container, address }) => endpointKey(container, address)));
  return details.projects.map(({ name, endpoints, stopped }) => {
    const released = endpoints
      .filter((key) => !allocated.has(key) && isInPool(endpointAddress(key)))
      .flatMap((key) => names[key] ?? []);
    return { name, stopped: [...new Set([...stopped, ...released])] };
  });
}

/** Returns the traits of Docker's containers by address. */
function containerTraits(
  containers: readonly DockerContainer[],
  isInPool: (address: string) => boolean,
): ReadonlyMap<string, ContainerTraits> {
  const ourNetworks = new Set(
    containers
      .flatMap(({ networks }) => networks)
      .filter(({ addresses }) => addresses.some(isInPool))
      .map(({ name }) => name),
  );
  return new Map(
    containers.flatMap((container) => {
      const addresses = addressesOf(container);
      const hasOwnNetwork = container.networks.length > 1 && !addresses.every(isInPool);
      const isStateful =
        container.isStateful || usesPrivateState(container, containers, ourNetworks);
      return addresses.map((each) => [each, { isStateful, hasOwnNetwork }]);
    }),
  );
}

function projectsOf(
  running: readonly NamedAddress[],
  dockerProjects: readonly Pick<Project, 'name' | 'stopped'>[],
): readonly Project[] {
  // Containers outside Compose come last, because a host may have any number of stopped ones.
  const limitedProjects = dockerProjects
    .toSorted((a, b) => Number(a.name === noProject) - Number(b.name === noProject))
    .slice(0, maxStoppedNames);
  const stoppedServiceNames = limitedProjects
    .flatMap(({ name, stopped }) => stopped.map((each) => [name, each.toLowerCase()] as const))
    .filter(([, name]) => isDnsName(name))
    .slice(0, maxStoppedNames);
  const stoppedByProject = Map.groupBy(stoppedServiceNames, ([project]) => project);
  const runningByProject = Map.groupBy(running, ({ project }) => project);
  return [...new Set([...runningByProject.keys(), ...limitedProjects.map(({ name }) => name)])]
    .filter((name) => name.length <= 253)
    .sort()
    .map((name) => {
      const own = runningByProject.get(name) ?? [];
      const stateful = own.filter((each) => each.isStateful).map((each) => each.address);
      const addresses = name === noProject ? [] : own.map((each) => each.address);
      const hasOwnNetwork = addresses.length > 0 && own.every((each) => each.hasOwnNetwork);
      return {
        name,
        addresses,
        stopped: (stoppedByProject.get(name) ?? []).map(([, each]) => each),
        ...(stateful.length > 0 && { stateful }),
        ...(hasOwnNetwork && { hasOwnNetwork }),
      };
    });
}
