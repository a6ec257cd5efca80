// The services of a lab node: containerd, kubelet and kube-proxy.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/until.ts';
import { type ControlPlane, controlAddress, flags, kubeconfigOf } from './controlPlane.ts';
import { busyboxImage } from './images.ts';
import { commandTimeoutMs, type Machine } from './machine.ts';

/** containerd 1.6 to 2.1 all read version 2. Root in a container may lack the right to lower OOM scores, and Debian's builds look for
 * plugins in /usr/lib/cni. */
const containerdConfig = (baseSpec: string): string => `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${busyboxImage}"
restrict_oom_score_adj = true
disable_apparmor = true
cni.bin_dir = "/opt/cni/bin"
containerd.runtimes.runc.runtime_type = "io.containerd.runc.v2"
containerd.runtimes.runc.base_runtime_spec = "${baseSpec}"
`;

/** Each container mounts a new /proc, which has the real machine's boot id. This hook runs in its root, and covers that. */
const bootIdHook = {
  path: '/bin/mount',
  args: [
    'mount',
    '-n',
    '--bind',
    '/proc/sys/kernel/random/boot_id',
    'proc/sys/kernel/random/boot_id',
  ],
};

/** Starts containerd, and waits until it answers. */
export async function startRuntime(node: Machine, home: string): Promise<void> {
  const config = join(home, `${node.name}.containerd.toml`);
  const baseSpec = join(home, `${node.name}.spec.json`);
  const spec = JSON.parse(await node.sh('/usr/bin/ctr oci spec'));
  writeFileSync(baseSpec, JSON.stringify({ ...spec, hooks: { createContainer: [bootIdHook] } }));
  writeFileSync(config, containerdConfig(baseSpec));
  const crash = node.start('containerd', ['--config', config, '--log-level', 'warn']);
  const probeContainerd = (): Promise<string> => node.sh('ctr version');
  await Promise.race([
    crash,
    until(`containerd answers on ${node.name}`, probeContainerd, commandTimeoutMs),
  ]);
}

/** Starts the kubelet and kube-proxy. The kubelet registers the Node. Rejects when one of them exits. */
export function startKubelet(
  node: Machine,
  home: string,
  address: string,
  { certificate }: ControlPlane,
): Promise<never> {
  const config = join(home, `${node.name}.kubelet.json`);
  const settings = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    authentication: { x509: { clientCAFile: certificate } },
    authorization: { mode: 'AlwaysAllow' },
    clusterDNS: [controlAddress],
    clusterDomain: 'cluster.local',
    failSwapOn: false,
    oomScoreAdj: 0,
    // The disk and the memory are the real machine's: the kubelet must neither measure them nor evict pods or images for them.
    localStorageCapacityIsolation: false,
    evictionHard: { 'memory.available': '0%' },
    imageGCHighThresholdPercent: 100,
  };
  writeFileSync(config, JSON.stringify(settings));
  const kubeconfig = kubeconfigOf(home, node.name);
  const kubelet = node.start('kubelet', flags({ config, kubeconfig, 'node-ip': address }));
  const proxy = node.start(
    'kube-proxy',
    flags({
      kubeconfig: kubeconfigOf(home, 'proxy'),
      // Covers the pools that the pages use.
      'cluster-cidr': '10.244.0.0/14',
      // The size of the connection table is the real machine's too.
      'conntrack-max-per-core': 0,
      'oom-score-adj': 0,
    }),
  );
  return Promise.race([kubelet, proxy]);
}
