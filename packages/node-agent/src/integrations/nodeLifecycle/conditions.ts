/**
 * Shows each node's first problem as a condition of its Node. Unlike an Event, a condition does not expire. Unlike readiness, it
 * neither evicts pods nor stops the rollout that would repair the node.
 */
import { ok, type Result } from '@hedgerow/core';
import { type AlarmsByNode, describeAlarm } from '../controller/index.ts';
import { type KubernetesClient, type Nodes, problemCondition } from '../kubernetes/index.ts';

/** The most conditions that one call writes. The others follow in later calls. */
const maxWrites = 20;
const healthy = {
  status: 'False',
  reason: 'HedgerowHasNoProblem',
  message: 'No action is needed.',
};

/** Writes the conditions that differ from the alarms. Codes: those of the client. */
export async function writeConditions(
  client: KubernetesClient,
  alarms: AlarmsByNode,
  nodes: Nodes,
): Promise<Result<void>> {
  const now = new Date().toISOString().replace(/\.\d+/, '');
  const due = [...alarms].flatMap(([name, [first]]) => {
    const wanted = first ? { status: 'True', ...describeAlarm(first) } : healthy;
    const shown = nodes.get(name)?.problem;
    if (!nodes.has(name) || shown?.message === wanted.message) return [];
    const lastTransitionTime = shown?.status === wanted.status ? shown.lastTransitionTime : now;
    const times = { lastHeartbeatTime: now, lastTransitionTime };
    return { name, condition: { type: problemCondition, ...wanted, ...times } };
  });
  for (const { name, condition } of due.slice(0, maxWrites)) {
    const status = { conditions: [condition] };
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name }, status };
    const path = `/api/v1/nodes/${name}/status?fieldManager=hedgerow&force=true`;
    const written = await client.ask('PATCH', path, node);
    if (!written.ok && written.error.code !== 'not-found') return written;
  }
  return ok(undefined);
}
