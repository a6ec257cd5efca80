/** The warnings of a host. */
import { outsideZoneText } from '@hedgerow/core/internal/claims';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { isUnisolated } from '../../member/status/unavailable.ts';
import { outsideZoneField } from '../../member/status/zones.ts';
import type { Host } from '../host.ts';

/** The warnings about the host's networks, foreign machines, zone and isolated pools. */
export function warningsOfHost(host: Host): readonly Condition[] {
  const { warnings, foreign } = host.findings;
  return [
    ...warnings,
    ...foreign.warnings,
    ...noPoolForZoneWarnings(host),
    ...isolationWarnings(host),
  ];
}

/** Warns if no pool serves this node, which usually means that its zone is missing or misspelled. */
function noPoolForZoneWarnings(parts: Host): readonly Condition[] {
  const pools = parts.pools.map((pool) => ({ name: pool.name, ...outsideZoneField(parts, pool) }));
  if (pools.length === 0 || pools.some(({ outsideZone }) => outsideZone === undefined)) return [];
  const zone = parts.options.zone ?? '';
  return [warning('no-pool', 'zone', { zone, detail: outsideZoneText(pools) })];
}

/** One warning for each isolated pool that this host keeps closed. */
export function isolationWarnings({ pools, findings }: Host): readonly Condition[] {
  const { isolationObstacle: obstacle } = findings;
  return pools
    .filter((pool) => isUnisolated(pool, findings))
    .map(({ name: pool }) =>
      obstacle?.cause === 'no-rules'
        ? warning('unisolated', 'no-rules', { pool, detail: obstacle.detail })
        : warning('unisolated', 'unmanaged', { pool }),
    );
}
