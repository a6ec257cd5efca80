/** One round of the manager's reports: it collects the problems of all Nodes, and writes them as Events and conditions. */
import type { Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { callAgent } from '../../api/index.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { createAlarmPoll, createReporter } from '../controller/index.ts';
import type { KubernetesClient, NodePods, Nodes } from '../kubernetes/index.ts';
import { type Verdicts, writeConditions } from './conditions.ts';
import { createGrace, type Examiner, examine, examineBlind } from './health.ts';
import { unusedNetworks } from './podNetwork.ts';
import type { View } from './view.ts';

/** The minimum time between writes of one series of Events. */
const quietMs = 60_000;

/** What the manager's other jobs know. */
interface Known {
  readonly nodes: Nodes;
  readonly view: View | undefined;
  readonly pods: ReadonlyMap<string, NodePods>;
  readonly problems: readonly (readonly [node: string, problem: NodeAlarm])[];
}

/** Returns a function that reports once. The codes of its results are those of the client. */
export function createReporting(
  client: KubernetesClient,
  examiner: Examiner,
  signal: AbortSignal,
): (known: Known) => Promise<{ readonly events: Result<void>; readonly conditions: Result<void> }> {
  const report = createReporter(client, quietMs);
  const grace = createGrace();
  const pollResults = new Map<MemberId, boolean>();
  const poll = createAlarmPoll(async (member) => {
    if (signal.aborted) return undefined;
    const answer = await callAgent(examiner.runDir, 'GET /v1/node/alarms', { member });
    pollResults.set(member, answer.ok);
    return answer.ok ? answer.value : undefined;
  });
  const verdictsOf = ({ nodes, view, pods }: Known): Promise<Verdicts> => {
    if (view === undefined) return examineBlind(examiner, nodes);
    const runtimes = unusedNetworks(pods, nodes, view.status.pools, Date.now(), examiner.commands);
    pollResults.set(view.status.member, true);
    return examine(examiner, view, { pollResults, suspects: grace.suspects(), runtimes });
  };
  return async (known) => {
    const { nodes, view, problems } = known;
    pollResults.clear();
    const alarms = new Map(view ? await poll(view.status) : []);
    const verdicts = grace.settle(await verdictsOf(known), nodes, performance.now());
    const add = (name: string, problem: NodeAlarm): unknown =>
      alarms.set(name, [...(alarms.get(name) ?? []), problem]);
    for (const [name, problem] of problems) add(name, problem);
    for (const [name, verdict] of verdicts)
      if (verdict !== 'healthy' && !verdict.isDoubt) add(name, verdict);
    const events = await report(alarms, nodes, performance.now());
    return { events, conditions: await writeConditions(client, alarms, verdicts, nodes) };
  };
}
