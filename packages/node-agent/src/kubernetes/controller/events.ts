/**
 * Reports alarms as Kubernetes Events on Nodes. Each node and alarm code has two Event objects with fixed names, a warning and its
 * clearing, which are updated in place. A label marks the warnings that are raised, so that the next controller can clear them.
 */
import { ok, type Result } from '@hedgerow/core';
import { adviceFor } from '@hedgerow/core/internal/diagnostics';
import type { NodeAlarm } from '../../contract/status.ts';
import { alarmSummary } from '../../member/wording/conditions.ts';
import { printable } from '../../support/text.ts';
import type { KubernetesClient, Nodes } from '../client/index.ts';
import type { AlarmsByNode } from './alarms.ts';

/** The API path for Events about Nodes. Nodes have no namespace, so the API accepts their Events only in `default`. */
const eventsPath = '/api/v1/namespaces/default/events';
/** The label that marks an Event whose alarm is still raised. Its value is the controller's namespace. */
const raisedAlarmLabel = 'hedgerow.dev/raised-by';
const codeLabel = 'hedgerow.dev/alarm';
const eventSourceComponent = 'hedgerow-controller';
/** How often an unchanged warning is rewritten. Kubernetes deletes an Event an hour after its last update. */
const refreshIntervalMs = 600_000;
/** The most Event series (one per node and alarm code) that one report writes. The others follow in later reports. */
const maxSeriesPerReport = 20;
/** The most characters of an Event's message. The API accepts 1,024. */
const maxMessageLength = 1000;

/**
 * The fields of a Kubernetes Event (core/v1) that the controller reads. See
 * https://kubernetes.io/docs/reference/kubernetes-api/cluster-resources/event-v1/
 */
interface EventObject {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly involvedObject?: { readonly name?: string };
  readonly count?: number;
  readonly firstTimestamp?: string;
}

/** The Events of one node and code. */
interface EventSeries {
  readonly node: string;
  readonly code: string;
  /** The warning as last written; '' if unknown, undefined once cleared. */
  message: string | undefined;
  writtenMs: number;
}

/**
 * Writes the Events that are due for the nodes in `alarms`. `nowMs` is monotonic. Codes: those of the Kubernetes
 * client.
 */
export type EventReporter = (
  alarms: AlarmsByNode,
  nodes: Nodes,
  nowMs: number,
) => Promise<Result<void>>;

/**
 * Creates a reporter for one term as the active controller. It writes the Events of one node and alarm code at most
 * once in `minIntervalMs`, however often the alarm flaps.
 */
export function createEventReporter(
  client: KubernetesClient,
  minIntervalMs: number,
): EventReporter {
  let seriesByKey: Map<string, EventSeries> | undefined;
  return async (alarms, nodes, nowMs) => {
    const loadedSeries =
      seriesByKey === undefined ? await readRaisedWarnings(client) : ok(seriesByKey);
    if (!loadedSeries.ok) return loadedSeries;
    seriesByKey = loadedSeries.value;
    for (const [key, { node }] of seriesByKey) if (!nodes.has(node)) seriesByKey.delete(key);
    const wantedMessages = messagesBySeries(alarms, nodes, seriesByKey);
    const dueSeries = [...seriesByKey.values()].filter((series) => {
      const message = wantedMessages.get(series);
      if (!alarms.has(series.node)) return false;
      if (message !== series.message) return nowMs - series.writtenMs >= minIntervalMs;
      return message !== undefined && nowMs - series.writtenMs >= refreshIntervalMs;
    });
    for (const series of dueSeries
      .sort((a, b) => a.writtenMs - b.writtenMs)
      .slice(0, maxSeriesPerReport)) {
      const message = wantedMessages.get(series);
      // Record the time even if the write fails, so that one rejected Event does not block the others.
      series.writtenMs = nowMs;
      const written = await writeAlarmEvent(client, series, nodes.get(series.node)?.uid, message);
      if (!written.ok) return written;
      series.message = message;
    }
    return ok(undefined);
  };
}

const neverWrittenMs = Number.MIN_SAFE_INTEGER;

async function readRaisedWarnings(
  client: KubernetesClient,
): Promise<Result<Map<string, EventSeries>>> {
  const selector = encodeURIComponent(`${raisedAlarmLabel}=${client.namespace}`);
  const path = `${eventsPath}?labelSelector=${selector}`;
  const list = await client.request<{ readonly items?: readonly EventObject[] }>('GET', path);
  if (!list.ok) return list;
  const seriesByKey = new Map<string, EventSeries>();
  for (const { metadata, involvedObject } of list.value.items ?? []) {
    const [node, code] = [involvedObject?.name, metadata?.labels?.[codeLabel]];
    if (node && code)
      seriesByKey.set(`${node} ${code}`, { node, code, message: '', writtenMs: neverWrittenMs });
  }
  return ok(seriesByKey);
}

/** Returns the Event message for each node and alarm code that is raised. Adds new such series to `seriesByKey`. */
function messagesBySeries(
  alarms: AlarmsByNode,
  nodes: Nodes,
  seriesByKey: Map<string, EventSeries>,
): ReadonlyMap<EventSeries, string> {
  const messages = new Map<EventSeries, string>();
  for (const [node, all] of alarms) {
    if (!nodes.has(node)) continue;
    for (const code of new Set(all.map(codeOf))) {
      const key = `${node} ${code}`;
      const series = seriesByKey.get(key) ?? {
        node,
        code,
        message: undefined,
        writtenMs: neverWrittenMs,
      };
      seriesByKey.set(key, series);
      const sameCode = all.filter((each) => codeOf(each) === code);
      messages.set(series, warningText(code, sameCode));
    }
  }
  return messages;
}

/**
 * Returns the code under which an alarm is reported. All codes that this version does not know share one, so that a
 * member cannot create Events without bound.
 */
function codeOf({ code }: NodeAlarm): string {
  return titleOf(code) === undefined ? 'alarm' : code;
}

/** The titles of the problems that the manager finds. No agent raises them. */
const managerProblemTitles: ReadonlyMap<string, string> = new Map([
  ['node-deleted', 'A deleted Node still owns addresses'],
  ['node-unstarted', 'A Node was deleted while it joined'],
  ['no-quorum', 'This node has lost its quorum'],
  ['cluster-lost', 'This node cannot join'],
  ['agent-down', 'The agent does not answer'],
  ['no-allocation', 'New pods get no address'],
  ['no-route', 'Pod traffic has no route'],
  ['no-traffic', 'Pods of different nodes cannot talk'],
  ['network-unused', 'The container runtime does not use Hedgerow'],
  ['restored', 'The namespace was restored from another cluster'],
]);

function titleOf(code: string): string | undefined {
  return managerProblemTitles.get(code) ?? adviceFor('alarm', code)?.title;
}

/** The reason under which Kubernetes shows a code. */
export function reasonOf(code: string): string {
  return `Hedgerow${code.replace(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase())}`;
}

/** The reason and the message under which Kubernetes shows an alarm. */
export function describeAlarm(alarm: NodeAlarm): {
  readonly reason: string;
  readonly message: string;
} {
  const code = codeOf(alarm);
  return { reason: reasonOf(code), message: warningText(code, [alarm]) };
}

function warningText(code: string, alarms: readonly NodeAlarm[]): string {
  const title = managerProblemTitles.get(code);
  if (title === undefined) return alarmSummary(code, alarms, maxMessageLength);
  return `${title}: ${printable(alarms[0]?.message)}. See docs/reference/kubernetes.md`;
}

/**
 * Writes the warning Event for one node and alarm code. Without a message, it writes an Event that the alarm has
 * cleared, and then removes the label that marks the warning as raised.
 */
async function writeAlarmEvent(
  client: KubernetesClient,
  { node, code }: EventSeries,
  uid: string | undefined,
  message: string | undefined,
): Promise<Result<unknown>> {
  const name = `${node}.${client.namespace}-${code}`;
  const reason = reasonOf(code);
  const involvedObject = { apiVersion: 'v1', kind: 'Node', name: node, uid };
  const labels = { [codeLabel]: code };
  if (message !== undefined) {
    const raisedLabels = { ...labels, [raisedAlarmLabel]: client.namespace };
    return createOrCountEvent(client, name, raisedLabels, {
      involvedObject,
      type: 'Warning',
      reason,
      message,
    });
  }
  const title = titleOf(code);
  const cleared = await createOrCountEvent(client, `${name}-cleared`, labels, {
    involvedObject,
    type: 'Normal',
    reason: 'HedgerowAlarmCleared',
    message: `${reason} has cleared${title === undefined ? '' : ` (${title})`}`,
  });
  if (!cleared.ok) return cleared;
  const path = `${eventsPath}/${name}`;
  const warning = await client.request<EventObject>('GET', path);
  if (!warning.ok) return warning.error.code === 'not-found' ? ok(undefined) : warning;
  const metadata = { ...warning.value.metadata, labels };
  return client.request('PUT', path, { ...warning.value, metadata });
}

/** Creates the Event, or counts one more occurrence of it. */
async function createOrCountEvent(
  client: KubernetesClient,
  name: string,
  labels: Readonly<Record<string, string>>,
  fields: object,
): Promise<Result<unknown>> {
  const path = `${eventsPath}/${name}`;
  const read = await client.request<EventObject>('GET', path);
  if (!read.ok && read.error.code !== 'not-found') return read;
  const before = read.ok ? read.value : {};
  const now = new Date().toISOString().replace(/\.\d+/, '');
  const event = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { ...before.metadata, name, labels },
    ...fields,
    source: { component: eventSourceComponent },
    reportingComponent: eventSourceComponent,
    count: (before.count ?? 0) + 1,
    firstTimestamp: before.firstTimestamp ?? now,
    lastTimestamp: now,
  };
  return read.ok ? client.request('PUT', path, event) : client.request('POST', eventsPath, event);
}
