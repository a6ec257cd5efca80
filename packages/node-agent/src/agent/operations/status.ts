import type { StatusMethods } from '../../contract/status.ts';
import { takeAddNotes } from '../../rundir/index.ts';
import { placeOf } from '../runtime/assemble.ts';
import { statusFor } from '../runtime/audience.ts';
import { mapReport } from '../status/mapReport.ts';
import { queryHealth } from '../status/nodeHealth.ts';
import { queryRoutes } from '../status/nodeRoutes.ts';
import { nodesOf, queryAlarms, queryNode } from '../status/nodes.ts';
import { readinessOf } from '../status/readiness.ts';
import { recoveryOf } from '../status/recovery.ts';
import { countsOf, statusOf } from '../status/reports.ts';
import { checkpointOf } from './checkpoints.ts';
import type { Binding } from './guard.ts';

/** Creates the agent's methods for status reports. */
export function statusMethods({ parts, ending }: Binding): StatusMethods {
  const { state, env, journal, runDirectory } = parts;
  const { network } = state.store.identity;
  const { member } = state.key;
  return {
    status() {
      const now = statusOf(parts);
      if (ending.aborted) return { ...now, state: 'stopped' };
      // Update agent.json for plugins before returning, because a caller that sees `ready` may start a container at
      // once.
      runDirectory.setReadiness(readinessOf(parts, now));
      const whole = { ...now, ...recoveryOf(parts), checkpoint: checkpointOf(parts) };
      return statusFor(parts.options, whole);
    },
    nodes: () => nodesOf(parts),
    askNode: (member) => queryNode(parts, member),
    askRoutes: (member) => queryRoutes(parts, member),
    askHealth: (member) => queryHealth(parts, member),
    askAlarms: (member) => queryAlarms(parts, member),
    dnsNames: () => parts.tasks.dns.list(),
    map: (pool) => {
      const { view, members } = env.replica;
      return mapReport({ network, member, pools: parts.pools, members, view }, pool);
    },
    journal: (after = 0) => journal.after(after),
    counts: () => countsOf(parts),
    takeAdds: () => takeAddNotes(placeOf(parts)),
  };
}
