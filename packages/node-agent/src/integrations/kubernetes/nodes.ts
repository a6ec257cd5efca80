/** The Nodes of a Kubernetes cluster, as they are now: listed once, and followed by a watch. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { backoffMs, type KubernetesClient, pause } from './client.ts';

/** The properties of a Kubernetes Node that the controller acts on. */
export interface NodeFacts {
  readonly uid: string;
  /** The Node has the taint `node.kubernetes.io/out-of-service`, which asserts that the machine is off. */
  readonly isOut: boolean;
  /** The Node has the annotation `hedgerow.dev/leave`, which asks its member to leave. */
  readonly isLeaving: boolean;
}

/** Nodes by name. */
export type Nodes = ReadonlyMap<string, NodeFacts>;

interface NodeObject {
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: { readonly taints?: readonly { readonly key: string }[] };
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
interface Listed {
  readonly nodes: Map<string, NodeFacts>;
  version: string;
}

const outTaint = 'node.kubernetes.io/out-of-service';
const leaveAnnotation = 'hedgerow.dev/leave';

/** Nodes per page of a list. Each takes from a few hundred to a few thousand bytes. */
const pageSize = 200;
/** A watch that lasted this long resets the backoff. */
const steadyMs = 30_000;
/**
 * The failures after which a watch resumes from its last resource version. Listing all Nodes again would only add load.
 */
const resumable: readonly string[] = ['kubernetes-down', 'kubernetes-busy'];

/**
 * Watches the Kubernetes Nodes until the signal aborts, which the client must use too. The returned function gives the
 * current Nodes, or undefined between a failure and the next watch. `tell` receives each failure, unless it repeats the
 * last one. `firstPauseMs` is the first pause of the backoff.
 */
export function watchNodes(
  client: KubernetesClient,
  signal: AbortSignal,
  tell: (problem: string) => void,
  firstPauseMs: number = 1_000,
): () => Nodes | undefined {
  let listed: Listed | undefined;
  let current: Nodes | undefined;
  void follow();
  return () => current;

  async function follow(): Promise<void> {
    let [attempts, told] = [0, ''];
    while (!signal.aborted) {
      const startMs = performance.now();
      const ended = await attempt();
      if (!ended.ok) current = undefined;
      if (signal.aborted) return;
      if (!ended.ok && !resumable.includes(ended.error.code)) listed = undefined;
      const problem = ended.ok || ended.error.code === 'expired' ? '' : ended.error.message;
      if (problem !== '' && problem !== told) tell(problem);
      told = problem;
      const isSteady = listed !== undefined && performance.now() - startMs >= steadyMs;
      attempts = isSteady ? 1 : attempts + 1;
      await pause(backoffMs(attempts, firstPauseMs), signal);
    }
  }

  async function attempt(): Promise<Result<void>> {
    const from = listed === undefined ? await listNodes(client) : ok(listed);
    if (!from.ok) return from;
    listed = from.value;
    return watchFrom(client, listed, (isCurrent) => {
      current = isCurrent ? from.value.nodes : undefined;
    });
  }
}

/** Applies the events of one watch: https://kubernetes.io/docs/reference/using-api/api-concepts/ */
async function watchFrom(
  client: KubernetesClient,
  listed: Listed,
  setCurrent: (isCurrent: boolean) => void,
): Promise<Result<void>> {
  let failure: Result<never> | undefined;
  const take = ({ type, object }: Event): void => {
    if (type === 'ERROR') {
      setCurrent(false);
      const code = object.code === 410 ? 'expired' : 'kubernetes';
      failure = refuse(code, `Kubernetes ended the watch (${object.code}): ${object.message}.`);
      return;
    }
    if (type === 'DELETED') listed.nodes.delete(object.metadata.name);
    if (type === 'ADDED' || type === 'MODIFIED') note(listed.nodes, object);
    listed.version = object.metadata.resourceVersion;
  };
  const version = encodeURIComponent(listed.version);
  const path = `/api/v1/nodes?watch=1&allowWatchBookmarks=true&resourceVersion=${version}`;
  const ended = await client.watch(path, take, () => setCurrent(true));
  return failure ?? ended;
}

async function listNodes(client: KubernetesClient): Promise<Result<Listed>> {
  const nodes = new Map<string, NodeFacts>();
  for (let next = ''; ; ) {
    const path = `/api/v1/nodes?limit=${pageSize}&continue=${encodeURIComponent(next)}`;
    const page = await client.ask<NodeList>('GET', path);
    if (!page.ok) return page;
    const { items, metadata } = page.value;
    if (!metadata || !Array.isArray(items) || !items.every((each) => each?.metadata))
      return refuse('kubernetes', 'The Kubernetes response to /api/v1/nodes is not a Node list.');
    for (const each of items) note(nodes, each);
    next = metadata.continue ?? '';
    if (next === '') return ok({ nodes, version: metadata.resourceVersion });
  }
}

function note(nodes: Listed['nodes'], { metadata, spec }: NodeObject): void {
  nodes.set(metadata.name, {
    uid: metadata.uid ?? metadata.name,
    isOut: spec?.taints?.some(({ key }) => key === outTaint) ?? false,
    isLeaving: metadata.annotations?.[leaveAnnotation] === 'true',
  });
}
