/** Builds the warnings about DNS names that could lead to the wrong container. */
/// <reference lib="es2024.collection" />
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { NameClaim, ResolvedClaims } from '../../host/dns/claims.ts';
import type { ServiceCopies } from '../../host/dns/copies.ts';
import type { MisdirectedDependency } from '../../host/dns/dependencies.ts';
import { type NameRecord, noProject } from '../../host/dns/names.ts';
import type { NameAmbiguity } from '../../host/dns/plainNames.ts';
import type { RiskyNameFallback } from '../../host/dns/podmanClients.ts';

/** The most warnings of one kind. `hedgerow names` shows all withheld names. */
const maxWarnings = 8;

type ClaimsByName = ReadonlyMap<string, readonly NameClaim[]>;

/** Returns one warning for each set of projects that compete for names. `hostOf` returns a member's name. */
export function conflictWarnings(
  { withheld, reassigned }: Pick<ResolvedClaims, 'withheld' | 'reassigned'>,
  records: readonly NameRecord[],
  hostOf: (member: string) => string,
): readonly Condition[] {
  const describe = (
    claimsByName: ClaimsByName,
    cause: 'shared' | 'passed',
  ): readonly Condition[] => {
    const groups = Map.groupBy(claimsByName.values(), (claims) => {
      const projects = claims.map(({ project }) => project);
      // The order matters only for a name that has passed from the first project to the second.
      return JSON.stringify(cause === 'passed' ? projects : projects.sort());
    });
    return [...groups.values()].slice(0, maxWarnings).map((group) => {
      const claims = group.flat();
      const byProject = Map.groupBy(claims, ({ project }) => project);
      const fullNames = new Set(claims.map(({ name, project }) => `${name}.${project}`));
      const [example] = records.find(([name]) => fullNames.has(name)) ?? [];
      return warning('dns-conflict', cause, {
        names: [...new Set(claims.map(({ name }) => name))],
        projects: [...byProject].map(([project, projectClaims]) =>
          describeClaimant(project, projectClaims, hostOf),
        ),
        ...(example && { example }),
      });
    });
  };
  const neededWithheldNames = [...withheld].filter(([, claims]) => mayClientsNeedName(claims));
  return [...describe(new Map(neededWithheldNames), 'shared'), ...describe(reassigned, 'passed')];
}

/** True if clients may miss a withheld name. Projects with networks of their own find their services there. */
function mayClientsNeedName(claims: readonly NameClaim[]): boolean {
  return claims.some(({ goneAt }) => !goneAt) && claims.some((claim) => !claim.hasOwnNetwork);
}

/** Names the hosts on which a project has any of the names, or else those on which it had them. */
function describeClaimant(
  project: string,
  claims: readonly NameClaim[],
  hostOf: (member: string) => string,
) {
  const current = claims.filter(({ goneAt }) => goneAt === undefined);
  const isRemoved = current.length === 0;
  const members = (isRemoved ? claims : current).flatMap((claim) => claim.members);
  return { project, hosts: [...new Set(members.map(hostOf))], isRemoved };
}

/** Warns of the plain names that mean two projects to a client, unless `conflictWarnings` already names both. */
export function ambiguityWarnings(
  ambiguities: readonly NameAmbiguity[],
  withheld: ClaimsByName,
): readonly Condition[] {
  const unreported = ambiguities.filter(({ name, intended, other }) => {
    const claims = withheld.get(name) ?? [];
    const isClaimant = ({ project }: { project: string }): boolean =>
      claims.some((claim) => claim.project === project);
    return (
      other === 'domain' || !mayClientsNeedName(claims) || ![intended, other].every(isClaimant)
    );
  });
  // A client's own services come first, because it surely calls those by plain names. Of other names, one client suffices.
  const others = new Map(
    unreported.filter((each) => !isOwnService(each)).map((each) => [each.name, each]),
  );
  const reported = [...unreported.filter(isOwnService), ...others.values()];
  return reported.slice(0, maxWarnings).map(({ client, name, intended, other }) => {
    const args = { name, client: client.name, container: intended.name };
    if (other === 'domain') return warning('dns-conflict', 'hidden', args);
    const link = name === intended.service ? name : `${intended.service}:${name}`;
    return warning('dns-conflict', 'ambiguous', {
      ...args,
      other: other.name,
      ...(isOwnService({ client, intended }) && { service: client.service, link }),
    });
  });
}

function isOwnService({ client, intended }: Pick<NameAmbiguity, 'client' | 'intended'>): boolean {
  return client.project !== noProject && client.project === intended.project;
}

/** Warns of the plain names that lead a Podman container to another project while its own service is stopped. */
export function fallbackWarnings(fallbacks: readonly RiskyNameFallback[]): readonly Condition[] {
  return fallbacks.slice(0, maxWarnings).map((each) => warning('dns-conflict', 'hidden', each));
}

/** Warns of the services under `depends_on` whose plain names lead only to another project. */
export function dependencyWarnings(all: readonly MisdirectedDependency[]): readonly Condition[] {
  return all.slice(0, maxWarnings).map((each) => warning('dns-conflict', 'dependency', each));
}

/** Returns one warning for each stateful service that has a running copy other than the one that this host serves. */
export function duplicateServiceWarnings(
  all: readonly ServiceCopies[],
  hostOf: (member: string) => string,
): readonly Condition[] {
  const byContainer = new Map<string, Condition>();
  for (const { name, project, copies, chosen } of all) {
    const servedCopy = copies.find(({ member }) => member === chosen);
    const others = copies.filter((each) => each !== servedCopy && each.state === 'running');
    if (servedCopy === undefined || others.length === 0) continue;
    const key = `${chosen} ${servedCopy.container}`;
    if (byContainer.has(key) && !name.endsWith(`.${project}`)) continue;
    const containers = [servedCopy, ...others]
      .map(({ member, container }) => ({ host: hostOf(member), container }))
      .sort((a, b) => a.host.localeCompare(b.host));
    const { container, runtime = 'docker', state } = servedCopy;
    const hosts = containers.map(({ host }) => host);
    const args = { name, hosts, chosen: hostOf(chosen), container, runtime, containers };
    byContainer.set(key, warning('dns-copies', state === 'running' ? 'volume' : state, args));
  }
  return [...byContainer.values()].slice(0, maxWarnings);
}
