// A node group in the lab, changed as an autoscaler or an upgrade changes it. It runs a Deployment behind a Service, a StatefulSet
// that fills a small pool, and a DaemonSet on the pod network. Only `followAdvice` runs a Hedgerow command that changes anything.

import { expect } from 'vitest';
import type { NodeReport } from '../../packages/node-agent/src/contract/status.ts';
import { afterOneSecond } from './lab/controlPlane.ts';
import { type Lab, type NodeName, nodeNames } from './lab/lab.ts';
import {
  hedgerowInManager,
  kubectlHedgerow,
  type Pod,
  podsOf,
  serverContainer,
  sourceQueryCommand,
} from './workload.ts';

/** The pool of the namespace `small`. It has one address for each pod of the StatefulSet. */
export const smallPool = 'small=10.246.0.0/29,range=10.246.0.2-10.246.0.5';
const replicas = { shop: 2, db: 4 };
const serviceAddress = '10.96.0.90';
/** How long pods may fail to start or talk while every Node looks healthy. */
const maxUnreportedFailureMs = 240_000;

/** What each tool sets on a Node before it evicts the pods. */
const cordonCommands = {
  kubectl: 'kubectl cordon $node',
  autoscaler: 'kubectl taint node $node ToBeDeletedByClusterAutoscaler=1:NoSchedule',
  karpenter: 'kubectl taint node $node karpenter.sh/disrupted:NoSchedule',
};
type Tool = keyof typeof cordonCommands;

const evictedPods =
  "pods -A --field-selector spec.nodeName=$node -l 'app.kubernetes.io/component!=agent,app!=logs'";
/**
 * Deletes the pods of `$node`, and polls until they are gone. In Kubernetes 1.34, `kubectl delete` can wait forever
 * if a StatefulSet recreates a pod with the same name (kubernetes/kubernetes#135562).
 */
const deletePodsCommand = `kubectl delete ${evictedPods} --wait=false
  until left=$(kubectl get ${evictedPods} --output name) && [ -z "$left" ]; do sleep 0.2; done`;

/** The machines of a lab that has Hedgerow as its pod network. */
export class NodeGroup {
  readonly #lab: Lab;
  readonly #names = new Set<NodeName>(nodeNames);

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** The running machines, oldest first. */
  get names(): readonly NodeName[] {
    return [...this.#names];
  }

  async startWorkloads(): Promise<void> {
    const items = [
      workload('Deployment', 'default', 'shop', { replicas: replicas.shop }),
      workload('StatefulSet', 'small', 'db', {
        replicas: replicas.db,
        podManagementPolicy: 'Parallel',
      }),
      workload('DaemonSet', 'default', 'logs', {}),
    ];
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await this.#lab.sh(`kubectl create namespace small
      kubectl apply -f - <<'END'\n${list}\nEND
      kubectl expose deployment shop --port 80 --cluster-ip ${serviceAddress}`);
    await this.expectServing();
  }

  /** Boots machines with empty disks, and waits until their Nodes are ready. */
  async add(...names: readonly NodeName[]): Promise<void> {
    await Promise.all(names.map((name) => this.#lab.powerOn(name)));
    for (const name of names) this.#names.add(name);
    await this.#lab.sh(`kubectl wait --for condition=Ready --timeout 9m node ${names.join(' ')}`);
  }

  async drain(name: NodeName, tool: Tool = 'kubectl'): Promise<void> {
    const evict =
      tool === 'kubectl'
        ? 'kubectl drain $node --ignore-daemonsets --delete-emptydir-data --force'
        : deletePodsCommand;
    await this.#lab.sh(`node=${name}\n${cordonCommands[tool]}\n${evict}`);
  }

  /** Destroys machines and leaves their Nodes as they are. */
  async destroy(...names: readonly NodeName[]): Promise<void> {
    await Promise.all(names.map(this.#lab.destroy));
    for (const name of names) this.#names.delete(name);
  }

  /** Destroys machines and deletes their Nodes. It also deletes their pods, which Kubernetes does a minute later. */
  async lose(...names: readonly NodeName[]): Promise<void> {
    await this.destroy(...names);
    await this.#lab.sh(`kubectl delete nodes ${names.join(' ')}`);
    for (const name of names) {
      const pods = `pods -A --field-selector spec.nodeName=${name}`;
      await this.#lab.sh(`kubectl delete ${pods} --force --wait=false --ignore-not-found`);
    }
  }

  /** Destroys a machine as soon as its drain ends. */
  async remove(name: NodeName, tool?: Tool): Promise<void> {
    await this.drain(name, tool);
    await this.lose(name);
  }

  /** Replaces the three machines, each with another tool. A successor with a new name starts first. */
  async replaceAll(successors: readonly NodeName[]): Promise<void> {
    const tools = Object.keys(cordonCommands) as readonly Tool[];
    for (const [at, name] of this.names.entries()) {
      const successor = successors[at] as NodeName;
      if (successor !== name) await this.add(successor);
      await this.remove(name, tools[at]);
      if (successor === name) await this.add(successor);
    }
  }

  /** Powers all machines off, and then on with the addresses of `addressAt`. Waits until every pod has been started again. */
  async restartAll(addressAt: (index: number) => string, isContainer: boolean): Promise<void> {
    const lab = this.#lab;
    const containers = `kubectl get pods -A --output 'jsonpath={..containerStatuses[*].containerID}' | xargs -n1`;
    await lab.sh(`${containers} >containers-before`);
    await Promise.all(this.names.map(lab.powerOff));
    await Promise.all(
      this.names.map((name, at) => lab.powerOn(name, { address: addressAt(at), isContainer })),
    );
    await this.#untilWorks(() =>
      lab.sh(`now=$(${containers}); ! grep -Ff containers-before <<<"$now"`),
    );
  }

  /** Waits until all pods run, and checks that they have distinct addresses and answer on them. */
  async expectServing(): Promise<void> {
    const lab = this.#lab;
    const ready = `kubectl get pods -A -l 'app in (shop, db, logs)' --no-headers | awk '{ print $3, $4 }' | uniq -c`;
    const count = replicas.shop + replicas.db + this.#names.size;
    await this.#untilWorks(() => lab.sh(`[ "$(${ready} | xargs)" = '${count} 1/1 Running' ]`));
    const databases = await podsOf(lab, 'db', 'small');
    const pods = [...databases, ...(await podsOf(lab, 'shop')), ...(await podsOf(lab, 'logs'))];
    const addresses = pods.map(({ address }) => address);
    expect(new Set(addresses).size).toBe(pods.length);
    for (const { address } of databases) expect(address).toMatch(/^10\.246\.0\.[2-5]$/);
    const client = databases[0] as Pod;
    const sourceAddresses = await this.#untilWorks(() =>
      lab.sh(sourceQueryCommand(client, [...addresses, serviceAddress])),
    );
    expect(new Set(sourceAddresses.split('\n'))).toEqual(new Set([client.address]));
    await lab.sh(`${kubectlHedgerow} rollout status daemonset/hedgerow`);
  }

  /** Repeats `attempt` until it succeeds. Fails if it does not for `maxUnreportedFailureMs`, and no Node shows a problem meanwhile. */
  async #untilWorks(attempt: () => Promise<string>): Promise<string> {
    let reportedAtMs = performance.now();
    for (let failures = 1; ; failures += 1) {
      try {
        return await afterOneSecond(attempt);
      } catch (cause) {
        if (failures % 5 === 0 && (await this.#problems()) !== '') reportedAtMs = performance.now();
        if (performance.now() - reportedAtMs > maxUnreportedFailureMs)
          throw new Error('Pods cannot start or talk, and no Node shows a problem.', { cause });
      }
    }
  }

  /** The messages of the Nodes whose condition `HedgerowProblem` is not false. */
  #problems(): Promise<string> {
    const each =
      '{range ..conditions[?(@.type=="HedgerowProblem")]}{.status} {.message}{"\\n"}{end}';
    return this.#lab.sh(`kubectl get nodes --output 'jsonpath=${each}' | sed '/^False/d'`);
  }

  /** Runs the commands that the Nodes' conditions advise, until the pools are whole. */
  async followAdvice(): Promise<void> {
    const unusable = async (): Promise<readonly NodeReport[]> => {
      const command = /`(kubectl [^`]* forget [^`]*)`/.exec(await this.#problems())?.[1];
      if (command !== undefined) await this.#lab.sh(command);
      return this.#unusable();
    };
    await expect.poll(unusable, { interval: 5_000, timeout: 600_000 }).toEqual([]);
  }

  /** The members, as the manager's node sees them. */
  async members(): Promise<readonly NodeReport[]> {
    return JSON.parse(await this.#lab.eventually(`${hedgerowInManager} status --json`)).nodes;
  }

  /** Waits until the running machines own every address, and hold none down. */
  async expectWholePools(): Promise<void> {
    await expect.poll(() => this.#unusable(), { interval: 2_000, timeout: 420_000 }).toEqual([]);
  }

  async #unusable(): Promise<readonly NodeReport[]> {
    return (await this.members()).filter(({ told, owned }) => {
      if (told === undefined) return owned.length > 0;
      return told.pools.some(({ blocks }) => blocks.some(({ use }) => use === 'resting'));
    });
  }
}

function workload(kind: string, namespace: string, app: string, extraSpec: object): object {
  const selector = { matchLabels: { app } };
  // Like a log shipper, the DaemonSet stays on a node until its end.
  const tolerations = kind === 'DaemonSet' ? [{ operator: 'Exists' }] : [];
  const spec = { containers: [serverContainer], tolerations, terminationGracePeriodSeconds: 1 };
  const template = { metadata: { labels: { app } }, spec };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: app, namespace },
    spec: { selector, template, ...extraSpec },
  };
}
