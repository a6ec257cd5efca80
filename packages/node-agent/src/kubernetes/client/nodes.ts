/** The Nodes of a Kubernetes cluster, as they are now: listed once, and followed by a watch. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { backoffMs, type KubernetesClient, pause } from './client.ts';

/** The properties of a Kubernetes Node that the manager acts on. */
export interface NodeFacts {
  readonly uid: string;
  /** The machine id that the kubelet reports, or ''. */
  readonly machineId: string;
  /** The Node's first internal IP address. */
  readonly address?: string | undefined;
  /** All of its internal and external IP addresses. */
  readonly addresses?: readonly string[] | undefined;
  /** The Node is cordoned, is being deleted, or has the taint of an autoscaler that is removing it. */
  readonly isDraining: boolean;
  /** The Node drains only because it is cordoned. */
  readonly isCordoned?: boolean;
  /** The kubelet reports that the container runtime has no pod network. */
  readonly lacksNetwork?: boolean;
  /** The Node has the condition `NetworkUnavailable`, so the scheduler avoids it. */
  readonly isNetworkUnavailable?: boolean;
  /** The kubelet has stopped reporting, so the status of its pods is old. */
  readonly isSilent?: boolean;
  /** The Node's condition `HedgerowProblem`. */
  readonly problem?: Condition | undefined;
  /** The Node has the taint `node.kubernetes.io/out-of-service`, which asserts that the machine is off. */
  readonly isOutOfService: boolean;
  /** The Node has the annotation `hedgerow.dev/leave`, which asks its member to leave. */
  readonly isLeaving: boolean;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

/** The type of the Node condition that the manager writes. */
export const problemCondition = 'HedgerowProblem';

/** Nodes by name. */
export type Nodes = ReadonlyMap<string, NodeFacts>;

interface NodeObject {
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly deletionTimestamp?: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly unschedulable?: boolean;
    readonly taints?: readonly { readonly key: string }[];
  };
  readonly status?: {
    readonly nodeInfo?: { readonly machineID?: string };
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly conditions?: readonly Condition[];
  };
}

interface NodeList {
  readonly metadata?: { readonly resourceVersion: string; readonly continue?: string };
  readonly items?: readonly NodeObject[];
}

type Event =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: NodeObject }
  | {
      readonly type: 'ERROR';
      readonly object: { readonly code: number; readonly message: string };
    };

/** The Nodes, and the version from which a watch continues. */
interface NodeCache {
  readonly nodes: Map<string, NodeFacts>;
  version: string;
}

const outOfServiceTaint = 'node.kubernetes.io/out-of-service';
/** Karpenter never cordons, and the cluster autoscaler only with a flag. The last taint is Karpenter's before its version 1. */
const drainTaints: ReadonlySet<string> = new Set([
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
]);
const leaveAnnotation = 'hedgerow.dev/leave';

/** Nodes per page of a list. Each takes from a few hundred to a few thousand bytes. */
const pageSize = 200;
/** A watch that lasted this long resets the backoff. */
const backoffResetMs = 30_000;
/**
 * The failures after which a watch resumes from its last resource version. Listing all Nodes again would only add load.
 */
const resumableCodes: readonly string[] = ['kubernetes-down', 'kubernetes-busy'];

interface WatchOptions {
  /** The first pause of the backoff. */
  readonly firstPauseMs?: number;
  /** Called when a watch opens, and when a Node appears, disappears, or starts or stops draining. */
  readonly onChange?: () => void;
}

/**
 * Watches the Kubernetes Nodes until the signal aborts, which the client must use too. The returned function gives the
 * current Nodes, or undefined between a failure and the next watch. `onProblem` receives each failure, unless it repeats the
 * last one.
 */
export function watchNodes(
  client: KubernetesClient,
  signal: AbortSignal,
  onProblem: (problem: string) => void,
  { firstPauseMs = 1_000, onChange }: WatchOptions = {},
): () => Nodes | undefined {
  let nodeCache: NodeCache | undefined;
  let current: Nodes | undefined;
  void watchLoop();
  return () => current;

  async function watchLoop(): Promise<void> {
    let [attempts, lastProblem] = [0, ''];
    while (!signal.aborted) {
      const startMs = performance.now();
      const watchResult = await listAndWatch();
      if (!watchResult.ok) current = undefined;
      if (signal.aborted) return;
      if (!watchResult.ok && !resumableCodes.includes(watchResult.error.code))
        nodeCache = undefined;
      const problem =
        watchResult.ok || watchResult.error.code === 'expired' ? '' : watchResult.error.message;
      if (problem !== '' && problem !== lastProblem) onProblem(problem);
      lastProblem = problem;
      const wasWatchStable =
        nodeCache !== undefined && performance.now() - startMs >= backoffResetMs;
      attempts = wasWatchStable ? 1 : attempts + 1;
      await pause(backoffMs(attempts, firstPauseMs), signal);
    }
  }

  async function listAndWatch(): Promise<Result<void>> {
    const initial = nodeCache === undefined ? await listNodes(client) : ok(nodeCache);
    if (!initial.ok) return initial;
    nodeCache = initial.value;
    return watchFrom(client, nodeCache, (isCurrent) => {
      current = isCurrent ? initial.value.nodes : undefined;
      onChange?.();
    });
  }
}

/** Applies the events of one watch: https://kubernetes.io/docs/reference/using-api/api-concepts/ */
async function watchFrom(
  client: KubernetesClient,
  listed: NodeCache,
  setCurrent: (isCurrent: boolean) => void,
): Promise<Result<void>> {
  let failure: Result<never> | undefined;
  const applyEvent = ({ type, object }: Event): void => {
    if (type === 'ERROR') {
      setCurrent(false);
      const code = object.code === 410 ? 'expired' : 'kubernetes';
      failure = refuse(code, `Kubernetes ended the watch (${object.code}): ${object.message}.`);
      return;
    }
    const before = listed.nodes.get(object.metadata.name);
    if (type === 'DELETED') listed.nodes.delete(object.metadata.name);
    if (type === 'ADDED' || type === 'MODIFIED') storeNode(listed.nodes, object);
    listed.version = object.metadata.resourceVersion;
    const after = listed.nodes.get(object.metadata.name);
    if (after?.isDraining !== before?.isDraining || after?.isCordoned !== before?.isCordoned)
      setCurrent(failure === undefined);
  };
  const version = encodeURIComponent(listed.version);
  const path = `/api/v1/nodes?watch=1&allowWatchBookmarks=true&resourceVersion=${version}`;
  const ended = await client.watch(path, applyEvent, () => setCurrent(true));
  return failure ?? ended;
}

/** Lists all Nodes. The request has no resource version, so the API answers with its latest state. Codes: those of the client. */
export async function readNodes(client: KubernetesClient): Promise<Result<Nodes>> {
  const listed = await listNodes(client);
  return listed.ok ? ok(listed.value.nodes) : listed;
}

async function listNodes(client: KubernetesClient): Promise<Result<NodeCache>> {
  const nodes = new Map<string, NodeFacts>();
  for (let next = ''; ;) {
    const path = `/api/v1/nodes?limit=${pageSize}&continue=${encodeURIComponent(next)}`;
    const page = await client.request<NodeList>('GET', path);
    if (!page.ok) return page;
    const { items, metadata } = page.value;
    if (!metadata || !Array.isArray(items) || !items.every((each) => each?.metadata))
      return refuse('kubernetes', 'The Kubernetes response to /api/v1/nodes is not a Node list.');
    for (const each of items) storeNode(nodes, each);
    next = metadata.continue ?? '';
    if (next === '') return ok({ nodes, version: metadata.resourceVersion });
  }
}

function isWithoutNetwork({ type, status, message = '' }: Condition): boolean {
  return type === 'Ready' && status === 'False' && message.includes('NetworkReady=false');
}

function storeNode(nodes: NodeCache['nodes'], { metadata, spec, status }: NodeObject): void {
  const isTainted = spec?.taints?.some(({ key }) => drainTaints.has(key)) ?? false;
  const isBeingRemoved = isTainted || Boolean(metadata.deletionTimestamp);
  const isCordoned = spec?.unschedulable === true && !isBeingRemoved;
  const conditionOf = (wanted: string): Condition | undefined =>
    status?.conditions?.find(({ type }) => type === wanted);
  nodes.set(metadata.name, {
    uid: metadata.uid ?? metadata.name,
    machineId: status?.nodeInfo?.machineID ?? '',
    address: status?.addresses?.find(({ type }) => type === 'InternalIP')?.address,
    addresses: status?.addresses?.flatMap(({ type, address }) =>
      type.endsWith('IP') ? address : [],
    ),
    isDraining: isBeingRemoved || isCordoned,
    ...(isCordoned && { isCordoned }),
    problem: conditionOf(problemCondition),
    ...(conditionOf('NetworkUnavailable')?.status === 'True' && { isNetworkUnavailable: true }),
    ...(conditionOf('Ready')?.status === 'Unknown' && { isSilent: true }),
    ...(status?.conditions?.some(isWithoutNetwork) && { lacksNetwork: true }),
    isOutOfService: spec?.taints?.some(({ key }) => key === outOfServiceTaint) ?? false,
    isLeaving: metadata.annotations?.[leaveAnnotation] === 'true',
  });
}
