// Test pods in the lab, and what tests ask of them and of the agents.

import { expect } from 'vitest';
import { busyboxImage } from './lab/images.ts';
import type { Lab, NodeName } from './lab/lab.ts';

/** A running pod. It answers HTTP requests with the address that they came from. */
export interface Pod {
  readonly name: string;
  readonly namespace: string;
  readonly node: NodeName;
  readonly uid: string;
  readonly address: string;
}

/** kubectl in Hedgerow's namespace. */
export const kubectlHedgerow = 'kubectl --namespace hedgerow';

/** Runs a `hedgerow` command in the manager's pod. */
export const hedgerowInManager: string = `${kubectlHedgerow} exec deployment/hedgerow-manager -- hedgerow`;

// Kubernetes turns $$ into $.
const server = `trap exit TERM
mkdir -p /www/cgi-bin
printf '#!/bin/sh\\necho\\necho $$REMOTE_ADDR\\n' >/www/cgi-bin/source
chmod +x /www/cgi-bin/source
httpd -f -p 0.0.0.0:80 -h /www & wait`;

/** The container of a test pod. */
export const serverContainer: object = {
  name: 'web',
  image: busyboxImage,
  command: ['sh', '-c', server],
};

/** Starts one pod on each of these nodes, with the label `app=APP`, and waits until they run. `ports` are those of its container. */
export async function startPods(
  lab: Lab,
  app: string,
  nodes: readonly NodeName[],
  { namespace = 'default', ports = [] as readonly object[] } = {},
): Promise<readonly Pod[]> {
  const container = { ...serverContainer, ports };
  const items = nodes.map((nodeName, at) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `${app}-${at}`, labels: { app } },
    spec: { nodeName, containers: [container], terminationGracePeriodSeconds: 1 },
  }));
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  // A new namespace has no service account for a moment.
  await lab.eventually(`kubectl --namespace ${namespace} apply -f - <<'END'\n${list}\nEND`);
  await lab.sh(
    `kubectl --namespace ${namespace} wait --for condition=Ready pod -l app=${app} --timeout 9m`,
  );
  return podsOf(lab, app, namespace);
}

/** The pods with this label. */
export async function podsOf(
  lab: Lab,
  app: string,
  namespace = 'default',
): Promise<readonly Pod[]> {
  const fields = '{.metadata.name} {.spec.nodeName} {.metadata.uid} {.status.podIP}';
  const output = `--output 'jsonpath={range .items[*]}${fields}{"\\n"}{end}'`;
  const text = await lab.sh(`kubectl --namespace ${namespace} get pods -l app=${app} ${output}`);
  return text.split('\n').map((line) => {
    const [name = '', node, uid = '', address = ''] = line.split(' ');
    return { name, namespace, node: node as NodeName, uid, address };
  });
}

/** The command that prints, for each target, the source address that it sees in a request from this pod. */
export function sourceQueryCommand({ name, namespace }: Pod, targets: readonly string[]): string {
  const requests = targets.map((target) => `timeout 20 wget -qO- ${target}/cgi-bin/source`);
  return `kubectl --namespace ${namespace} exec ${name} -- sh -c '${requests.join(' && ')}'`;
}

/** The answers to `sourceQueryCommand`. Waits for routes and Services. */
export async function observedSources(
  lab: Lab,
  pod: Pod,
  targets: readonly string[],
): Promise<readonly string[]> {
  return (await lab.eventually(sourceQueryCommand(pod, targets))).split('\n');
}

/** Checks that the pods have distinct addresses, and that each reaches all with its own address as the source. */
export async function expectConnected(lab: Lab, pods: readonly Pod[]): Promise<void> {
  const addresses = pods.map(({ address }) => address);
  expect(new Set(addresses).size).toBe(pods.length);
  for (const pod of pods)
    expect(await observedSources(lab, pod, addresses)).toEqual(addresses.map(() => pod.address));
}

/** The command that runs `hedgerow` in the agent's pod on this node. */
export function hedgerowOn(node: NodeName): string {
  const selector = `-l app.kubernetes.io/component=agent --field-selector spec.nodeName=${node}`;
  const pod = `$(${kubectlHedgerow} get pods ${selector} --output name)`;
  return `${kubectlHedgerow} exec ${pod} --container agent -- hedgerow`;
}

/** Waits until the manager's log has a line that matches this extended regular expression. */
export function untilManagerLogs(lab: Lab, pattern: string): Promise<string> {
  const logs = `${kubectlHedgerow} logs -l app.kubernetes.io/component=manager --tail 100`;
  return lab.eventually(`${logs} | grep -E '${pattern}'`);
}
