/** Words the warnings about DNS names that could lead to the wrong container. */
/// <reference lib="es2024.collection" />
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { NameClaim, Settlement } from '../../host/dns/claims.ts';
import type { Neighbour } from '../../host/dns/dockerFile.ts';
import type { NameRecord } from '../../host/dns/names.ts';

/** The most warnings of one kind. `hedgerow names` shows all withheld names. */
const mostWarnings = 8;

type Rivals = ReadonlyMap<string, readonly NameClaim[]>;

/** Returns one warning for each group of projects that compete for names. `hostOf` returns a member's name. */
export function conflictWarnings(
  { withheld, passed }: Pick<Settlement, 'withheld' | 'passed'>,
  hostOf: (member: string) => string,
): readonly Condition[] {
  const describe = (rivals: Rivals, cause: 'shared' | 'passed'): readonly Condition[] => {
    const described = [...rivals].map(([name, claims]) => ({
      name,
      projects: claims.map(({ project, members, goneAt }) => ({
        project,
        hosts: members.map(hostOf),
        isRemoved: goneAt !== undefined,
      })),
    }));
    const groups = Map.groupBy(described, ({ projects }) => JSON.stringify(projects));
    return [...groups.values()].slice(0, mostWarnings).map((group) =>
      warning('dns-conflict', cause, {
        names: group.map(({ name }) => name),
        projects: group[0]?.projects ?? [],
      }),
    );
  };
  const inUse = [...withheld].filter(([, claims]) => claims.some(({ goneAt }) => !goneAt));
  return [...describe(new Map(inUse), 'shared'), ...describe(passed, 'passed')];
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
