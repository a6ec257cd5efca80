// The containers of deploy/kubernetes on three nodes without a kubelet: a cluster comes into being though its maker is killed
// half-way, pods on all nodes reach each other, and no node is special.

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MemberReport } from '../../packages/node-agent/src/report/index.ts';
import { decodeToken } from '../../packages/node-agent/src/token/index.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni, debianPluginDir } from '../support/cni.ts';
import { createLan, type Lan, type Namespace, pings } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun, type Ran, run } from '../support/run.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type FakeApi, startFakeApi } from './fakeApi.ts';
import { createKubelet, type Kubelet, type Started } from './kubelet.ts';
import {
  containersOf,
  deploy,
  find,
  type Manifest,
  type PodSpec,
  podOf,
  render,
} from './manifests.ts';

const programs = ['kubectl', 'openssl', 'ip', 'ptp', 'portmap', 'iptables', 'ping', 'setpriv'];
const binaries = [...programs, hedgerow];

/** A busy machine may take minutes for what a quiet one does in seconds. */
const patienceMs = 600_000;

/** Ends when the address that it is given answers 200. */
const PROBE = `
(async () => {
  const isWell = () => fetch(process.argv[1]).then(({ status }) => status === 200, () => false);
  while (!(await isWell())) await new Promise((next) => setTimeout(next, 300));
})();
`;

describe.skipIf(requires({ root: true, netns: true, binaries }))(
  'deploy/kubernetes on three nodes',
  () => {
    let cleanup: Cleanup;
    let lan: Lan;
    let api: FakeApi;
    let manifests: readonly Manifest[];
    let nodes: readonly [Kubelet, Kubelet, Kubelet];
    const agents = new Map<Kubelet, Started>();

    beforeAll(async () => {
      cleanup = createCleanup();
      const home = createHome(cleanup);
      manifests = await render();
      lan = await createLan(cleanup);
      api = await startFakeApi(cleanup, home, await lan.addHost('api', '192.0.2.100'), manifests);
      const setting = { home, api, manifests };
      const add = async (name: string, at: number): Promise<Kubelet> => {
        const host = await lan.addHost(name, `192.0.2.${at}`);
        return createKubelet(cleanup, setting, host, name, debianPluginDir);
      };
      nodes = [await add('alder', 1), await add('birch', 2), await add('cedar', 3)];
    });
    afterAll(() => cleanup.run());

    const podFor = (kind: string, name: string): PodSpec => {
      const pod = podOf(find(manifests, kind, name));
      if (pod === undefined) throw new Error(`${kind} ${name} makes no pod`);
      return pod;
    };
    /** Runs one container of a pod. */
    const once = (node: Kubelet, kind: string, name: string, container: string): Promise<Ran> =>
      start(node, kind, name, container).ended;
    const start = (node: Kubelet, kind: string, name: string, wanted: string): Started => {
      const pod = podFor(kind, name);
      const container = containersOf(pod).find((each) => each.name === wanted);
      if (container === undefined) throw new Error(`${name} has no container ${wanted}`);
      return node.start(pod, container);
    };
    const bootstrap = (node: Kubelet): Promise<Ran> =>
      once(node, 'Job', 'hedgerow-bootstrap', 'init');
    const cli = (node: Kubelet, ...words: readonly string[]): Promise<Ran> =>
      run(hedgerow, [...words, '--json', '--run', node.path('run/hedgerow')]);

    /** What the kubelet does with the pod of the DaemonSet. */
    async function startAgent(node: Kubelet): Promise<void> {
      for (const { name } of podFor('DaemonSet', 'hedgerow').initContainers ?? []) {
        await until(`${node.name} has done ${name}`, async () => {
          const { code, stderr } = await once(node, 'DaemonSet', 'hedgerow', name);
          if (code !== 0) throw new Error(stderr);
          return true;
        });
      }
      agents.set(node, start(node, 'DaemonSet', 'hedgerow', 'agent'));
      await untilReady(node);
    }
    /** By the probe of the manifest, which one process asks on the node until it is well. */
    async function untilReady({ host }: Kubelet): Promise<void> {
      const [agent] = podFor('DaemonSet', 'hedgerow').containers;
      const { port, path } = agent?.readinessProbe?.httpGet ?? {};
      const [command = '', ...args] = [...host.enter, process.execPath, '-e', PROBE];
      await mustRun(command, [...args, `http://127.0.0.1:${port}${path}`], {
        timeoutMs: patienceMs,
      });
    }

    it('is what kubectl takes', async () => {
      const [{ host }] = nodes;
      const where = ['--server', `https://${api.address}:6443`, '--insecure-skip-tls-verify'];
      const how = ['--token=admin', '--dry-run=client', '--validate=false'];
      const [command = '', ...enter] = host.enter;
      const args = [...enter, 'kubectl', ...where, 'apply', ...how, '-k', deploy];
      const { stdout } = await mustRun(command, args, { env: { KUBECONFIG: '/dev/null' } });
      expect(stdout.trim().split('\n')).toHaveLength(manifests.length);
      expect(stdout).toContain('daemonset.apps/hedgerow created (dry run)');
    });

    it('makes no cluster while pods on other nodes have addresses of its pool', async () => {
      const pod = (name: string, ip: string, phase = 'Running') => ({
        metadata: { namespace: 'shop', name },
        status: { phase, podIPs: [{ ip }] },
      });
      const annotations = { 'k8s.v1.cni.cncf.io/network-status': '[{"ips":["10.244.9.9"]}]' };
      const harmless = [pod('done', '10.244.7.3', 'Succeeded'), pod('other', '10.9.0.2')];
      const second = { metadata: { namespace: 'shop', name: 'db', annotations } };
      api.setPods([pod('web', '10.244.7.2'), second, ...harmless]);
      const { code, stderr } = await bootstrap(nodes[0]);
      expect(stderr).toContain(': 10.244.7.2 (shop/web), 10.244.9.9 (shop/db). ');
      expect(code).toBe(1);
      expect(api.value('hedgerow-join', 'token')).toBeUndefined();
      api.setPods(harmless);
    });

    it('makes one cluster, wherever its maker is killed', { timeout: patienceMs }, async () => {
      const [alder, birch, cedar] = nodes;
      for (const [node, when] of [
        [birch, 'before'],
        [alder, 'after'],
      ] as const) {
        api.hold(when);
        const { child, ended } = start(node, 'Job', 'hedgerow-bootstrap', 'init');
        await Promise.race([
          api.untilHeld(),
          ended.then(({ stderr }) => Promise.reject(new Error(stderr))),
        ]);
        child.kill('SIGKILL');
        await ended;
        expect(existsSync(node.path('var/lib/hedgerow/founding/hedgerow.db'))).toBe(true);
      }
      expect(await bootstrap(cedar)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('already exists'),
      });
      expect(api.value('hedgerow-authority', 'authority.key')).toHaveLength(68);
      for (const node of nodes.slice(0, 2)) await startAgent(node);
      for (const node of [alder, birch])
        expect(existsSync(node.path('var/lib/hedgerow/founding'))).toBe(false);
      const { stdout } = await cli(birch, 'member', 'ls');
      expect(JSON.parse(stdout)).toMatchObject([{ role: 'operator' }, { role: 'operator' }]);
    });

    it('installs what the node lacks, in a version that its old plugins know', () => {
      const [alder] = nodes;
      expect(readdirSync(alder.path('opt/cni/bin'))).toContain('hedgerow-ipam');
      const folder = alder.path('etc/cni/net.d');
      expect(readdirSync(folder)).toEqual(['05-hedgerow.conflist']);
      const network = JSON.parse(readFileSync(`${folder}/05-hedgerow.conflist`, 'utf8'));
      // Debian 12 has plugins that know 1.0.0, and later releases such as know 1.1.0.
      // They read no input for VERSION, so writing some would race with their exit.
      const options = { env: { CNI_COMMAND: 'VERSION' } };
      const known = JSON.parse(`${execFileSync(alder.path('opt/cni/bin/ptp'), options)}`);
      expect(network.cniVersion).toBe(known.supportedVersions.at(-1));
    });

    it('gives pods addresses by which they reach each other', async () => {
      const [alder, birch] = nodes;
      const pods = await Promise.all([alder, birch].map((node) => addPod(node)));
      const [[first, one], [second, other]] = pods as [[Namespace, string], [Namespace, string]];
      await until('pods on two nodes ping each other', () => pings(first, other));
      await until('and back', () => pings(second, one));
    });

    it('has any node let in others, and gives them the same rights', {
      timeout: patienceMs,
    }, async () => {
      const [, birch, cedar] = nodes;
      const renew = (): Promise<Ran> => once(birch, 'CronJob', 'hedgerow-renewal', 'renew');
      expect(await renew()).toMatchObject({ code: 0 });
      const token = must(decodeToken(`${api.value('hedgerow-join', 'token')}`));
      expect(token.dial.map((place) => place.split('/')[2])).toEqual(['192.0.2.2', '192.0.2.1']);
      await startAgent(cedar);
      const roleOfCedar = async (): Promise<string> => {
        const members: readonly MemberReport[] = JSON.parse(
          (await cli(birch, 'member', 'ls')).stdout,
        );
        const { role, byName } = members.find(({ name }) => name === 'cedar') ?? {};
        return `${role} by ${byName}`;
      };
      expect(await roleOfCedar()).toBe('member by birch');
      expect(await renew()).toMatchObject({ code: 0 });
      expect(await roleOfCedar()).toBe('operator by an authority');
    });

    it('goes off a node without a trace but the plugins', async () => {
      const [, , cedar] = nodes;
      agents.get(cedar)?.child.kill('SIGKILL');
      await agents.get(cedar)?.ended;
      const removal = await render(`${deploy}/removal`);
      const pod = podOf(find(removal, 'DaemonSet', 'hedgerow-removal'));
      const [remove] = pod?.initContainers ?? [];
      if (pod === undefined || remove === undefined) throw new Error('nothing is removed');
      expect(await cedar.run(pod, remove)).toMatchObject({ code: 0 });
      const left = ['var/lib/hedgerow', 'etc/cni/net.d'].flatMap((folder) =>
        readdirSync(cedar.path(folder)),
      );
      expect(left).toEqual([]);
      expect(readdirSync(cedar.path('opt/cni/bin'))).toContain('hedgerow-ipam');
    });

    /** A pod of this node: the first plugin of the network that was installed there does all but port mappings. */
    async function addPod(node: Kubelet): Promise<readonly [Namespace, string]> {
      const pod = await lan.addContainer(`pod-${node.name}`);
      const file = node.path('etc/cni/net.d/05-hedgerow.conflist');
      const { cniVersion, name, plugins } = JSON.parse(readFileSync(file, 'utf8'));
      const [main] = plugins;
      const ipam = { ...main.ipam, runDir: node.path('run/hedgerow') };
      const bin = node.path('opt/cni/bin');
      const added = await callCni({
        plugin: `${bin}/${main.type}`,
        verb: 'ADD',
        config: { cniVersion, name, ...main, ipam },
        containerId: pod.name,
        netns: pod.path,
        path: bin,
        prefix: node.host.enter,
      });
      return [pod, addressOf(added)];
    }
  },
);
