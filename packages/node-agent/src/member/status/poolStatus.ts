/** One pool in a node's status. */

import { type Cidr, prefixOf, sizeNumber, subtract } from '@hedgerow/core/address';
import {
  formerOwnersOfHoldDowns,
  freeOf,
  holdDownLeftMs,
  isHoldDownExtended,
  keepsRanges,
  rangesIn,
  shownHoldings,
} from '@hedgerow/core/internal/cluster';
import { durableAddressCount } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { HoldingStatus, PoolStatus } from '../../contract/status.ts';
import { cappedCount } from '../../support/text.ts';
import { isBlockClosed, type MemberSources, unavailableOnMember } from './localPools.ts';
import { reportedSize } from './mapReport.ts';
import { isTooSmallForOffline, releasePinsCommand } from './offline.ts';

/** This node's part of a pool. */
export function poolStatus(sources: MemberSources, pool: Pool): PoolStatus {
  const { shell, env } = sources;
  const { name, prefix, blockLength } = pool;
  const { blocks } = shell.state;
  // Do not subtract closed blocks from the free space. Otherwise a quarantined node would show no reserve, and its pool
  // would look full.
  const excluded = unavailableOnMember(sources, pool)
    .filter(({ cause }) => cause !== 'closed')
    .map(({ prefix }) => prefix);
  const holdings = shownHoldings(shell.state, env.nowMs)
    .filter((holding) => holding.pool === name)
    .map(({ prefix, version, use }) => {
      const { used = 0, usable, phase } = blocks.get(`${name} ${prefix}`) ?? {};
      const size = reportedSize(prefix);
      // Omit the count of usable addresses for the reserve, and where it is not known yet. It is unknown for a block
      // that the agent found in the run directory and has not reopened.
      const usableField =
        use === 'reserve' || !(usable || phase === 'open') ? {} : { usable: usable ?? 0 };
      const isClosed = isBlockClosed(shell.state, { pool: name, prefix });
      return {
        prefix,
        version,
        use,
        used,
        size,
        ...usableField,
        ...(isClosed ? { closed: true } : {}),
      };
    });
  const committed = cappedCount(freeOf(shell.state, name).committed);
  const reserve = holdings
    .filter(({ use }) => use === 'reserve')
    .flatMap(({ prefix }) => subtract(prefixOf(prefix), excluded))
    .reduce((sum, part) => Math.min(sum + sizeNumber(part), Number.MAX_SAFE_INTEGER), 0);
  const holdDownMs = holdDownLeftMs(shell.state, name, env.nowMs);
  const holdDownCommands = formerOwnersOfHoldDowns(shell.state, env, name).map((member) =>
    releasePinsCommand(sources, member),
  );
  const { estate } = shell.state.register.value;
  const durable = durableAddressCount({
    ...estate,
    holdings: estate.holdings.filter((each) => each.pool === name),
  });
  return {
    ...{ name, prefix, blockLength, holdings, free: { committed, reserve } },
    ...(keepsRanges(shell.state, pool) && { ranges: confirmedRanges(sources, pool, holdings) }),
    ...(durable > 0 && { durableAddresses: durable }),
    ...(isTooSmallForOffline(shell.state, pool) && { isTooSmallForOffline: true }),
    ...(pool.disabled === true ? { disabled: true } : {}),
    ...(holdDownMs === undefined ? {} : { holdDownLeftMs: holdDownMs }),
    ...(holdDownCommands.length > 0 && { holdDownCommands }),
    ...(isHoldDownExtended(shell.state, name) ? { holdDownExtended: true } : {}),
  };
}

/** The register on the disk can be outdated, so a range counts only once it is among the holdings that the status shows. */
function confirmedRanges(
  { shell }: MemberSources,
  pool: Pool,
  holdings: readonly HoldingStatus[],
): readonly Cidr[] {
  const shown = new Set(holdings.map(({ prefix }) => prefix));
  return rangesIn(shell.state, pool).filter((prefix) => shown.has(prefix));
}
