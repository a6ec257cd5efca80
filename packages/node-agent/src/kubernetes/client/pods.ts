/** Reads from the Kubernetes API which addresses pods have, and on which nodes agents run. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import type { KubernetesClient } from './client.ts';

interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly hostNetwork?: boolean;
    readonly nodeName?: string;
    readonly containers?: readonly {
      readonly env?: readonly {
        readonly name: string;
        readonly valueFrom?: { readonly fieldRef?: object };
      }[];
    }[];
    readonly volumes?: readonly { readonly name: string }[];
  };
  readonly status?: {
    readonly phase?: string;
    /** When the kubelet accepted the pod. */
    readonly startTime?: string;
    readonly containerStatuses?: readonly {
      readonly ready: boolean;
      readonly state?: { readonly running?: object };
    }[];
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly podIPs?: readonly { readonly ip: string }[];
    readonly hostIPs?: readonly { readonly ip: string }[];
  };
}

interface PodList {
  readonly metadata?: { readonly continue?: string };
  readonly items: readonly Pod[];
}

/** One address of a pod. */
export interface PodAddress {
  readonly address: Address;
  /** The pod's `namespace/name`. */
  readonly holder: string;
  /** The name of the pod's Node. */
  readonly node: string;
  /** When the pod was created, in ISO 8601. */
  readonly since?: string | undefined;
  /** Present if the pod is being deleted. Its status can then show an address that it has released. */
  readonly isEnding?: true;
  /** Present if the pod has no sandbox. The address is then left from an earlier one, as after its node was reinstalled. */
  readonly isStale?: true;
}

/** What the pods of one Node show about its runtime. */
export interface NodePods {
  /** When the list began, in milliseconds since 1970. */
  readonly listedAtMs: number;
  /** True if the agent's pod installs the pod network. */
  isPodNetwork?: true;
  /** The first address of the newest pod that has one. */
  newest?: PodAddress;
  /** The pods that wait for their sandboxes. */
  waiting?: readonly { readonly holder: string; readonly since: string }[];
}

/** One list of all pods. */
export interface Pods {
  readonly addresses: readonly PodAddress[];
  readonly byNode: ReadonlyMap<string, NodePods>;
}

/** Multus lists the addresses of a pod's further networks here. */
const networkStatusAnnotation = 'k8s.v1.cni.cncf.io/network-status';
const pageSize = 200;
const notPodListRefusal = refuse(
  'kubernetes',
  'The Kubernetes response to /api/v1/pods is not a pod list.',
);

/**
 * Lists the addresses of all pods, except pods that have finished or use the host's network. Codes: those of
 * `KubernetesClient.request`.
 */
export async function readPodAddresses(
  client: KubernetesClient,
): Promise<Result<readonly PodAddress[]>> {
  const pods = await readPods(client);
  return pods.ok ? ok(pods.value.addresses) : pods;
}

/** Like `readPodAddresses`, and also sums up the pods of each Node. With `onlyNode`, it asks the API server's cache for that Node's pods. */
export async function readPods(client: KubernetesClient, onlyNode?: string): Promise<Result<Pods>> {
  const listedAtMs = Date.now();
  const scope =
    onlyNode === undefined
      ? `limit=${pageSize}`
      : `resourceVersion=0&fieldSelector=${encodeURIComponent(`spec.nodeName=${onlyNode}`)}`;
  const addresses: PodAddress[] = [];
  const byNode = new Map<string, NodePods>();
  let next = '';
  do {
    const query = `${scope}${next && `&continue=${encodeURIComponent(next)}`}`;
    const page = await client.request<PodList>('GET', `/api/v1/pods?${query}`);
    if (!page.ok) return page;
    if (!Array.isArray(page.value.items)) return notPodListRefusal;
    for (const pod of page.value.items) {
      const [podAddresses, node] = [addressesOf(pod), pod.spec?.nodeName ?? ''];
      addresses.push(...podAddresses);
      byNode.set(node, addPodToSummary(byNode.get(node) ?? { listedAtMs }, pod, podAddresses));
    }
    next = page.value.metadata?.continue ?? '';
  } while (next !== '');
  return ok({ addresses, byNode });
}

function addPodToSummary(summary: NodePods, pod: Pod, [first]: readonly PodAddress[]): NodePods {
  const { metadata, spec, status } = pod;
  const { namespace, name, labels = {}, creationTimestamp: since = '' } = metadata;
  const isOurs = labels['app.kubernetes.io/name'] === 'hedgerow';
  const isAgent = isOurs && labels['app.kubernetes.io/component'] === 'agent';
  if (isAgent && spec?.volumes?.some((volume) => volume.name === 'cni-conf'))
    return { ...summary, isPodNetwork: true };
  if (spec?.hostNetwork || metadata.deletionTimestamp) return summary;
  if (first !== undefined && !first.isStale)
    return since >= (summary.newest?.since ?? '') ? { ...summary, newest: first } : summary;
  if (status?.phase !== 'Pending' || spec?.nodeName === undefined) return summary;
  return {
    ...summary,
    waiting: [
      ...(summary.waiting ?? []),
      { holder: `${namespace}/${name}`, since: status.startTime ?? since },
    ],
  };
}

/**
 * Lists the nodes whose agent pod is running. These nodes are members, because the pod's init containers finish only on
 * a member. Codes: those of `KubernetesClient.request`.
 */
export async function readAgentNodes(client: KubernetesClient): Promise<Result<readonly string[]>> {
  const selector = encodeURIComponent('app.kubernetes.io/name=hedgerow');
  const list = await client.request<PodList>('GET', `/api/v1/pods?labelSelector=${selector}`);
  if (!list.ok) return list;
  if (!Array.isArray(list.value.items)) return notPodListRefusal;
  const agents = list.value.items.filter(
    ({ metadata, status }) =>
      metadata.labels?.['app.kubernetes.io/component'] === 'agent' && status?.phase === 'Running',
  );
  return ok(agents.map(({ metadata, spec }) => spec?.nodeName ?? metadata.name));
}

/** A running agent pod that takes its node address from Kubernetes. */
interface AgentPod {
  readonly name: string;
  /** The addresses that its agent would get if it started now. */
  readonly hostAddresses: readonly string[];
}

/** Returns the agent pod of a Node, or undefined if it has no such pod. Codes: those of `KubernetesClient.request`. */
export async function readAgentPod(
  client: KubernetesClient,
  node: string,
): Promise<Result<AgentPod | undefined>> {
  const query = new URLSearchParams({
    labelSelector: 'app.kubernetes.io/name=hedgerow,app.kubernetes.io/component=agent',
    fieldSelector: `spec.nodeName=${node}`,
  });
  const list = await client.request<Partial<PodList>>(
    'GET',
    `/api/v1/namespaces/${client.namespace}/pods?${query}`,
  );
  if (!list.ok) return list;
  const pod = list.value.items?.find(
    ({ metadata, spec, status }) =>
      !metadata.deletionTimestamp &&
      status?.phase === 'Running' &&
      spec?.containers?.[0]?.env?.some(
        ({ name, valueFrom }) => name === 'HEDGEROW_NODE_ADDRESS' && valueFrom?.fieldRef,
      ),
  );
  const hostAddresses = pod?.status?.hostIPs?.map(({ ip }) => ip) ?? [];
  return ok(pod && { name: pod.metadata.name, hostAddresses });
}

/** True if a manager's pod is ready, and is not being deleted. False if the API does not say. */
export async function hasReadyManager(client: KubernetesClient): Promise<boolean> {
  const selector = encodeURIComponent(
    'app.kubernetes.io/name=hedgerow,app.kubernetes.io/component=manager',
  );
  const list = await client.request<Partial<PodList>>(
    'GET',
    `/api/v1/namespaces/${client.namespace}/pods?labelSelector=${selector}`,
  );
  const pods = list.ok ? (list.value.items ?? []) : [];
  return pods.some(
    ({ metadata, status }) =>
      !metadata.deletionTimestamp && status?.containerStatuses?.every(({ ready }) => ready),
  );
}

/** True if the kubelet reports that the pod runs nothing, and has no sandbox or no address. Multus leaves its annotation on such a pod. */
function lacksSandbox({ status }: Pod): boolean {
  const { phase, podIPs = [], conditions = [], containerStatuses = [] } = status ?? {};
  if (phase === undefined || containerStatuses.some(({ state }) => state?.running)) return false;
  const sandbox = conditions.find(({ type }) => type === 'PodReadyToStartContainers');
  return sandbox === undefined ? podIPs.length === 0 : sandbox.status === 'False';
}

function addressesOf(pod: Pod): readonly PodAddress[] {
  const { metadata, spec, status } = pod;
  if (spec?.hostNetwork || status?.phase === 'Succeeded' || status?.phase === 'Failed') return [];
  const holder = `${metadata.namespace}/${metadata.name}`;
  const primary = (status?.podIPs ?? []).map(({ ip }) => ip);
  const texts = new Set([
    ...primary,
    ...secondaryAddresses(metadata.annotations?.[networkStatusAnnotation]),
  ]);
  return validAddresses([...texts]).map((address) => ({
    address,
    holder,
    node: spec?.nodeName ?? '',
    since: metadata.creationTimestamp,
    ...(metadata.deletionTimestamp && { isEnding: true as const }),
    ...(lacksSandbox(pod) && { isStale: true as const }),
  }));
}

/**
 * Reads the addresses in Multus' network status annotation. A malformed annotation is ignored, because any user who
 * creates a pod can write it.
 */
function secondaryAddresses(annotation: string = '[]'): readonly string[] {
  try {
    const networks: readonly { readonly ips?: readonly unknown[] }[] = JSON.parse(annotation);
    return networks.flatMap(({ ips }) => ips ?? []).map(String);
  } catch {
    return [];
  }
}
