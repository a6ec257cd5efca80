/** Computes the pools that a simulated agent writes to `pool.json`. */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import { poolInZone } from '../../claims/layout/poolFile.ts';
import { localPools, type NodeState } from '../../cluster/state/index.ts';
import { ofUse } from '../../estate/index.ts';
import { withFence } from '../../fence/index.ts';
import type { Machine } from '../contract/index.ts';

/** Gives the plugins of a running node the current pools, with their withheld addresses and fences. */
export function publishPools({ replica, member, state, run }: Machine): void {
  if (replica === undefined || state === undefined) return;
  const effectivePools = excludeWithheld(
    poolsForZone(
      withoutDurablePools(localPools(replica.pools.current, state.namedRanges)),
      state.startZone,
    ),
    state.withheld,
  );
  const fences = replica.fences.of(member);
  if (fences.size === 0) return run.setPools(effectivePools);
  const { holdings } = state.register.value.estate;
  const pools = [...effectivePools].map(([name, pool]) => {
    const blocks = ofUse(holdings, name, 'committed').map(({ prefix }) => prefixOf(prefix));
    return [name, withFence(pool, fences.get(name)?.fenced ?? [], blocks)] as const;
  });
  run.setPools(new Map(pools));
}

function withoutDurablePools(pools: NodeState['pools']): NodeState['pools'] {
  const ordinaryPools = [...pools].filter(([, pool]) => !pool.durable);
  return ordinaryPools.length === pools.size ? pools : new Map(ordinaryPools);
}

function poolsForZone(pools: NodeState['pools'], zone: string): NodeState['pools'] {
  if ([...pools.values()].every((pool) => pool.zone === undefined)) return pools;
  return new Map([...pools].map(([name, pool]) => [name, poolInZone(pool, zone)]));
}

function excludeWithheld(
  pools: NodeState['pools'],
  withheld: NodeState['withheld'],
): NodeState['pools'] {
  if (withheld === undefined) return pools;
  return new Map(
    [...pools].map(([name, pool]) => {
      const withheldPrefixes = withheld.get(name)?.map(formatPrefix) ?? [];
      const exclude = [...(pool.exclude ?? []), ...withheldPrefixes];
      return [name, withheldPrefixes.length === 0 ? pool : { ...pool, exclude }];
    }),
  );
}
