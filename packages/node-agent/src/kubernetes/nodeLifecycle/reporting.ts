/** One round of the manager's reports: it collects the problems of all Nodes, and writes them as Events and conditions. */
import type { Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import type { KubernetesClient, NodePods, Nodes } from '../client/index.ts';
import { createAlarmPoll, createEventReporter } from '../controller/index.ts';
import { clearNetworkUnavailable, type VerdictsByNode, writeConditions } from './conditions.ts';
import { createDebouncer } from './debouncer.ts';
import { examineNodes, examineWithoutView, type HealthContext } from './health.ts';
import { createRuntimeCheck } from './podNetwork.ts';
import type { ManagerView } from './view.ts';

/** The minimum time between writes of one series of Events. */
const minEventIntervalMs = 60_000;

/** What the manager's other jobs know. */
interface ReportInput {
  readonly nodes: Nodes;
  readonly view: ManagerView | undefined;
  readonly pods: ReadonlyMap<string, NodePods>;
  readonly problems: readonly (readonly [node: string, problem: NodeAlarm])[];
}

/** Returns a function that reports once. The codes of its results are those of the client. */
export function createReporting(
  client: KubernetesClient,
  context: HealthContext,
  signal: AbortSignal,
): (
  input: ReportInput,
) => Promise<{ readonly events: Result<void>; readonly conditions: Result<void> }> {
  const report = createEventReporter(client, minEventIntervalMs);
  const debouncer = createDebouncer();
  const checkRuntimes = createRuntimeCheck(client, context.commands);
  const pollResults = new Map<MemberId, boolean>();
  const poll = createAlarmPoll(async (member) => {
    if (signal.aborted) return undefined;
    const answer = await callAgent(context.runDir, 'GET /v1/node/alarms', { member });
    pollResults.set(member, answer.ok);
    return answer.ok ? answer.value : undefined;
  });
  const verdictsOf = async ({ nodes, view, pods }: ReportInput): Promise<VerdictsByNode> => {
    if (view === undefined) return examineWithoutView(context, nodes);
    const runtimeFindings = await checkRuntimes(pods, nodes, view.status.pools);
    pollResults.set(view.status.member, true);
    return examineNodes(context, view, {
      pollResults,
      suspects: debouncer.suspects(),
      runtimes: runtimeFindings,
    });
  };
  return async (input) => {
    const { nodes, view, problems } = input;
    pollResults.clear();
    const alarms = new Map(view ? await poll(view.status) : []);
    const verdicts = debouncer.settle(await verdictsOf(input), nodes, performance.now());
    const add = (name: string, problem: NodeAlarm): unknown =>
      alarms.set(name, [...(alarms.get(name) ?? []), problem]);
    for (const [name, problem] of problems) add(name, problem);
    for (const [name, verdict] of verdicts)
      if (verdict !== 'healthy' && !verdict.isDoubt) add(name, verdict);
    const events = await report(alarms, nodes, performance.now());
    const conditions = await writeConditions(client, alarms, verdicts, nodes);
    const isPodNetwork = [...input.pods.values()].some((each) => each.isPodNetwork);
    if (!conditions.ok || !isPodNetwork) return { events, conditions };
    return { events, conditions: await clearNetworkUnavailable(client, verdicts, nodes) };
  };
}
