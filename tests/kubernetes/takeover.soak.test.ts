// A cluster with flannel and running pods moves to Hedgerow as the guide says, and then goes through routine work.
// Each test continues where the last one ended.

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { installFlannel } from './flannel.ts';
import { controlAddress } from './lab/controlPlane.ts';
import { busyboxImage, hedgerowArchive } from './lab/images.ts';
import { addressOf, importImageCommand, type NodeName, nodeNames } from './lab/lab.ts';
import type { Machine } from './lab/machine.ts';
import { labNeeds } from './lab/tools.ts';
import { sharedLab, timeout } from './sharedLab.ts';
import {
  expectConnected,
  hedgerowOn,
  observedSources,
  type Pod,
  podsOf,
  startPods,
} from './workload.ts';

const page = openPage('how-to/kubernetes.md');
const echoPort = 30007;
const conditionOf = (type: string): string => `.status.conditions[?(@.type=="${type}")]`;

describe.skipIf(requires(labNeeds))('a cluster that had flannel', { timeout }, () => {
  const lab = sharedLab();
  let pods: readonly Pod[];

  async function tunnelAddresses(name: NodeName): Promise<readonly string[]> {
    return JSON.parse(await lab().sh(`${hedgerowOn(name)} status --json`)).tunnel.addresses;
  }

  /** The control machine has no route to the pods, so it answers only if their nodes masquerade. */
  async function expectOutsideReached(): Promise<void> {
    for (const { name } of pods)
      await lab().eventually(`kubectl exec ${name} -- ping -c 1 -W 3 ${controlAddress}`);
  }

  /** Starts a pod that echoes on port 7, behind the Service `echo`, and returns its address. */
  function startEcho(nodeName: NodeName): Promise<string> {
    const overrides = JSON.stringify({ spec: { nodeName, terminationGracePeriodSeconds: 1 } });
    return lab().sh(`kubectl run echo --image ${busyboxImage} --labels app=echo --overrides '${overrides}' \\
        -- busybox nc -ll -p 7 -e busybox cat >/dev/null
      kubectl wait --for condition=Ready pod/echo --timeout 5m >/dev/null
      kubectl get pod echo --output 'jsonpath={.status.podIP}'`);
  }

  /** Opens a connection that stays in use. The result closes it, and rejects if it was cut. */
  async function hold(
    from: Machine,
    address: string,
    port: number,
  ): Promise<() => Promise<unknown>> {
    const target = `/dev/tcp/${address}/${port}`;
    const flag = join(lab().home, `held-${from.name}-${port}`);
    await until(`${from.name} reaches ${target}`, () =>
      from.sh(`timeout 3 bash -c ': <>${target}'; echo yes`),
    );
    const ended = from.try(`exec 3<>${target}
      exchange() { echo x >&3; read -r -t 60 -u 3; }
      exchange; touch ${flag}
      while [ -e ${flag} ]; do exchange; sleep 0.2; done
      exchange`);
    await until('the connection is open', () => existsSync(flag));
    return async () => {
      rmSync(flag);
      expect(await ended, `from ${from.name} to ${target}`).toMatchObject({ code: 0 });
    };
  }

  it('runs pods on flannel', async () => {
    await lab().provision(importImageCommand(await hedgerowArchive(join(lab().home, 'images'))));
    await installFlannel(lab());
    pods = await startPods(lab(), 'old', nodeNames);
    await expectConnected(lab(), pods);
    await expectOutsideReached();
    // Calico sets this when it stops.
    const conditions = [{ type: 'NetworkUnavailable', status: 'True', reason: 'CalicoIsDown' }];
    await lab().sh(
      `kubectl patch node worker-2 --subresource status --patch '${JSON.stringify({ status: { conditions } })}'`,
    );
  });

  it("moves those pods to Hedgerow with the guide's commands", async () => {
    const [cleanUp = '', rest] = page.after('Then run this on every node:').split(/^reboot\n/m);
    expect(rest).toBe('');
    for (const name of nodeNames) {
      await lab().node(name).sh(cleanUp);
      await lab().powerOff(name);
      await lab().powerOn(name);
    }
    const problem = conditionOf('HedgerowProblem');
    const line = `{.metadata.name} {${problem}.status} {${problem}.message}{"\\n"}`;
    void lab().control.start('kubectl', ['get', 'nodes', '--watch', `--output=jsonpath=${line}`]);
    await lab().sh(page.after('The pods need a privileged namespace:'));
    await lab().sh(page.after('wait for the agents and the manager:'));
    for (const { name } of pods)
      await lab().eventually(`${hedgerowOn('worker-1')} addr ls --all | grep -w ${name}`);
    await lab().sh(`kubectl wait --for condition=Ready pods -l app=old --timeout 5m
      kubectl wait --for condition=NetworkUnavailable=False node/worker-2 --timeout 5m`);
    pods = await podsOf(lab(), 'old');
    await expectConnected(lab(), pods);
    await expectOutsideReached();
  });

  it('restores the masquerading of running pods and the filter after a reload of the firewall', async () => {
    for (const name of nodeNames) await lab().node(name).sh('nft flush ruleset');
    await expectOutsideReached();
    await expectConnected(lab(), pods);
    for (const name of nodeNames)
      expect(await lab().node(name).sh('nft list ruleset inet')).toContain('jump tunnel_senders');
    const doctor = page.after("because the manager's pod cannot read the firewall:");
    await lab().eventually(
      `${doctor.trim()} | grep "the kernel has all of the agent's routes and rules"`,
    );
  });

  it.each(nodeNames)(
    'keeps the connections through %s during its drain and uncordon',
    async (name) => {
      await lab().sh(
        `kubectl get service echo || kubectl create service nodeport echo --tcp 7 --node-port ${echoPort}`,
      );
      const other = nodeNames.find((each) => each !== name) as NodeName;
      const address = await startEcho(other);
      const before = await tunnelAddresses(name);
      const held = [
        await hold(lab().node(name), address, 7),
        await hold(lab().control, addressOf(name), echoPort),
      ];
      await lab().sh(`kubectl drain ${name} --ignore-daemonsets --delete-emptydir-data --force`);
      const status = `${hedgerowOn(name)} status`;
      await lab().eventually(`${status} | grep -E '${name} +cordoned +still owns 64 addresses'`);
      expect(await tunnelAddresses(name)).toEqual(before);
      await lab().sh(`kubectl uncordon ${name}`);
      await lab().eventually(`text=$(${status}); ! grep cordoned <<<"$text"`);
      expect(await tunnelAddresses(name)).toEqual(before);
      for (const close of held) await close();
      await lab().sh('kubectl delete pod echo');
    },
  );

  it('then serves pods, Services, node ports and host ports', async () => {
    pods = await startPods(lab(), 'new', nodeNames);
    await expectConnected(lab(), pods);
    await expectOutsideReached();
    const ports = [{ containerPort: 80, hostPort: 8080 }];
    await startPods(lab(), 'port', ['worker-2'], { namespace: 'kube-system', ports });
    const nodePort = await lab().sh(
      "kubectl --namespace kube-system expose pod port-0 --port 80 --cluster-ip 10.96.0.80 --type NodePort --output 'jsonpath={..nodePort}'",
    );
    const hostPort = `${addressOf('worker-2')}:8080`;
    for (const pod of pods)
      expect(await observedSources(lab(), pod, ['10.96.0.80'])).toEqual([pod.address]);
    expect(await observedSources(lab(), pods[0] as Pod, [hostPort])).toEqual([
      addressOf('worker-1'),
    ]);
    for (const target of [hostPort, ...nodeNames.map((name) => `${addressOf(name)}:${nodePort}`)])
      await lab().eventually(`curl --fail --max-time 20 ${target}/cgi-bin/source`);
  });

  it('has raised no condition and no warning all along', async () => {
    await lab().sh('kubectl wait nodes --all --for condition=HedgerowProblem=False --timeout 5m');
    const seen = readFileSync(join(lab().home, 'control/kubectl.log'), 'utf8').split('\n');
    for (const name of nodeNames)
      expect(seen).toContainEqual(expect.stringMatching(`^${name} False`));
    expect(seen.filter((line) => /^\S+ (True|Unknown)/.test(line))).toEqual([]);
    expect(await lab().sh('kubectl events --types Warning')).not.toMatch(/Warning +Hedgerow/);
  });
});
