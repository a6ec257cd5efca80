/** Words the warnings about DNS names that could lead to the wrong container. */
/// <reference lib="es2024.collection" />
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { NameClaim, Settlement } from '../../host/dns/claims.ts';
import type { Neighbour } from '../../host/dns/dockerFile.ts';
import type { NameRecord } from '../../host/dns/names.ts';

/** The most warnings of one kind. `hedgerow names` shows all withheld names. */
const mostWarnings = 8;

type Rivals = ReadonlyMap<string, readonly NameClaim[]>;

/** Returns one warning for each set of projects that compete for names. `hostOf` returns a member's name. */
export function conflictWarnings(
  { withheld, passed }: Pick<Settlement, 'withheld' | 'passed'>,
  records: readonly NameRecord[],
  hostOf: (member: string) => string,
): readonly Condition[] {
  const describe = (rivals: Rivals, cause: 'shared' | 'passed'): readonly Condition[] => {
    const groups = Map.groupBy(rivals.values(), (claims) => {
      const projects = claims.map(({ project }) => project);
      // The order matters only for a name that has passed from the first project to the second.
      return JSON.stringify(cause === 'passed' ? projects : projects.sort());
    });
    return [...groups.values()].slice(0, mostWarnings).map((group) => {
      const claims = group.flat();
      const byProject = Map.groupBy(claims, ({ project }) => project);
      const fullNames = new Set(claims.map(({ name, project }) => `${name}.${project}`));
      const [example] = records.find(([name]) => fullNames.has(name)) ?? [];
      return warning('dns-conflict', cause, {
        names: [...new Set(claims.map(({ name }) => name))],
        projects: [...byProject].map(([project, own]) => rivalOf(project, own, hostOf)),
        ...(example && { example }),
      });
    });
  };
  const inUse = [...withheld].filter(([, claims]) => claims.some(({ goneAt }) => !goneAt));
  return [...describe(new Map(inUse), 'shared'), ...describe(passed, 'passed')];
}

/** Names the hosts on which a project has any of the names, or else those on which it had them. */
function rivalOf(
  project: string,
  claims: readonly NameClaim[],
  hostOf: (member: string) => string,
) {
  const current = claims.filter(({ goneAt }) => goneAt === undefined);
  const isRemoved = current.length === 0;
  const members = (isRemoved ? claims : current).flatMap((claim) => claim.members);
  return { project, hosts: [...new Set(members.map(hostOf))], isRemoved };
}

/** Warns of each container whose clients get another container for its short name, because they search our domain first. */
export function hiddenWarnings(
  neighbours: readonly Neighbour[],
  records: readonly NameRecord[],
): readonly Condition[] {
  if (neighbours.length === 0) return [];
  const byName = Map.groupBy(records, ([name]) => name);
  const warnings = neighbours.flatMap(({ client, container, names, addresses }) => {
    const name = names.find((each) =>
      byName.get(each.toLowerCase())?.every(([, address]) => !addresses.includes(address)),
    );
    return name === undefined ? [] : warning('dns-conflict', 'hidden', { name, client, container });
  });
  return warnings.slice(0, mostWarnings);
}
