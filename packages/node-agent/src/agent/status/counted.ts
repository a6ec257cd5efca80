/**
 * Many things that are waited for, for one reason, as one. Space goes in a hundred pieces and more when a node leaves, a power
 * of two each, and has as many routes: nobody reads them one by one.
 */
import type { Waiting } from '@hedgerow/core/cluster';
import { waiting } from '@hedgerow/core/internal/diagnostics';

/** So many of a kind are told one by one. */
const maxTold = 3;

/** The same, with a count in place of the many. */
export function withCounts(all: readonly Waiting[]): readonly Omit<Waiting, 'many'>[] {
  const kinds = all.map(kindOf);
  const counts = new Map<string | undefined, number>();
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const told = new Set<string>();
  return all.flatMap(({ many, ...each }, at) => {
    const kind = kinds[at];
    const count = counts.get(kind) ?? 0;
    if (kind === undefined || count <= maxTold) return [each];
    if (told.has(kind)) return [];
    told.add(kind);
    return [summaryOf(each, count)];
  });
}

/** The same for grants to one member, and for routes that fail for one reason. Undefined for what is never summed up. */
function kindOf({ code, cause, member, args }: Waiting): string | undefined {
  if (code === 'acknowledgement') return `${code} ${member}`;
  const isRoute = code === 'route' || code === 'route-refused';
  return isRoute && cause === 'prefix' ? `${code} ${args?.['detail']}` : undefined;
}

function summaryOf({ code, member = '', args = {} }: Waiting, count: number): Waiting {
  if (code === 'route' || code === 'route-refused')
    return waiting(code, 'several', { count, detail: String(args['detail']) });
  const isConnected = args['isConnected'] === true;
  return waiting('acknowledgement', 'several', { member, count, isConnected });
}
