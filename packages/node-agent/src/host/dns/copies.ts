/**
 * Keeps a name from spreading one client's writes over two copies of a database. If containers with a writable volume
 * have one name on several members, a host serves only one member's. It is pure.
 */
import type { MemberFacts } from './claims.ts';
import type { Labels } from './compose.ts';
import type { DockerContainer } from './dockerFile.ts';
import { type NameRecord, noProject } from './names.ts';
import { dependenciesOf } from './plainNames.ts';

/** A mount, as Docker and Podman report it. */
export interface Mount {
  readonly Type?: string;
  readonly Destination?: string;
  readonly RW?: boolean;
}

/** Bind mounts at these paths are settings, sockets, logs or devices, even if they lack `:ro`. */
const withoutData = /^\/(etc|run|var\/run|var\/log|dev|proc|sys)(\/|$)|\.sock$/;

/** True if a label declares the copies of a container to be intended. */
export function declaresReplicas(labels: Labels): boolean {
  return labels['hedgerow.replicas']?.toLowerCase() === 'true';
}

/** True if a container has a writable volume, and no label that declares its copies to be replicas. */
export function isStateful(labels: Labels, mounts: readonly Mount[]): boolean {
  if (declaresReplicas(labels)) return false;
  return mounts.some(
    ({ Type, Destination = '', RW }) =>
      RW && (Type === 'volume' || (Type === 'bind' && !withoutData.test(Destination))),
  );
}

/**
 * True if a service depends on a stateful one that is on none of `ourNetworks`. Other hosts cannot reach that one, so a
 * copy of the service there has other data.
 */
export function usesPrivateState(
  client: DockerContainer,
  containers: readonly DockerContainer[],
  ourNetworks: ReadonlySet<string>,
): boolean {
  if (client.hasReplicas || client.dependsOn.length === 0) return false;
  const dependencies = dependenciesOf(client, containers);
  return containers
    .filter(({ project, service }) => project === client.project && dependencies.has(service))
    .some((each) => each.isStateful && !each.networks.some(({ name }) => ourNetworks.has(name)));
}

/** The copies of one name. */
export interface Copies {
  readonly project: string;
  /** The reachable members that have the name. */
  readonly members: readonly string[];
  /** The member whose copy this host serves. */
  readonly chosen: string;
  /** True if that is this host's copy, and it is stopped. The name then does not resolve here. */
  readonly isStopped?: true;
  /** The address of one stateful container, which tells the names of one service from those of another. */
  readonly address: string;
}

/** The records of each member. */
export type MemberRecords = ReadonlyMap<string, readonly NameRecord[]>;

/** What a host needs to choose among copies. */
export interface CopyFacts extends MemberFacts {
  readonly self: string;
  /** The records that this host has served so far. */
  readonly servedBefore: MemberRecords;
  /** The result of the previous `chooseCopies`. */
  readonly copiesBefore: ReadonlyMap<string, Copies>;
}

/** Chooses a copy for each stateful name on several members. */
export function chooseCopies(
  records: MemberRecords,
  facts: CopyFacts,
): ReadonlyMap<string, Copies> {
  return new Map([...runningCopies(records, facts), ...stoppedCopies(records, facts)]);
}

/** This host's copy keeps its clients while it is stopped, or each restart would send their writes to another. */
function stoppedCopies(
  records: MemberRecords,
  { byMember, self, copiesBefore, isReachable }: CopyFacts,
): ReadonlyMap<string, Copies> {
  const stopped = new Set(byMember.get(self)?.projects?.flatMap((each) => each.stopped));
  const present = membersOf(copiesBefore, records);
  const copies = new Map<string, Copies>();
  for (const [name, before] of copiesBefore) {
    const running = [...(present.get(name) ?? [])].filter((member) => isReachable(member));
    if (before.chosen === self && stopped.has(name) && !running.includes(self))
      copies.set(name, { ...before, members: [self, ...running], isStopped: true });
  }
  return copies;
}

/**
 * Chooses this host's copy, or else the one that it served so far, or else that of the member with the lowest id. One
 * stateful copy suffices, because 0.4.0 reports no volumes.
 */
function runningCopies(
  records: MemberRecords,
  { byMember, self, servedBefore, isReachable }: CopyFacts,
): ReadonlyMap<string, Copies> {
  const stateful = new Map<string, Pick<Copies, 'project' | 'address'>>();
  for (const [member, own] of records) {
    const projects = byMember.get(member)?.projects ?? [];
    const projectOf = new Map(
      projects.flatMap(({ name, stateful = [] }) => stateful.map((each) => [each, name])),
    );
    for (const [name, address] of own)
      if (projectOf.has(address) && !stateful.has(name))
        stateful.set(name, { project: projectOf.get(address) ?? noProject, address });
  }
  const [present, former] = [membersOf(stateful, records), membersOf(stateful, servedBefore)];
  const copies = new Map<string, Copies>();
  for (const [name, container] of stateful) {
    const all = [...(present.get(name) ?? [])].sort();
    const members = all.filter((member) => isReachable(member));
    const candidates = members.length > 0 ? members : all;
    const chosen =
      candidates.find((member) => member === self) ??
      candidates.find((member) => former.get(name)?.has(member)) ??
      candidates[0];
    if (all.length > 1 && chosen !== undefined) copies.set(name, { ...container, members, chosen });
  }
  return copies;
}

/** Maps each of these names to the members that have it. */
function membersOf(
  names: ReadonlyMap<string, unknown>,
  records: MemberRecords,
): ReadonlyMap<string, ReadonlySet<string>> {
  const members = new Map<string, Set<string>>();
  for (const [member, own] of records)
    for (const [name] of own)
      if (names.has(name)) members.set(name, new Set(members.get(name)).add(member));
  return members;
}
