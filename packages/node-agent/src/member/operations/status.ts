import { publishedRanges } from '@hedgerow/core/internal/ranges';
import { blockedPoolsField } from '../../containers/status/blockedPools.ts';
import { readinessOf } from '../../containers/status/readiness.ts';
import type { StatusMethods } from '../../contract/status.ts';
import { blockPools } from '../runtime/poolKinds.ts';
import { mapReport } from '../status/mapReport.ts';
import { queryHealth } from '../status/nodeHealth.ts';
import { queryRoutes } from '../status/nodeRoutes.ts';
import { nodeReports, queryAlarms, queryNode } from '../status/nodes.ts';
import { recoveryStatus } from '../status/recovery.ts';
import { countsOf, statusOf } from '../status/reports.ts';
import { checkpointReport } from './checkpoints.ts';
import type { MethodContext } from './guard.ts';

/** Creates the agent's methods for status reports. */
export function statusMethods({
  parts,
  stopSignal,
}: MethodContext): Omit<StatusMethods, 'takeAdds'> {
  const { state, env, journal } = parts;
  const { network } = state.store.identity;
  const { member } = state.key;
  return {
    status() {
      const current = statusOf(parts);
      if (stopSignal.aborted) return { ...current, state: 'stopped' };
      // Update agent.json for plugins before returning, because a caller that sees `ready` may start a container at
      // once.
      parts.host?.runDirectory.setReadiness(readinessOf(parts, current));
      return {
        ...current,
        ...recoveryStatus(parts),
        ...blockedPoolsField(parts, current),
        checkpoint: checkpointReport(parts),
      };
    },
    nodes: () => nodeReports(parts),
    askNode: (member) => queryNode(parts, member),
    askRoutes: (member) => queryRoutes(parts, member),
    askHealth: (member) => queryHealth(parts, member),
    askAlarms: (member) => queryAlarms(parts, member),
    dnsNames: () => [],
    map: (pool) => {
      const { view, members } = env.replica;
      const ranges = publishedRanges(env.replica);
      return mapReport({ network, member, pools: blockPools(parts), members, view, ranges }, pool);
    },
    journal: (after = 0) => journal.entriesAfter(after),
    counts: () => countsOf(parts),
  };
}
