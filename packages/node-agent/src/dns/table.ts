/** Decides which of the members' DNS names this host serves, and explains the others. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { DnsName } from '../contract/status.ts';
import { type MemberNames, type NameClaim, resolveClaims } from './claims.ts';
import {
  ambiguityWarnings,
  conflictsToReport,
  conflictWarnings,
  duplicateServiceWarnings,
  fallbackWarnings,
} from './conflicts.ts';
import { type CopyFacts, chooseServiceCopies, type ServiceCopies } from './copies.ts';
import { type CopyInUse, updateCopiesInUse } from './copiesInUse.ts';
import {
  dnsLimits,
  type MemberRecords,
  type NameRecord,
  noProject,
  projectsByAddress,
  servedRecords,
} from './names.ts';
import { type ClusterNameTarget, findAmbiguities } from './plainNames.ts';
import { findFallbackNames, type PodmanClient } from './podmanClients.ts';
import { findShadowedNames } from './shadowedNames.ts';

interface NameTableInputs extends CopyFacts {
  /** The claims of the previous table. */
  readonly claims: readonly NameClaim[];
  /** The claims that other members have sent since then. */
  readonly received: readonly NameClaim[];
  readonly podmanClients?: readonly PodmanClient[];
  isInPool(address: string): boolean;
  hostOf(member: MemberId): string;
}

/** The DNS names of the cluster, as one host sees them at one moment. */
export interface NameTable {
  readonly served: ReadonlyMap<MemberId, readonly NameRecord[]>;
  readonly claims: readonly NameClaim[];
  readonly copies: readonly ServiceCopies[];
  readonly inUse: readonly CopyInUse[];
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

function withoutNames(
  byMember: MemberRecords,
  isOmitted: (name: string, member: MemberId) => boolean,
): MemberRecords {
  return new Map(
    [...byMember].map(([member, records]) => [
      member,
      records.filter(([name]) => !isOmitted(name, member)),
    ]),
  );
}

/** Warns of the plain names that may lead a container of this host to the wrong project. */
function plainNameWarnings(
  inputs: NameTableInputs,
  served: MemberRecords,
  conflicts: ReadonlyMap<string, readonly NameClaim[]>,
): readonly Condition[] {
  const { byMember, containers, podmanClients = [], isInPool } = inputs;
  const published = createNameLookup(served, byMember);
  return [
    ...ambiguityWarnings(findAmbiguities(containers, { isInPool, published }), conflicts),
    ...fallbackWarnings(findFallbackNames(podmanClients, published)),
  ];
}

/** Computes the table of DNS names. It is pure. */
export function nameTable(inputs: NameTableInputs): NameTable {
  const { byMember, hostOf } = inputs;
  const { claims, withheld } = resolveClaims(inputs.claims, inputs, inputs.received);
  const allRecords = new Map([...byMember].map(([member, { records }]) => [member, records]));
  const published = createNameLookup(allRecords, byMember);
  const shadowed = findShadowedNames(inputs.containers, inputs.podmanClients ?? [], published);
  const isInConflict = (name: string): boolean => withheld.has(name) || shadowed.has(name);
  const unconflictedRecords = withoutNames(allRecords, isInConflict);
  const conflicts = conflictsToReport(withheld, inputs.nowMs);
  const copies = chooseServiceCopies(inputs);
  const unchosenCopies = new Set(
    copies.flatMap(({ name, chosen, copies: all }) =>
      all.flatMap(({ member }) => (member === chosen ? [] : `${member} ${name}`)),
    ),
  );
  const chosenRecords = withoutNames(unconflictedRecords, (name, member) =>
    unchosenCopies.has(`${member} ${name}`),
  );
  const served = servedRecords(chosenRecords, inputs.isReachable);
  const records = [...unconflictedRecords.values()].flat();
  const [count, limit] = [records.length, dnsLimits.records];
  const warnings = [
    ...(count > limit ? [warning('dns-incomplete', 'records', { count, limit })] : []),
    ...conflictWarnings(conflicts, records, hostOf),
    ...plainNameWarnings(inputs, served, conflicts),
    ...duplicateServiceWarnings(
      copies.filter(({ name }) => !isInConflict(name)),
      hostOf,
    ),
  ];
  const rowsOf = ([member, own]: [MemberId, MemberNames]): DnsName[] => {
    const projectOf = projectsByAddress(own.projects ?? []);
    const ownServedRecords = new Set(served.get(member));
    return own.records.map((record) => {
      const [name, address] = record;
      const project = projectOf.get(address);
      const reason = isInConflict(name) ? 'conflict' : 'omitted';
      const state = ownServedRecords.has(record) ? 'served' : reason;
      return { name, address, member, host: hostOf(member), ...(project && { project }), state };
    });
  };
  const rows = (): readonly DnsName[] =>
    [...byMember].flatMap(rowsOf).sort((a, b) => a.name.localeCompare(b.name));
  const ownCopies = copies.filter((each) =>
    each.copies.some(({ member }) => member === inputs.self),
  );
  const inUse = updateCopiesInUse(inputs, served, ownCopies);
  return { served, claims, copies, inUse, warnings, rows };
}
