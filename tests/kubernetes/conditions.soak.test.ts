// The condition HedgerowProblem of real agents and pods, with the manager's own rights, beside a stand-in for the API.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni, debianPluginDir } from '../support/cni.ts';
import { createLan, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type FakeApi, startFakeApi } from './fakeApi.ts';
import { createKubelet, type Kubelet, type RunningContainer } from './kubelet.ts';
import {
  type Container,
  containersOf,
  findManifest,
  type PodSpec,
  podOf,
  render,
} from './manifests.ts';

const binaries = ['micromamba', 'openssl', 'ip', 'nft', 'ptp', 'setpriv', hedgerow];
const timeout = 600_000;
const healthy = 'False HedgerowHasNoProblem';

function shell({ enter: [program = '', ...args] }: Namespace, script: string): Promise<unknown> {
  return mustRun(program, [...args, 'sh', '-ec', script]);
}

function nft(namespace: Namespace, rules: string): Promise<unknown> {
  return shell(namespace, `nft '${rules}'`);
}

function drop(hook: string, match: string): string {
  return `table ip test { chain c { type filter hook ${hook} priority -400; ${match} drop; }; }`;
}

describe.skipIf(requires({ root: true, netns: true, binaries })).each([
  ['host-gw', 'iifname eth0 ip daddr != 192.0.2.0/24', 'routes: vxlan'],
  ['vxlan', 'udp dport 4710', 'Open UDP port 4710'],
])(
  'the Node condition HedgerowProblem, with routes: %s',
  { timeout },
  (routes, unwanted, remedy) => {
    let cleanup: Cleanup;
    let api: FakeApi;
    let alder: Kubelet;
    let birch: Kubelet;
    let pod: Namespace;
    let podAddress: string;
    const agents = new Map<string, RunningContainer>();

    beforeAll(async () => {
      cleanup = createCleanup();
      const [home, lan, manifests] = [
        createHome(cleanup),
        await createLan(cleanup),
        await render(),
      ];
      api = await startFakeApi(cleanup, home, await lan.addHost('api', '192.0.2.100'), manifests);
      const conditions = [{ type: 'NetworkUnavailable', status: 'True' }];
      api.setNodes({ alder: {}, birch: { conditions } });
      const { template } = findManifest(manifests, 'DaemonSet', 'hedgerow').spec as {
        template: object;
      };
      api.setPods([template]);
      const start = (
        node: Kubelet,
        kind: string,
        name: string,
        wanted: string,
      ): RunningContainer => {
        const spec = podOf(findManifest(manifests, kind, name)) as PodSpec;
        const container = containersOf(spec).find((each) => each.name === wanted) as Container;
        const args = wanted === 'agent' ? ['agent', `--routes=${routes}`] : (container.args ?? []);
        return node.start(spec, { ...container, args });
      };
      for (const [at, name] of ['alder', 'birch'].entries()) {
        const host = await lan.addHost(name, `192.0.2.${at + 1}`);
        birch = createKubelet(cleanup, { home, api, manifests }, host, name, debianPluginDir);
        alder ??= birch;
        if (at === 0) start(birch, 'Deployment', 'hedgerow-manager', 'manager');
        await until('there is a token', () => api.value('hedgerow-join', 'token'));
        await until(`${name} has joined`, async () => {
          return (await start(birch, 'DaemonSet', 'hedgerow', 'join').ended).code === 0;
        });
        agents.set(name, start(birch, 'DaemonSet', 'hedgerow', 'agent'));
      }
      pod = await lan.addContainer('pod');
      podAddress = await startPod(cleanup, birch, pod);
    }, timeout);
    afterAll(() => cleanup.run());

    const untilShown = (...wanted: readonly string[]): Promise<void> => {
      const shown = (): readonly string[] =>
        ['alder', 'birch']
          .map((name) => api.condition(name))
          .map((each) => `${each?.status} ${each?.reason}`);
      return expect.poll(shown, { timeout: 240_000 }).toEqual(wanted);
    };

    it('is false while pods start and talk', () => untilShown(healthy, healthy));

    it('is joined by a cleared NetworkUnavailable, where Calico had left that set', async () => {
      await until(
        'it is cleared',
        () => api.condition('birch', 'NetworkUnavailable')?.status === 'False',
      );
      expect(api.condition('alder', 'NetworkUnavailable')).toBeUndefined();
    });

    it("names flannel's bridge, and blames no other Node for the traffic that it takes", async () => {
      await shell(
        alder.host,
        'ip link add cni0 up type bridge; ip addr add 10.244.0.1/24 dev cni0',
      );
      await shell(alder.host, `ip route add ${podAddress} dev cni0`);
      await untilShown('True HedgerowNoRoute', 'Unknown HedgerowNotChecked');
      expect(api.condition('alder')?.message).toContain('the device cni0');
      await shell(alder.host, 'ip link delete cni0');
      await untilShown(healthy, healthy);
    });

    it('is true while the network drops the packets of pods', async () => {
      await nft(birch.host, drop('prerouting', unwanted));
      await untilShown('True HedgerowNoTraffic', 'True HedgerowNoTraffic');
      expect(api.condition('birch')?.message).toContain(remedy);
      await nft(birch.host, 'delete table ip test');
    });

    it('is unknown while a filter on the node, such as a NetworkPolicy, hides its pods', async () => {
      await nft(birch.host, drop('forward', ''));
      await untilShown(healthy, 'Unknown HedgerowTrafficFiltered');
    });

    it('is false again if the pod does not answer its own node either', async () => {
      await nft(pod, drop('input', ''));
      await untilShown(healthy, healthy);
    });

    it("is true for a Node whose agent is dead, and true or unknown for all once the manager's agent is dead", async () => {
      agents.get('birch')?.child.kill('SIGKILL');
      await expect.poll(() => api.condition('birch')?.status, { timeout: 240_000 }).toBe('True');
      agents.get('alder')?.child.kill('SIGKILL');
      await untilShown('True HedgerowAgentDown', 'Unknown HedgerowNotChecked');
    });
  },
);

/** The agent's container sees the pod's namespace through a process in it. */
async function startPod(cleanup: Cleanup, node: Kubelet, pod: Namespace): Promise<string> {
  const [program = '', ...args] = pod.enter;
  const sandbox = spawn(program, [...args, 'sh', '-c', 'echo; exec sleep infinity']);
  const ended = once(sandbox, 'close');
  cleanup.add('the pod', async () => void (sandbox.kill('SIGKILL') && (await ended)));
  await once(sandbox.stdout, 'data');
  const runDir = node.path('run/hedgerow');
  await mustRun(hedgerow, ['status', '--wait', 'ready', '--timeout', '5m', '--run', runDir], {
    timeoutMs: timeout,
  });
  const ipam = { type: 'hedgerow-ipam', runDir, routes: [{ dst: '0.0.0.0/0' }] };
  const added = await callCni({
    plugin: join(debianPluginDir, 'ptp'),
    verb: 'ADD',
    config: { cniVersion: '1.0.0', name: 'pods', type: 'ptp', ipam },
    containerId: 'pod',
    netns: `/proc/${sandbox.pid}/ns/net`,
    path: dirname(hedgerow),
    prefix: node.host.enter,
  });
  return addressOf(added);
}
