/** Decides which of the members' DNS names this host serves, and explains the others. */
/// <reference lib="es2024.collection" />
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { DnsName } from '../../contract/status.ts';
import { type MemberNames, type NameClaim, resolveClaims } from '../../host/dns/claims.ts';
import {
  type CopyFacts,
  chooseServiceCopies,
  type MemberRecords,
  type ServiceCopies,
} from '../../host/dns/copies.ts';
import { findMisdirectedDependencies } from '../../host/dns/dependencies.ts';
import type { DockerContainer } from '../../host/dns/dockerFile.ts';
import {
  dnsLimits,
  type NameRecord,
  noProject,
  projectsByAddress,
  servedRecords,
} from '../../host/dns/names.ts';
import { type ClusterNameTarget, findAmbiguities } from '../../host/dns/plainNames.ts';
import { findFallbackNames, type PodmanClient } from '../../host/dns/podmanClients.ts';
import {
  ambiguityWarnings,
  conflictWarnings,
  dependencyWarnings,
  duplicateServiceWarnings,
  fallbackWarnings,
} from './dnsConflicts.ts';

interface NameTableInputs extends CopyFacts {
  /** The claims of the previous table. */
  readonly claims: readonly NameClaim[];
  /** The claims that other members have sent since then. */
  readonly received: readonly NameClaim[];
  /** This host's Docker containers. */
  readonly containers: readonly DockerContainer[];
  readonly podmanClients?: readonly PodmanClient[];
  isInPool(address: string): boolean;
  hostOf(member: MemberId): string;
}

/** The DNS names of the cluster, as one host sees them at one moment. */
export interface NameTable {
  readonly served: ReadonlyMap<MemberId, readonly NameRecord[]>;
  readonly claims: readonly NameClaim[];
  readonly copies: readonly ServiceCopies[];
  readonly warnings: readonly Condition[];
  /** Lists all names, including those that this host does not serve. */
  rows(): readonly DnsName[];
}

/** Returns a function that looks up served names. It indexes them at its first call, which few hosts ever make. */
function createNameLookup(
  served: MemberRecords,
  byMember: NameTableInputs['byMember'],
): (name: string) => readonly ClusterNameTarget[] {
  const withProjects = ([member, records]: [MemberId, readonly NameRecord[]]) => {
    const projectOf = projectsByAddress(byMember.get(member)?.projects ?? []);
    return records.map(([name, address]) => ({
      name,
      address,
      project: projectOf.get(address) ?? noProject,
    }));
  };
  let index: ReadonlyMap<string, readonly ClusterNameTarget[]> | undefined;
  return (name) => {
    index ??= Map.groupBy([...served].flatMap(withProjects), (each) => each.name);
    return index.get(name) ?? [];
  };
}

/** Lists all names of the containers that have this name, whether or not this host serves them. */
function aliasesOf(name: string, byMember: NameTableInputs['byMember']): readonly string[] {
  return [...byMember.values()].flatMap(({ records }) => {
    const addresses = records.filter(([each]) => each === name).map(([, address]) => address);
    return records.filter(([, address]) => addresses.includes(address)).map(([each]) => each);
  });
}

/** Warns of the plain names that may lead a container of this host to the wrong project. */
function plainNameWarnings(
  inputs: NameTableInputs,
  served: MemberRecords,
  withheld: ReadonlyMap<string, readonly NameClaim[]>,
): readonly Condition[] {
  const { byMember } = inputs;
  const lookUpServedName = createNameLookup(served, byMember);
  const context = {
    isInPool: inputs.isInPool,
    published: lookUpServedName,
    aliasesOf: (name: string) => aliasesOf(name, byMember),
  };
  const podmanClients = inputs.podmanClients ?? [];
  const misdirected = findMisdirectedDependencies(inputs.containers, podmanClients, context);
  const ambiguities = findAmbiguities(inputs.containers, context).filter(
    ({ client, name }) =>
      !misdirected.some(
        (each) =>
          each.project === client.project && each.service === client.service && each.name === name,
      ),
  );
  return [
    ...dependencyWarnings(misdirected),
    ...ambiguityWarnings(ambiguities, withheld),
    ...fallbackWarnings(findFallbackNames(podmanClients, lookUpServedName)),
  ];
}

/** Computes the table of DNS names. It is pure. */
export function nameTable(inputs: NameTableInputs): NameTable {
  const { byMember, hostOf } = inputs;
  const { claims, withheld, reassigned } = resolveClaims(inputs.claims, inputs, inputs.received);
  const unconflictedRecords = new Map(
    [...byMember].map(([member, { records }]) => [
      member,
      records.filter(([name]) => !withheld.has(name)),
    ]),
  );
  const copies = chooseServiceCopies(inputs);
  const unchosenCopies = new Set(
    copies.flatMap(({ name, chosen, copies: all }) =>
      all.flatMap(({ member }) => (member === chosen ? [] : `${member} ${name}`)),
    ),
  );
  const chosenRecords = new Map(
    [...unconflictedRecords].map(([member, records]) => [
      member,
      records.filter(([name]) => !unchosenCopies.has(`${member} ${name}`)),
    ]),
  );
  const served = servedRecords(chosenRecords, inputs.isReachable);
  const records = [...unconflictedRecords.values()].flat();
  const [count, limit] = [records.length, dnsLimits.records];
  const warnings = [
    ...(count > limit ? [warning('dns-incomplete', 'records', { count, limit })] : []),
    ...conflictWarnings({ withheld, reassigned }, records, hostOf),
    ...plainNameWarnings(inputs, served, withheld),
    ...duplicateServiceWarnings(
      copies.filter(({ name }) => !withheld.has(name)),
      hostOf,
    ),
  ];
  const rowsOf = ([member, own]: [MemberId, MemberNames]): DnsName[] => {
    const projectOf = projectsByAddress(own.projects ?? []);
    const ownServedRecords = new Set(served.get(member));
    return own.records.map((record) => {
      const [name, address] = record;
      const project = projectOf.get(address);
      const reason = withheld.has(name) ? 'conflict' : 'omitted';
      const state = ownServedRecords.has(record) ? 'served' : reason;
      return { name, address, member, host: hostOf(member), ...(project && { project }), state };
    });
  };
  const rows = (): readonly DnsName[] =>
    [...byMember].flatMap(rowsOf).sort((a, b) => a.name.localeCompare(b.name));
  return { served, claims, copies, warnings, rows };
}
