// The life of an installation on a real cluster, by the commands of the Kubernetes page: an upgrade from the last release, the loss of
// nodes, the controller, uninstallation and reinstallation. Each test continues where the last one ended.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { MemberReport } from '../../packages/node-agent/src/contract/members.ts';
import { openPage } from '../callers/docPage.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { until } from '../support/until.ts';
import { afterOneSecond } from './lab/controlPlane.ts';
import { hedgerowArchive } from './lab/images.ts';
import { importImageCommand, type NodeName } from './lab/lab.ts';
import { commandTimeoutMs } from './lab/machine.ts';
import { labNeeds } from './lab/tools.ts';
import { sharedLab, timeout } from './sharedLab.ts';
import {
  expectConnected,
  hedgerowInManager,
  hedgerowOn,
  kubectlHedgerow,
  type Pod,
  podsOf,
  startPods,
  untilManagerLogs,
} from './workload.ts';

const release = lastRelease;
const page = openPage('how-to/kubernetes.md');
const reference = openPage('reference/kubernetes.md');
const commands = {
  apply: page.after('Then apply the folder:'),
  wait: page.after('wait for the agents and the manager:'),
  delete: page.after('the manager and the controller:'),
};

describe.skipIf(requires({ ...labNeeds, release }))('a Kubernetes cluster', { timeout }, () => {
  const lab = sharedLab('lan');
  let old: readonly Pod[];

  const untilMember = (name: NodeName, wanted: Partial<MemberReport>): Promise<MemberReport> => {
    const look = async (): Promise<MemberReport | undefined> => {
      const all: MemberReport[] = JSON.parse(
        await lab().sh(`${hedgerowInManager} member ls --json`),
      );
      const facts = Object.entries({ name, ...wanted }) as [keyof MemberReport, unknown][];
      return all.find((member) => facts.every(([key, value]) => member[key] === value));
    };
    return until(
      `${name} has ${JSON.stringify(wanted)}`,
      () => afterOneSecond(look),
      commandTimeoutMs,
    );
  };
  const clusterId = async (): Promise<string> =>
    JSON.parse(await lab().eventually(`${hedgerowOn('worker-1')} status --json`)).network;

  it('runs the last release, founded on worker-3', async () => {
    const { tree } = await releaseBuild(release);
    const options = ['--only=oci', `--arch=${process.arch}`, '--compression=0'];
    const build = [
      '--conditions=hedgerow-source',
      join(tree, 'scripts/package/main.ts'),
      ...options,
    ];
    const { version } = JSON.parse(
      readFileSync(join(tree, 'packages/node-agent/package.json'), 'utf8'),
    );
    const archive = join(tree, `dist/packages/hedgerow-${version}-linux-${process.arch}.oci.tar`);
    if (!existsSync(archive))
      await mustRun(process.execPath, build, { timeoutMs: commandTimeoutMs });
    const tags = `localhost/hedgerow:${version} localhost/hedgerow:${release}`;
    await lab().provision(
      `${importImageCommand(archive)}\nctr --namespace k8s.io images tag ${tags}`,
    );
    await lab().provision(importImageCommand(await hedgerowArchive(join(lab().home, 'images'))));
    await lab().sh(`cp -r ${tree}/deploy/kubernetes old
      sed -i 's/newTag: .*/newTag: ${release}/' old/kustomization.yaml
      kubectl taint nodes worker-1 worker-2 busy:NoSchedule
      kubectl apply -k old
      ${kubectlHedgerow} rollout status daemonset/hedgerow
      kubectl taint nodes worker-1 worker-2 busy-`);
    old = await startPods(lab(), 'old', ['worker-1', 'worker-1']);
  });

  it('upgrades while its pods keep their addresses and new ones start', async () => {
    const before = await clusterId();
    await lab().sh(commands.apply);
    const during = await startPods(lab(), 'during', ['worker-1']);
    await lab().sh(commands.wait);
    expect(await clusterId()).toBe(before);
    expect(await podsOf(lab(), 'old')).toEqual(old);
    const after = await startPods(lab(), 'after', ['worker-2', 'worker-3']);
    await expectConnected(lab(), [...old, ...during, ...after]);
    await lab().sh(page.after('It is deleted with the namespace:'));
  });

  it('moves the manager off a dead node, and admits a new node while the founder is off', async () => {
    const manager = `${kubectlHedgerow} get pods -l app.kubernetes.io/component=manager --output wide`;
    // A cordon would also move all registers to the node that is about to die.
    await lab().sh(`kubectl taint nodes worker-1 worker-2 busy:NoSchedule
      ${kubectlHedgerow} delete pods -l app.kubernetes.io/component=manager
      ${commands.wait}
      kubectl taint nodes worker-1 worker-2 busy-`);
    expect(await lab().sh(manager)).toContain('worker-3');
    await lab().powerOff('worker-3');
    await lab().powerOn('worker-4');
    await lab().eventually(`${manager} | grep -E '1/1 +Running .* worker-[124]'`);
    const late = await untilMember('worker-4', { role: 'operator' });
    expect(late.byName).toBe('an authority');
    // Applying works with a pod stuck on the dead node.
    await lab().sh(commands.apply);
  });

  it('forgets the dead node with the commands of the guide', async () => {
    await lab().sh(page.after('**Power the machine off first**, then run:'));
    await untilMember('worker-3', { isGone: true });
    await expectConnected(lab(), [...old, ...(await startPods(lab(), 'late', ['worker-4']))]);
  });

  it('takes the forgotten machine back as a new member', async () => {
    await lab().powerOn('worker-3');
    await untilMember('worker-3', { isGone: false, role: 'operator' });
    await expectConnected(lab(), [...old, ...(await startPods(lab(), 'back', ['worker-3']))]);
  });

  it('reports an alarm and its end as Events', async () => {
    await lab().sh(reference.after('a Lease elects the active one:'));
    await lab().node('worker-1').sh('rm -r /run/hedgerow/*/pools/default/blocks/*');
    const events = reference.after('such as `HedgerowWiped`:').trim();
    await lab().eventually(`${events} | grep -E 'Warning +HedgerowWiped'`);
    await lab().sh(`kubectl delete pods -l 'app in (old, during)'`);
    await lab().eventually(`${hedgerowOn('worker-1')} run-dir accept-loss --yes`);
    await lab().eventually(`${events} | grep -E 'Normal +HedgerowAlarmCleared'`);
  });

  // The other nodes have inherited blocks, and could leave only after their hold-down.
  it('has the controller retire a Node that asks to leave', async () => {
    const { member } = await untilMember('worker-3', { isGone: false });
    await lab().sh('kubectl drain worker-3 --force --ignore-daemonsets --delete-emptydir-data');
    await lab().eventually(reference.after('when its agent has stopped:'));
    await untilMember('worker-3', { member, isGone: true });
    await lab().powerOff('worker-3');
    await lab().sh('kubectl delete node worker-3');
  });

  it('has the controller forget a Node that is out of service', async () => {
    await lab().powerOff('worker-2');
    await lab().sh(reference.after('that the machine is off:'));
    await untilMember('worker-2', { isGone: true });
    await lab().sh('kubectl delete node worker-2');
  });

  it('has no Hedgerow object after an uninstall, and a reinstall into a new namespace needs the authority key', async () => {
    const before = await clusterId();
    await lab().sh(`${commands.delete}kubectl delete namespace hedgerow`);
    const all = 'kubectl get namespaces,clusterroles,clusterrolebindings --output name';
    expect(await lab().sh(all)).not.toContain('hedgerow');
    await lab().sh(commands.apply);
    await untilManagerLogs(lab(), 'hedgerow-authority has no authority key');
    await lab().sh(
      `${kubectlHedgerow} annotate secret hedgerow-authority hedgerow.dev/key=offline`,
    );
    await lab().sh(commands.wait);
    await lab().sh(`${kubectlHedgerow} annotate secret hedgerow-authority hedgerow.dev/key-`);
    await lab().sh(
      `${kubectlHedgerow} wait --for condition=Ready=false pods -l app.kubernetes.io/component=manager --timeout 9m`,
    );
    await lab().sh(page.after('until you restore yours:'));
    await lab().sh(commands.wait);
    expect(await clusterId()).toBe(before);
  });

  it('keeps only the plugins after a removal, and founds no new cluster while old pods have addresses', async () => {
    const before = await clusterId();
    await lab().sh(commands.delete);
    await lab().sh(page.after('until it has been on:'));
    for (const name of ['worker-1', 'worker-4'] as const) {
      const left = 'find /var/lib/hedgerow /etc/cni/net.d -mindepth 1; ls /opt/cni/bin/hedgerow*';
      expect(await lab().node(name).sh(left)).toBe('/opt/cni/bin/hedgerow-ipam');
    }
    // This node has no pod left, but its tunnel device has an address until a reboot.
    await lab().powerOff('worker-1');
    await lab().powerOn('worker-1');
    await lab().sh(page.after('a privileged namespace:'));
    await untilManagerLogs(lab(), 'live-addresses.*late-0');
    // Without a network, containerd cannot end a pod.
    await lab().powerOff('worker-4');
    await lab().sh('kubectl delete pods --all --force --grace-period 0');
    await lab().powerOn('worker-4');
    await lab().sh(commands.wait);
    expect(await clusterId()).not.toBe(before);
    await expectConnected(lab(), await startPods(lab(), 'anew', ['worker-1', 'worker-4']));
  });

  it('adds a pool by a Helm upgrade, but not while a pod has an address in it', async () => {
    const before = await clusterId();
    const annotate = 'kubectl annotate pod anew-0 k8s.v1.cni.cncf.io/network-status';
    await lab().sh(`${annotate}='[{"ips":["10.246.0.5"]}]'`);
    await lab().sh(page.after('a privileged namespace:').replace('}', ',green=10.246.0.0/20}'));
    await untilManagerLogs(lab(), 'Pods already have addresses.*10.246.0.5');
    await lab().sh(`${annotate}-`);
    await untilManagerLogs(lab(), 'added pool green');
    await lab().sh(commands.wait);
    expect(await clusterId()).toBe(before);
  });
});
