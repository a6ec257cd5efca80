/** What the status says about this host's ranges, beyond what the reducer knows. */
import { contains, prefixOf } from '@hedgerow/core/address';
import type { Waiting } from '@hedgerow/core/internal/cluster';
import {
  type Condition,
  type WaitingArguments,
  waiting,
  warning,
} from '@hedgerow/core/internal/diagnostics';
import { poolAround, whyNotRange } from '../../member/runtime/namedRanges.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import type { Host } from '../host.ts';

/** Adds the bridge that has the gateway to an entry with the cause `range-full`. */
export function withBridgeName({ findings }: Pick<Host, 'findings'>, entry: Waiting): Waiting {
  const args = entry.args as WaitingArguments['space']['range-full'];
  const bridge = findings.localNetwork.networks.find(
    ({ isBridge, address }) =>
      isBridge && address.family === 4 && contains(prefixOf(args.prefix), address),
  );
  return bridge ? waiting('space', 'range-full', { ...args, bridge: bridge.device }) : entry;
}

/** Warns of each named range that is no block of a pool. The start refuses those whose pool it knows already. */
export function ignoredRangeWarnings({
  shell: { state },
}: Pick<Parts, 'shell'>): readonly Condition[] {
  if (!state.booted) return [];
  return (state.namedRanges ?? []).flatMap((prefix) => {
    const pool = poolAround([...state.pools.values()], prefix);
    const detail = pool ? whyNotRange(pool, prefix) : 'no pool contains it';
    return detail === undefined ? [] : [warning('range-option', 'ignored', { prefix, detail })];
  });
}
