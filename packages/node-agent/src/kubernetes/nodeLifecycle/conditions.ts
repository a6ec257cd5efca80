/**
 * Shows each node's first problem as a condition of its Node. Unlike an Event, a condition does not expire. Unlike readiness, it
 * neither evicts pods nor stops the rollout that would repair the node.
 */
import { ok, type Result } from '@hedgerow/core';
import type { NodeAlarm } from '../../contract/status.ts';
import { type KubernetesClient, type Nodes, problemCondition } from '../client/index.ts';
import { type AlarmsByNode, describeAlarm, reasonOf } from '../controller/index.ts';

/** Why a Node is not known to be healthy. A doubt makes the condition `Unknown`, and is no Event. */
export interface Finding extends NodeAlarm {
  readonly isDoubt?: true;
}

/** The commands that findings advise. */
export interface AdvisedCommands {
  readonly managerLog: string;
  /** Lists Hedgerow's pods on a Node. */
  podsOn(node: string): string;
  /** Shows the Events of the pod `namespace/name`. */
  describePod(holder: string): string;
}

/** The results of an examination, by Node. A Node that is missing keeps its condition, unless it has an alarm. */
export type VerdictsByNode = ReadonlyMap<string, Finding | 'healthy'>;

/** The most conditions that one call writes. The others follow in later calls. */
const maxConditionWrites = 20;
const healthyCondition = {
  status: 'False',
  reason: 'HedgerowHasNoProblem',
  message: 'No action is needed.',
};

function conditionOf(
  alarm: NodeAlarm | undefined,
  verdict: Finding | 'healthy' | undefined,
): typeof healthyCondition | undefined {
  if (alarm !== undefined) return { status: 'True', ...describeAlarm(alarm) };
  if (verdict === 'healthy') return healthyCondition;
  return verdict && { status: 'Unknown', reason: reasonOf(verdict.code), message: verdict.message };
}

/** Writes the conditions that have changed. `alarms` must include the findings that are no doubts. Codes: those of the client. */
export async function writeConditions(
  client: KubernetesClient,
  alarms: AlarmsByNode,
  verdicts: VerdictsByNode,
  nodes: Nodes,
): Promise<Result<void>> {
  const now = timestamp();
  const dueConditions = [...nodes].flatMap(([name, { problem: shown }]) => {
    const wanted = conditionOf(alarms.get(name)?.[0], verdicts.get(name));
    if (wanted === undefined || shown?.message === wanted.message) return [];
    const lastTransitionTime = shown?.status === wanted.status ? shown.lastTransitionTime : now;
    const times = { lastHeartbeatTime: now, lastTransitionTime };
    return { name, condition: { type: problemCondition, ...wanted, ...times } };
  });
  return applyConditions(client, 'hedgerow', dueConditions);
}

/**
 * Clears the condition `NetworkUnavailable` of the Nodes whose network works. Calico sets it when it stops, and only the next pod network clears it.
 * Codes: those of the client.
 */
export function clearNetworkUnavailable(
  client: KubernetesClient,
  verdicts: VerdictsByNode,
  nodes: Nodes,
): Promise<Result<void>> {
  const now = timestamp();
  const condition = {
    type: 'NetworkUnavailable',
    status: 'False',
    reason: 'HedgerowIsUp',
    message: 'Hedgerow is the pod network of this node.',
    lastHeartbeatTime: now,
    lastTransitionTime: now,
  };
  const dueConditions = [...nodes].flatMap(([name, { isNetworkUnavailable }]) =>
    isNetworkUnavailable && hasWorkingNetwork(verdicts.get(name)) ? { name, condition } : [],
  );
  return applyConditions(client, 'hedgerow-network', dueConditions);
}

/**
 * True if a Node has passed all checks but that of its waiting pods. Such a pod may wait for a volume. Only a newer pod
 * can show that, and a Node with `NetworkUnavailable` gets none.
 */
export function hasWorkingNetwork(verdict: Finding | 'healthy' | undefined): boolean {
  return verdict === 'healthy' || verdict?.code === 'pods-waiting';
}

function timestamp(): string {
  return new Date().toISOString().replace(/\.\d+/, '');
}

/** Each type of condition needs its own `fieldManager`, because the API removes what a manager applied before and omits now. */
async function applyConditions(
  client: KubernetesClient,
  fieldManager: string,
  dueConditions: readonly { readonly name: string; readonly condition: object }[],
): Promise<Result<void>> {
  for (const { name, condition } of dueConditions.slice(0, maxConditionWrites)) {
    const status = { conditions: [condition] };
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name }, status };
    const path = `/api/v1/nodes/${name}/status?fieldManager=${fieldManager}&force=true`;
    const written = await client.request('PATCH', path, node);
    if (!written.ok && written.error.code !== 'not-found') return written;
  }
  return ok(undefined);
}
