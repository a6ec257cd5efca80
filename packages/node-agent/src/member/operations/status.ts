import type { Pool } from '@hedgerow/core/internal/pool';
import { freeRangeSpace, publishedRanges } from '@hedgerow/core/internal/ranges';
import type { StatusMethods } from '../../contract/status.ts';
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
      return { ...current, ...recoveryStatus(parts), checkpoint: checkpointReport(parts) };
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
      const unassigned = (each: Pool) =>
        freeRangeSpace({ state: parts.shell.state, env }, each, ranges);
      return mapReport(
        { network, member, pools: parts.blocks.pools(), members, view, ranges, unassigned },
        pool,
      );
    },
    journal: (after = 0) => journal.entriesAfter(after),
    counts: () => countsOf(parts),
  };
}
