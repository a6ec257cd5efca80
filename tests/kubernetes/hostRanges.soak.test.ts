// The chart on a real cluster, with a pool that gives each node a /24.

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { hedgerowArchive } from './lab/images.ts';
import { importImageCommand, nodeNames } from './lab/lab.ts';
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

const rangeOf = ({ address }: Pod): string => address.replace(/\d+$/, '0/24');

describe.skipIf(requires(labNeeds))('Kubernetes with a range for each node', { timeout }, () => {
  const lab = sharedLab();
  let pods: readonly [Pod, Pod, Pod];

  it('starts the pods of each node in its own /24, and connects them', async () => {
    await lab().provision(importImageCommand(await hedgerowArchive(join(lab().home, 'images'))));
    await lab().sh(`kubectl apply -f deploy/kubernetes/namespace.yaml
      helm install hedgerow deploy/helm --namespace hedgerow --set-json 'pools=["default=10.244.0.0/16,block=24,subnet=block"]'
      ${kubectlHedgerow} rollout status daemonset/hedgerow`);
    const all = await startPods(lab(), 'web', [...nodeNames, 'worker-1']);
    pods = all.slice(0, 3) as readonly Pod[] as typeof pods;
    const ranges = all.map(rangeOf);
    expect(new Set(ranges).size).toBe(3);
    expect(ranges[3]).toBe(ranges[0]);
    expect(await lab().sh('kubectl exec web-0 -- ip -4 address show eth0')).toContain(
      `${pods[0].address}/24`,
    );
    await expectConnected(lab(), all);
  });

  it('serves a cluster IP, and doctor finds no problem', async () => {
    await lab().sh(`kubectl label pod web-1 role=server
      kubectl expose pod web-1 --port 80 --cluster-ip 10.96.0.80`);
    expect(await observedSources(lab(), pods[0], ['10.96.0.80'])).toEqual([pods[0].address]);
    const report = await lab().eventually(`${hedgerowOn('worker-1')} doctor`);
    expect(report).toContain('on worker-2 answers through vxlan');
  });

  it("keeps a node's range through a power cut", async () => {
    await lab().powerOff('worker-3');
    await lab().powerOn('worker-3');
    // The Node's old pod counts as ready until the kubelet reports, so only a new pod shows that the network is back.
    const started = await startPods(lab(), 'late', ['worker-3']);
    expect(started.map(rangeOf)).toEqual([rangeOf(pods[2])]);
    await expectConnected(lab(), [pods[0], ...started]);
  });
});
