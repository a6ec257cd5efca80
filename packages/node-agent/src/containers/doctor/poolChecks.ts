/** Checks of the pools on this host: their overlaps, forgotten hosts that still use them, and offline blocks. */

import type { Condition } from '@hedgerow/core/internal/diagnostics';
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding, skippedFinding, toFinding } from '../../cli/doctor/findings.ts';
import { agentAdvice } from '../../cli/doctor/messages.ts';
import { hostsBehind } from '../../network/doctor/shadowedAddresses.ts';
import { isDriverlessOverlap } from '../../runtimes/doctor/driverlessNetworks.ts';
import { familyOf } from '../../support/addresses.ts';
import { formatList } from '../../support/text.ts';
import { overlapOutage } from '../status/overlapOutage.ts';

/** Warnings that other checks than `checkOverlaps` report, apart from those about names. */
const warningsCheckedElsewhere: ReadonlySet<string> = new Set([
  'disk-full',
  'slow',
  'forgotten-host',
]);

/** Reports the forgotten hosts that still run containers. */
export function checkForgottenHosts({ overlaps }: Facts): readonly Finding[] {
  return overlaps
    .filter(({ code }) => code === 'forgotten-host')
    .map((each) => toFinding('warning', each));
}

/** Reports the warnings about pools, such as an overlap with another network of this host. */
export function checkOverlaps(facts: Facts): readonly Finding[] {
  const { agent, isInPod, overlaps, pools, probes, driverless = [] } = facts;
  const warnings = overlaps
    .filter(({ code = '' }) => !code.startsWith('dns-') && !warningsCheckedElsewhere.has(code))
    .filter((each) => !isDriverlessOverlap(facts, each));
  const isPodNetwork = isInPod && !['none', 'export'].includes(agent.status?.routes ?? 'none');
  if (warnings.length > 0)
    return warnings.map((each) => {
      // Say what the Node's condition says.
      const outage = isPodNetwork && each.args && overlapOutage([each as Condition], pools);
      if (outage) return toFinding('problem', { ...each, message: outage, remedy: '' });
      const hosts = hostsBehind(each, probes);
      if (hosts.length === 0) return toFinding('warning', each);
      const message = `${each.message}. Containers on ${formatList(hosts)} are unreachable because of it`;
      return toFinding('problem', { ...each, message });
    });
  if (driverless.length > 0) return [];
  if (pools.length === 0) return [skippedFinding('the pools are unknown until an agent runs')];
  return [okFinding('no pool overlaps another network of this host')];
}

/** Recommends pinned offline blocks if this node has none, and `up` would turn them on for a new host with its options. */
export function checkOfflineBlocks({ agent, isPinningUnset }: Facts): readonly Finding[] {
  const { offline, peers = [], pools = [] } = agent.status ?? {};
  if (offline?.pinAwaits !== undefined)
    return [agentAdvice('no-offline-blocks', 'awaited', { awaited: offline.pinAwaits })];
  if (!isPinningUnset || offline?.pinned !== undefined || peers.length === 0) return [];
  if (offline !== undefined) return [agentAdvice('no-offline-blocks', 'unpinned', {})];
  if (pools.every(({ prefix, blockLength }) => blockLength === (familyOf(prefix) === 4 ? 32 : 128)))
    return [];
  return [agentAdvice('no-offline-blocks', 'unset', {})];
}

/** Advises a larger pool if containers run here in one whose addresses are not available after a lone boot. */
export function checkSmallPools({ agent: { status } }: Facts): readonly Finding[] {
  if (status === undefined || status.peers.length === 0) return [];
  const offlinePrefixes = new Set(status.offline?.blocks.map(({ prefix }) => prefix));
  return status.pools.flatMap(({ name: pool, prefix, holdings, ...details }) => {
    const waitingCount = holdings
      .filter((each) => !offlinePrefixes.has(each.prefix))
      .reduce((sum, { used }) => sum + used, -(details.durableAddresses ?? 0));
    const isAffected = waitingCount > 0 || status.blockedPools?.includes(pool);
    if (!details.isTooSmallForOffline || !isAffected) return [];
    const args = { pool, family: familyOf(prefix) };
    return agentAdvice('no-offline-blocks', 'small-pool', args);
  });
}
