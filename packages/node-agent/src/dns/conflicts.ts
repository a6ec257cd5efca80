/** Builds the warnings about DNS names that could lead to the wrong container. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { NameClaim } from './claims.ts';
import type { ServiceCopies } from './copies.ts';
import type { NameRecord } from './names.ts';
import type { NameAmbiguity } from './plainNames.ts';
import type { RiskyNameFallback } from './podmanClients.ts';

/** The most warnings of one kind. `hedgerow names` shows all withheld names. */
const maxWarnings = 8;
/** For this long, the claim of a removed container is worth a warning. */
export const removedClaimWarningMs: number = 48 * 3_600_000;

type ClaimsByName = ReadonlyMap<string, readonly NameClaim[]>;

/** Selects the withheld names that deserve a warning. */
export function conflictsToReport(withheld: ClaimsByName, nowMs: number): ClaimsByName {
  const isRecent = ({ goneAt = nowMs }: NameClaim): boolean =>
    nowMs - goneAt < removedClaimWarningMs;
  return new Map(
    [...withheld].filter(
      ([, claims]) => claims.filter(isRecent).length > 1 && mayClientsNeedName(claims),
    ),
  );
}

/** Returns one warning for each set of projects that compete for names. `hostOf` returns a member's name. */
export function conflictWarnings(
  conflicts: ClaimsByName,
  records: readonly NameRecord[],
  hostOf: (member: string) => string,
): readonly Condition[] {
  const groups = Map.groupBy(conflicts.values(), (claims) =>
    JSON.stringify(claims.map(({ project }) => project).sort()),
  );
  return [...groups.values()].slice(0, maxWarnings).map((group) => {
    const claims = group.flat();
    const byProject = Map.groupBy(claims, ({ project }) => project);
    const fullNames = new Set(claims.map(({ name, project }) => `${name}.${project}`));
    const [example] = records.find(([name]) => fullNames.has(name)) ?? [];
    return warning('dns-conflict', 'shared', {
      names: [...new Set(claims.map(({ name }) => name))],
      projects: [...byProject].map(([project, projectClaims]) =>
        describeClaimant(project, projectClaims, hostOf),
      ),
      ...(example && { example }),
    });
  });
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
  conflicts: ClaimsByName,
): readonly Condition[] {
  const unreported = ambiguities.filter(({ name, intended, other }) => {
    const claims = conflicts.get(name) ?? [];
    const isClaimant = ({ project }: { project: string }): boolean =>
      claims.some((claim) => claim.project === project);
    return other === 'domain' || ![intended, other].every(isClaimant);
  });
  // One client of each name suffices.
  const reported = [...new Map(unreported.map((each) => [each.name, each])).values()];
  return reported.slice(0, maxWarnings).map(({ client, name, intended, other }) => {
    const args = { name, client: client.name, container: intended.name };
    if (other === 'domain') return warning('dns-conflict', 'hidden', args);
    return warning('dns-conflict', 'ambiguous', { ...args, other: other.name });
  });
}

/** Warns of the plain names that lead a Podman container outside Compose to our domain while its neighbour is stopped. */
export function fallbackWarnings(fallbacks: readonly RiskyNameFallback[]): readonly Condition[] {
  return fallbacks.slice(0, maxWarnings).map((each) => warning('dns-conflict', 'hidden', each));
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
