// The calls that Multus makes for a pod's secondary network, on a real node and for a real sandbox. Neither Debian nor conda-forge
// has Multus itself. See createRuntimeConf and newCNIRuntimeConf in its pkg/types/conf.go.

import type { Lab } from './lab/lab.ts';
import type { Pod } from './workload.ts';

/** One entry of the annotation k8s.v1.cni.cncf.io/networks. */
interface Selection {
  readonly name: string;
  readonly interface: string;
  readonly ips?: readonly string[];
}

/** An interface of a pod. */
interface Attachment {
  /** With its prefix length. */
  readonly cidr: string;
  readonly address: string;
  /** Sends CHECK, then DEL. */
  detach(): Promise<void>;
}

/** The CustomResourceDefinition that Multus installs, without its schema. */
export const attachmentDefinitions: string = JSON.stringify({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'network-attachment-definitions.k8s.cni.cncf.io' },
  spec: {
    group: 'k8s.cni.cncf.io',
    scope: 'Namespaced',
    names: { plural: 'network-attachment-definitions', kind: 'NetworkAttachmentDefinition' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
});

/** Attaches the pod to the NetworkAttachmentDefinition of this name. Rejects with the plugin's error. */
export async function attach(lab: Lab, pod: Pod, selection: Selection): Promise<Attachment> {
  const { name, ips } = selection;
  const { plugins, ...list } = JSON.parse(
    await lab.sh(
      `kubectl get network-attachment-definitions ${name} --output 'jsonpath={.spec.config}'`,
    ),
  );
  const [plugin] = plugins;
  // libcni passes only the capabilities that a plugin declares.
  const runtime = ips !== undefined && plugin.capabilities?.ips ? { runtimeConfig: { ips } } : {};
  const variables = await variablesOf(lab, pod, selection.interface);
  const call = (verb: string, overrides: object = {}): Promise<string> => {
    const config = JSON.stringify({ ...plugin, ...list, ...runtime, ...overrides });
    const command = `CNI_COMMAND=${verb} ${variables} /opt/cni/bin/${plugin.type}`;
    return lab.node(pod.node).sh(`${command} 2>&1 <<'END'\n${config}\nEND`);
  };
  const prevResult = JSON.parse(await call('ADD'));
  const cidr: string = prevResult.ips[0].address;
  return {
    cidr,
    address: cidr.replace(/\/.*/, ''),
    async detach() {
      for (const verb of ['CHECK', 'DEL']) await call(verb, { prevResult });
    },
  };
}

async function variablesOf(lab: Lab, pod: Pod, ifName: string): Promise<string> {
  const containers = 'ctr --namespace k8s.io containers';
  const filter = `labels."io.kubernetes.pod.uid"==${pod.uid},labels."io.cri-containerd.kind"==sandbox`;
  const { ID: id, Spec: spec } = JSON.parse(
    await lab.node(pod.node).sh(`${containers} info $(${containers} list --quiet '${filter}')`),
  );
  const netns = spec.linux.namespaces.find(({ type }: { type: string }) => type === 'network').path;
  const args = [
    'IgnoreUnknown=true',
    `K8S_POD_NAMESPACE=${pod.namespace}`,
    `K8S_POD_NAME=${pod.name}`,
    `K8S_POD_INFRA_CONTAINER_ID=${id}`,
    `K8S_POD_UID=${pod.uid}`,
  ];
  return `CNI_PATH=/opt/cni/bin CNI_CONTAINERID=${id} CNI_NETNS=${netns} CNI_IFNAME=${ifName} CNI_ARGS='${args.join(';')}'`;
}
