// The Kubernetes pages on a real cluster. It is installed twice: by Helm for secondary networks, then by kubectl as the pod network.
// The tests share that cluster, and each continues where the last one ended.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { withoutServerFields } from '../../packages/node-agent/src/migration/import/serverFields.ts';
import { openPage } from '../callers/docPage.ts';
import { debianPluginDir } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { isSoak } from '../support/sample.ts';
import { hedgerowArchive } from './lab/images.ts';
import { addressOf, importImageCommand, nodeNames } from './lab/lab.ts';
import { labNeeds } from './lab/tools.ts';
import { attach, attachmentDefinitions } from './multus.ts';
import { NodeGroup, smallPool } from './nodeGroup.ts';
import { sharedLab, timeout } from './sharedLab.ts';
import { testStatefulSet } from './statefulSet.ts';
import {
  expectConnected,
  hedgerowInManager,
  hedgerowOn,
  kubectlHedgerow,
  observedSources,
  type Pod,
  startPods,
} from './workload.ts';

const page = openPage('how-to/kubernetes.md');
const secondaryPage = openPage('how-to/kubernetes-secondary.md');

describe.skipIf(requires(labNeeds))('Kubernetes', { timeout }, () => {
  const lab = sharedLab();
  beforeAll(async () => {
    await lab().provision(importImageCommand(await hedgerowArchive(join(lab().home, 'images'))));
  }, timeout);

  const onAllNodes = (script: string): Promise<readonly string[]> =>
    Promise.all(nodeNames.map((name) => lab().node(name).sh(script)));
  const edit = (file: string, change: (text: string) => string): void => {
    const path = join(lab().home, file);
    writeFileSync(path, change(readFileSync(path, 'utf8')));
  };

  it('runs Kubernetes 1.34 on containerd 2 and 1.7', async () => {
    const nodes = await lab().sh('kubectl get nodes --output wide');
    expect(nodes).toMatch(/worker-1 .* v1\.34\..* containerd:\/\/2\./);
    expect(nodes).toMatch(/worker-2 .* v1\.34\..* containerd:\/\/1\.7\./);
  });

  describe('in secondary mode', () => {
    let pods: readonly [Pod, Pod, Pod];

    it('installs beside another pod network, and changes neither networks nor routes nor the firewall', async () => {
      const ipam = { type: 'host-local', subnet: '10.88.N.0/24' };
      const plugins = [{ type: 'bridge', isDefaultGateway: true, ipam }];
      const other = JSON.stringify({ cniVersion: '1.0.0', name: 'other', plugins });
      await onAllNodes(`mkdir -p /opt/cni/bin /etc/cni/net.d
        cp ${debianPluginDir}/{bridge,host-local,loopback} /opt/cni/bin
        echo '${other}' | sed "s/N/\${HOSTNAME#*-}/" >/etc/cni/net.d/10-other.conflist`);
      const values = 'deploy/kubernetes-secondary/examples/values.yaml';
      expect(readFileSync(join(lab().home, values), 'utf8')).toContain(secondaryPage.file(values));
      await lab().sh(secondaryPage.after('Install the chart with your values:'));
      pods = (await startPods(lab(), 'multi', nodeNames)) as typeof pods;
      for (const { address } of pods) expect(address).toMatch(/^10\.88\./);
      const changes =
        'ls /etc/cni/net.d; ip route show proto 104; nft list tables | sed -n /hedgerow/p';
      expect(await onAllNodes(changes)).toEqual(Array(3).fill('10-other.conflist'));
      await lab().sh(`kubectl apply -f - <<<'${attachmentDefinitions}'`);
      await lab().eventually(secondaryPage.after('in the namespace of your pods:'));
    });

    it('connects pods of all nodes through macvlan', async () => {
      const lan = { name: 'lan', interface: 'net1' };
      const attached = await Promise.all(pods.map((pod) => attach(lab(), pod, lan)));
      for (const { cidr } of attached)
        expect(cidr).toMatch(/^192\.0\.2\.(12[89]|1[3-9]\d|2\d\d)\/24$/);
      const [own, ...others] = attached.map(({ address }) => address);
      expect(new Set([own, ...others]).size).toBe(3);
      expect(await observedSources(lab(), pods[0], others)).toEqual([own, own]);
      expect(await lab().sh(`${hedgerowOn('worker-2')} addr ls`)).toMatch(
        /192\.0\.2\..*default\/multi-1/,
      );
      await Promise.all(attached.map(({ detach }) => detach()));
      expect(await lab().sh(`${hedgerowOn('worker-2')} addr ls --json`)).toBe('[]');
    });

    it.each(['json', 'yaml'])(
      'accepts a NetworkAttachmentDefinition saved as %s once import has removed its server-set fields',
      async (format) => {
        const object = 'network-attachment-definitions lan';
        const saved = await lab().sh(`kubectl get ${object} --output ${format}`);
        await lab().sh(`kubectl label --overwrite ${object} changed=${format}`);
        const apply = (text: string) => lab().sh(`kubectl apply -f - 2>&1 <<'END'\n${text}\nEND`);
        await expect(apply(saved)).rejects.toThrow(/has been modified/);
        expect(await apply(withoutServerFields(saved))).toMatch(/lan (configured|unchanged)/);
      },
    );

    it('gives a requested address to one pod only', async () => {
      const storage = { name: 'storage', interface: 'net2', ips: ['10.250.9.9/20'] };
      const attached = await attach(lab(), pods[1], storage);
      expect(attached.cidr).toBe('10.250.9.9/20');
      await expect(attach(lab(), pods[2], storage)).rejects.toThrow(/"msg": ".*10\.250\.9\.9/);
      await attached.detach();
      expect(secondaryPage.untyped()).toEqual([]);
    });

    it('restores the authority key and the join token when both Secrets are replaced with empty ones', async () => {
      const read = `${kubectlHedgerow} get secret hedgerow-authority --output 'jsonpath={.data}'`;
      const before = await lab().sh(read);
      expect(before).toContain('authority.key');
      await lab().sh(`${kubectlHedgerow} rollout status deployment/hedgerow-manager
        for name in join authority; do
          ${kubectlHedgerow} create secret generic hedgerow-$name --dry-run=client --output yaml | kubectl replace -f -
        done`);
      expect(await lab().eventually(`${read} | grep authority.key`)).toBe(before);
      await lab().eventually(`${read.replace('authority', 'join')} | grep token`);
    });

    it('leaves no state on the nodes when Helm uninstalls it', async () => {
      await lab().sh('kubectl delete pods -l app=multi');
      await lab().sh(page.after('as the installation:'));
      expect(await onAllNodes('ls -A /var/lib/hedgerow')).toEqual(['', '', '']);
    });
  });

  describe('as the pod network', () => {
    const config = 'deploy/kubernetes/config.yaml';
    let pods: readonly Pod[];

    it('installs a network that each runtime and its plugins accept', async () => {
      await onAllNodes('rm /etc/cni/net.d/*');
      // As Docker or ufw leave it, in either backend.
      await lab().provision('iptables --policy FORWARD DROP');
      await lab().node('worker-2').sh('iptables-legacy --policy FORWARD DROP');
      // Debian 12's plugins do not know CNI 1.1.0.
      await lab().node('worker-3').sh(`cp ${debianPluginDir}/{ptp,portmap} /opt/cni/bin`);
      await lab().sh(page.after('Then apply the folder:'));
      await lab().sh(page.after('wait for the agents and the manager:'));
      const networks = await onAllNodes('cat /etc/cni/net.d/*');
      const [first, , last] = networks.map((text) => JSON.parse(text));
      expect(first).toMatchObject({ cniVersion: '1.0.0', cniVersions: ['1.0.0', '1.1.0'] });
      expect(first.plugins[0]).toMatchObject({ type: 'ptp', mtu: 1450 });
      const known = await lab().node('worker-3').sh('CNI_COMMAND=VERSION /opt/cni/bin/ptp');
      expect(last.cniVersions?.at(-1) ?? last.cniVersion).toBe(
        JSON.parse(known).supportedVersions.at(-1),
      );
      expect(await lab().sh(page.after('the logs say why:'))).toContain('created the cluster');
      // The agents see the boot ids of the lab's machines.
      await onAllNodes('test -d /run/hedgerow/$(cat /proc/sys/kernel/random/boot_id)');
    });

    it('gives pods distinct addresses', async () => {
      pods = await startPods(lab(), 'web', [...nodeNames, ...nodeNames]);
      for (const { address } of pods) expect(address).toMatch(/^10\.244\./);
      expect(new Set(pods.map(({ address }) => address)).size).toBe(6);
    });

    it("runs the guide's commands in Hedgerow's pods, including those that need the authority key", async () => {
      const said = await lab().eventually(page.after("find it in the manager's pod:"));
      expect(said).toContain('default/web-5');
      expect(said).toMatch(/^hedgerow\d+-/m);
      const members = JSON.parse(await lab().sh(`${hedgerowInManager} member ls --json`));
      expect(members).toMatchObject(Array(3).fill({ role: 'operator' }));
    });

    // This comes before the pool becomes sticky, so that a restarted pod gets another address.
    if (isSoak()) describe('with the WireGuard controller', () => testStatefulSet(lab));

    it('adds and changes pools when the edited files are applied', async () => {
      edit(config, (text) =>
        text.replace(/^pool:\n.*\n/m, `${page.file(config)}  - ${smallPool}\n`),
      );
      edit('deploy/kubernetes/kustomization.yaml', (text) =>
        text.replace('# components:', 'components:'),
      );
      edit('deploy/kubernetes/05-hedgerow.conflist', (text) =>
        text.replace(
          '"pools":',
          '"poolsByNamespace": { "lab": ["lab"], "small": ["small"] }, "pools":',
        ),
      );
      const listed = await lab().eventually(page.after('until the manager has made it:'));
      expect(listed).toMatch(/default +10\.244\.0\.0\/16.*sticky=10m.*lab +10\.245\.0\.0\/20/s);
      await lab().sh(page.after('wait for the agents and the manager:'));
    });

    it('keeps the source address between pods of all nodes and pools', async () => {
      await lab().sh('kubectl create namespace lab');
      const others = await startPods(lab(), 'lab', ['worker-1', 'worker-2'], { namespace: 'lab' });
      for (const { address } of others) expect(address).toMatch(/^10\.245\./);
      await expectConnected(lab(), [...pods.slice(0, 3), ...others]);
    });

    it('serves Services, node ports and host ports, and masquerades what leaves the pools', async () => {
      const [client] = pods as [Pod];
      const ports = [{ containerPort: 80, hostPort: 8080 }];
      await startPods(lab(), 'port', ['worker-2'], { namespace: 'kube-system', ports });
      await lab().sh(
        `kubectl --namespace lab expose pod lab-1 --port 80 --cluster-ip 10.96.0.80 --type NodePort`,
      );
      const seen = await observedSources(lab(), client, [
        '10.96.0.80',
        `${addressOf('worker-2')}:8080`,
      ]);
      expect(seen).toEqual([client.address, addressOf(client.node)]);
      const nodePort = await lab().sh(
        "kubectl --namespace lab get service lab-1 --output 'jsonpath={..nodePort}'",
      );
      const outside = nodeNames.map((name) => `${addressOf(name)}:${nodePort}`);
      for (const target of [...outside, `${addressOf('worker-2')}:8080`])
        await lab().eventually(`curl --fail --max-time 20 ${target}/cgi-bin/source`);
    });

    it('keeps serving while every node is drained and replaced in turn', async () => {
      await lab().sh("kubectl delete pods -A -l 'app in (web, lab, port)' --wait=false");
      const group = new NodeGroup(lab());
      await group.startWorkloads();
      await group.replaceAll(['worker-4', 'worker-2', 'worker-5']);
      await group.expectServing();
      await group.expectWholePools();
      await lab().sh('kubectl wait nodes --all --for condition=HedgerowProblem=False --timeout 5m');
    });

    if (isSoak())
      it('refuses to shrink a pool, and reports that in an Event', async () => {
        edit(config, (text) => text.replace('10.245.0.0/20', '10.245.0.0/21'));
        await lab().sh(page.after('Then apply the folder:'));
        const event = await lab().eventually(
          `${kubectlHedgerow} events | grep 'prefix of pool lab'`,
        );
        expect(event).toContain('cannot change from 10.245.0.0/20 to 10.245.0.0/21');
      });
  });
});
