// Nodes come and go on a real cluster with default timers, with and without `nodes.deletedMeansDestroyed`. Each test continues where
// the last one ended.

import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { requires } from '../support/requires.ts';
import { busyboxImage, hedgerowArchive } from './lab/images.ts';
import { importImageCommand, type Lab, type NodeName } from './lab/lab.ts';
import { labNeeds } from './lab/tools.ts';
import { NodeGroup, smallPool } from './nodeGroup.ts';
import { sharedLab, timeout } from './sharedLab.ts';
import { hedgerowOn, kubectlHedgerow, startPods } from './workload.ts';

const page = openPage('how-to/kubernetes.md');

async function install(lab: Lab, deletedMeansDestroyed: boolean): Promise<NodeGroup> {
  await lab.provision(importImageCommand(await hedgerowArchive(join(lab.home, 'images'))));
  await lab.provision('iptables --policy FORWARD DROP');
  const values = {
    network: {
      ipam: { poolsByNamespace: { small: ['small'] } },
      chainedPlugins: [{ type: 'bandwidth', capabilities: { bandwidth: true } }],
    },
    nodes: { deletedMeansDestroyed, areContainers: true },
  };
  const more = `--set 'pools[1]=${smallPool.replace(',', '\\,')}' --values - <<<'${JSON.stringify(values)}'`;
  await lab.sh(`${page.after('The pods need a privileged namespace:').trim()} ${more}`);
  await lab.sh(page.after('wait for the agents and the manager:'));
  const group = new NodeGroup(lab);
  await group.startWorkloads();
  return group;
}

/** Declares the steps in which all nodes restart at once, with other addresses. */
function testRestarts(lab: () => Lab, group: () => NodeGroup): void {
  it('runs pods after all nodes restart with new IP addresses, as those of a kind cluster do', async () => {
    await group().restartAll((at) => `192.0.2.${21 + at}`, true);
    await group().expectServing();
    await lab().sh('kubectl wait nodes --all --for condition=HedgerowProblem=False --timeout 5m');
  });

  it("runs pods after all nodes reboot with each other's addresses", async () => {
    await group().restartAll((at) => `192.0.2.${21 + ((at + 1) % 3)}`, false);
    await group().expectServing();
  });
}

/** Declares the steps in which every node is drained before it goes. `reclaim` gets back the blocks of the DaemonSet's pods. */
function testDrains(lab: () => Lab, group: () => NodeGroup, reclaim: () => Promise<void>): void {
  it.each(['new', 'the same'])('replaces every node, with %s names', async () => {
    await group().replaceAll(['worker-4', 'worker-5', 'worker-6']);
    await group().expectServing();
    await reclaim();
  });

  it('scales to one node and back', async () => {
    for (const name of group().names.slice(1)) await group().remove(name);
    await group().expectServing();
    await group().add('worker-7', 'worker-8');
    await startPods(lab(), 'back', ['worker-7', 'worker-8']);
    await lab().sh('kubectl delete pods -l app=back');
    await reclaim();
  });

  it("keeps a node's member id through a drain and a reboot, and starts pods while all nodes are cordoned", async () => {
    const name = group().names[0] as NodeName;
    const member = async (): Promise<string> =>
      JSON.parse(await lab().eventually(`${hedgerowOn(name)} status --json`)).member;
    const before = await member();
    await group().drain(name);
    await lab().powerOff(name);
    await lab().powerOn(name);
    await lab().sh(`kubectl cordon ${group().names.join(' ')}`);
    await startPods(lab(), 'daemon', group().names);
    await lab().sh(
      `kubectl delete pods -l app=daemon\nkubectl uncordon ${group().names.join(' ')}`,
    );
    await group().expectServing();
    expect(await member()).toBe(before);
  });
}

describe.skipIf(requires(labNeeds))('a group of disposable nodes', { timeout }, () => {
  const lab = sharedLab();
  let group: NodeGroup;
  beforeAll(async () => {
    group = await install(lab(), true);
  }, timeout);

  it('limits the bandwidth of a pod through a chained plugin', async () => {
    const overrides = JSON.stringify({ spec: { nodeName: 'worker-1' } });
    await lab().sh(`kubectl run slow --image ${busyboxImage} --overrides '${overrides}' --annotations kubernetes.io/ingress-bandwidth=1M
      kubectl wait --for condition=Ready pod/slow --timeout 5m`);
    expect(await lab().node('worker-1').sh('tc qdisc')).toMatch(/tbf .* rate 1Mbit/);
    await lab().sh('kubectl delete pod slow');
  });

  testRestarts(lab, () => group);
  testDrains(
    lab,
    () => group,
    () => group.expectWholePools(),
  );

  it('recovers from the loss of two of three nodes without a drain', async () => {
    const lost = group.names.slice(1);
    await group.lose(...lost);
    await group.add(...lost);
    await group.expectServing();
    await group.expectWholePools();
  });

  it('scales to zero nodes and back', async () => {
    const reused = group.names[0] as NodeName;
    await group.lose(...group.names);
    await group.add(reused, 'worker-9');
    await group.expectServing();
    await group.expectWholePools();
  });
});

describe.skipIf(requires(labNeeds))('a node group with default settings', { timeout }, () => {
  const lab = sharedLab();
  let group: NodeGroup;
  beforeAll(async () => {
    group = await install(lab(), false);
  }, timeout);

  testRestarts(lab, () => group);
  testDrains(
    lab,
    () => group,
    () => group.followAdvice(),
  );

  it('keeps the addresses of a running machine whose Node is deleted, until the operator runs the advised command', async () => {
    const name = (await lab().sh(
      "kubectl -n small get pod db-0 --output 'jsonpath={.spec.nodeName}'",
    )) as NodeName;
    // Its pods keep running, because its kubelet never learns of the deletion.
    await lab().node(name).sh('ip link set eth0 down');
    await lab().sh(`kubectl delete node ${name}
      kubectl delete pods -A --field-selector spec.nodeName=${name} --force --wait=false`);
    const event = await lab().eventually(`kubectl events | grep 'HedgerowNodeDeleted.*${name}'`);
    await lab().eventually(`${page.after('and the command to run:').trim()} | grep NodeDeleted`);
    const uid = "$(kubectl -n small get pod db-0 --output 'jsonpath={.metadata.uid}')";
    await lab().eventually(
      `kubectl -n small get events --field-selector involvedObject.uid=${uid} | grep FailedCreatePodSandBox`,
    );
    expect(await lab().sh('kubectl -n small get pod db-0')).toContain('ContainerCreating');
    await group.destroy(name);
    await lab().eventually(/`(kubectl .*?)`/.exec(event)?.[1] ?? 'false');
    await group.expectServing();
    await lab().sh(`${kubectlHedgerow} rollout status deployment/hedgerow-manager
      kubectl wait nodes --all --for condition=HedgerowProblem=False --timeout 5m`);
  });
});
