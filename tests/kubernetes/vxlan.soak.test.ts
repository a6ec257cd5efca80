// The chart with its default `vxlan`, then `wireguard`, on a real cluster, whose nodes are on two subnets behind a router that drops the addresses of pods.

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { hedgerowArchive } from './lab/images.ts';
import { addressOf, importImageCommand, nodeNames, remoteAddress } from './lab/lab.ts';
import { labNeeds } from './lab/tools.ts';
import { sharedLab, timeout } from './sharedLab.ts';
import {
  expectConnected,
  hedgerowOn,
  kubectlHedgerow,
  observedSources,
  type Pod,
  startPods,
} from './workload.ts';

const needs = { ...labNeeds, binaries: [...(labNeeds.binaries ?? []), 'tcpdump', 'wireguard-go'] };

/** Lets `wg` in the agents' pods reach a wireguard-go on their nodes, which stands in for a missing kernel module. */
const socketMount = {
  volumes: [{ name: 'wireguard', hostPath: { path: '/run/wireguard', type: 'DirectoryOrCreate' } }],
  containers: [
    { name: 'agent', volumeMounts: [{ name: 'wireguard', mountPath: '/var/run/wireguard' }] },
  ],
};

describe.skipIf(requires(needs))('Kubernetes on two subnets', { timeout }, () => {
  const lab = sharedLab('routed');
  let pods: readonly [Pod, Pod, Pod];

  /** Has the pods call each other, and returns what the router could read of their requests. */
  async function seenByRouter(): Promise<string> {
    const pid = await lab().sh(
      'tcpdump -i any -Z root -nlA --immediate-mode not tcp or port 80 >capture 2>&1 & echo $!',
    );
    await lab().eventually('grep listening capture');
    await expectConnected(lab(), pods);
    await lab().eventually(`ping -c1 ${remoteAddress} && grep 'echo reply' capture`);
    return lab().sh(`kill ${pid}; cat capture; rm capture`);
  }

  it('connects the pods of all nodes, with their own source addresses', async () => {
    await lab().provision(importImageCommand(await hedgerowArchive(join(lab().home, 'images'))));
    await lab().sh(`kubectl apply -f deploy/kubernetes/namespace.yaml
      helm install hedgerow deploy/helm --namespace hedgerow
      ${kubectlHedgerow} rollout status daemonset/hedgerow`);
    pods = (await startPods(lab(), 'web', nodeNames)) as typeof pods;
    await expectConnected(lab(), pods);
  });

  it('serves cluster IPs to pods and hosts, node ports and host ports', async () => {
    await lab().sh('kubectl label pod web-1 role=server');
    const port = await lab().sh(
      `kubectl expose pod web-1 --port 80 --cluster-ip 10.96.0.80 --type NodePort --output 'jsonpath={.spec.ports[0].nodePort}'`,
    );
    await startPods(lab(), 'port', ['worker-2'], {
      namespace: 'kube-system',
      ports: [{ containerPort: 80, hostPort: 8080 }],
    });
    const seen = await observedSources(lab(), pods[0], [
      '10.96.0.80',
      `${addressOf('worker-2')}:8080`,
    ]);
    expect(seen).toEqual([pods[0].address, remoteAddress]);
    const { tunnel } = JSON.parse(await lab().sh(`${hedgerowOn('worker-1')} status --json`));
    const get = (target: string): string => `curl -fsS -m 30 ${target}/cgi-bin/source`;
    expect(await lab().sh(get(`${remoteAddress}:${port}`))).toBe(tunnel.addresses[0]);
    expect(await lab().node('worker-1').sh(get('10.96.0.80'))).toBe(tunnel.addresses[0]);
  });

  it("limits the tunnel's port to members, and doctor's probe works with only the pod's privileges", async () => {
    const rules = await lab().node('worker-1').sh('nft list ruleset inet');
    expect(rules).toMatch(/192\.0\.2\.2, 192\.0\.2\.3 } return.*udp dport 4710 /s);
    const report = await lab().eventually(`${hedgerowOn('worker-1')} doctor`);
    expect(report).toContain('on worker-2 answers through vxlan');
  });

  it('encrypts the traffic of running pods after a Helm upgrade', async () => {
    expect(await seenByRouter()).toContain('GET /cgi-bin/source');
    const { tunnel } = JSON.parse(await lab().sh(`${hedgerowOn('worker-1')} status --json`));
    const patch = JSON.stringify({ spec: { template: { spec: socketMount } } });
    await lab().sh(`helm upgrade hedgerow deploy/helm --namespace hedgerow --set config.routes=wireguard
      ${kubectlHedgerow} patch daemonset hedgerow --patch '${patch}'`);
    // An agent that still runs with vxlan deletes the device, which ends wireguard-go.
    const standIn = `ip link add trial type wireguard && exec ip link delete trial
      while sleep 5; do wireguard-go --foreground ${tunnel.device}w; done`;
    for (const name of nodeNames) void lab().node(name).start('sh', ['-c', standIn]);
    await lab().sh(`${kubectlHedgerow} rollout status daemonset/hedgerow`);
    expect(await seenByRouter()).not.toContain('GET /cgi-bin/source');
    const seen = await observedSources(lab(), pods[0], [
      '10.96.0.80',
      `${addressOf('worker-2')}:8080`,
    ]);
    expect(seen).toEqual([pods[0].address, remoteAddress]);
    const report = await lab().eventually(`${hedgerowOn('worker-1')} doctor`);
    expect(report).toContain('on worker-2 answers through wireguard');
  });
});
