/** The warnings about other machines that answer for this node's addresses. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { ForeignStatus } from '../../contract/status.ts';

type ArpProxy = Pick<ForeignStatus, 'pool' | 'device' | 'mac'>;

/**
 * Returns one warning for each pool with foreign machines, and one for each ARP proxy. It omits a machine that shares
 * its address with a container, because that raises an alarm.
 */
export function foreignWarnings(
  all: readonly ForeignStatus[],
  proxies: readonly ArpProxy[],
): readonly Condition[] {
  const withheld = all.filter(({ container }) => container === undefined);
  const byPool = [...Map.groupBy(withheld, ({ pool }) => pool)].map(([pool, found]) => {
    const machines = found.map(({ address, mac, device }) => ({ address, mac, device }));
    return warning('foreign', 'machines', { pool, machines });
  });
  return [
    ...byPool,
    ...proxies.map(({ pool, device, mac }) => warning('foreign', 'proxy', { pool, device, mac })),
  ];
}
