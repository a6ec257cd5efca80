// The `hedgerow kubernetes` commands against a stand-in for the API. Unlike a real one, it can hold a write while the founder is
// killed. The commands run with the mounts and rights of the manager's pod.

import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/index.ts';
import type { MemberReport } from '../../packages/node-agent/src/contract/members.ts';
import { decodeToken } from '../../packages/node-agent/src/member/identity/token/index.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni, debianPluginDir } from '../support/cni.ts';
import { canPing, createLan, type Lan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun, type RunResult, run } from '../support/run.ts';
import { shellIn } from '../support/subnets.ts';
import { createHome, hedgerow, hedgerowIpam } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type FakeApi, startFakeApi } from './fakeApi.ts';
import { createKubelet, type Kubelet, type RunningContainer } from './kubelet.ts';
import {
  type Container,
  containersOf,
  findManifest,
  type Manifest,
  type PodSpec,
  podOf,
  render,
} from './manifests.ts';

const programs = ['micromamba', 'openssl', 'ip', 'ptp', 'setpriv'];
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

describe.skipIf(requires({ root: true, netns: true, binaries }))('hedgerow kubernetes', () => {
  let cleanup: Cleanup;
  let lan: Lan;
  let api: FakeApi;
  let manifests: readonly Manifest[];
  let nodes: readonly [Kubelet, Kubelet, Kubelet];
  let home: string;
  let add: (name: string, at: number, site?: FakeApi) => Promise<Kubelet>;
  const agents = new Map<Kubelet, RunningContainer>();

  beforeAll(async () => {
    cleanup = createCleanup();
    home = createHome(cleanup);
    manifests = await render();
    lan = await createLan(cleanup);
    api = await startFakeApi(cleanup, home, await lan.addHost('api', '192.0.2.100'), manifests);
    add = async (name, at, site = api) => {
      const host = await lan.addHost(name, `192.0.2.${at}`);
      return createKubelet(cleanup, { home, api: site, manifests }, host, name, debianPluginDir);
    };
    nodes = [await add('alder', 1), await add('birch', 2), await add('cedar', 3)];
  });
  afterAll(() => cleanup.run());

  const podFor = (kind: string, name: string): PodSpec => {
    const pod = podOf(findManifest(manifests, kind, name));
    if (pod === undefined) throw new Error(`${kind} ${name} makes no pod`);
    return pod;
  };
  const start = (node: Kubelet, kind: string, name: string, wanted: string): RunningContainer => {
    const pod = podFor(kind, name);
    const container = containersOf(pod).find((each) => each.name === wanted);
    if (container === undefined) throw new Error(`${name} has no container ${wanted}`);
    return node.start(pod, container);
  };
  const command = (node: Kubelet, name: 'init' | 'renew'): RunningContainer => {
    const pod = podFor('Deployment', 'hedgerow-manager');
    return node.start(pod, { ...(pod.containers[0] as Container), args: ['kubernetes', name] });
  };
  const bootstrap = (node: Kubelet): Promise<RunResult> => command(node, 'init').ended;
  const cli = (node: Kubelet, ...words: readonly string[]): Promise<RunResult> =>
    run(hedgerow, [...words, '--json', '--run', node.path('run/hedgerow')]);

  /** What the kubelet does with the pod of the DaemonSet. */
  async function startAgent(node: Kubelet): Promise<void> {
    await until(`${node.name} has joined`, async () => {
      const { code, stderr } = await start(node, 'DaemonSet', 'hedgerow', 'join').ended;
      if (code !== 0) throw new Error(stderr);
      return true;
    });
    agents.set(node, start(node, 'DaemonSet', 'hedgerow', 'agent'));
    await untilReady(node);
  }
  /** Polls the manifest's readiness probe, from one process on the node, until it succeeds. */
  async function untilReady({ host }: Kubelet): Promise<void> {
    const [agent] = podFor('DaemonSet', 'hedgerow').containers;
    const { port, path } = agent?.readinessProbe?.httpGet ?? {};
    const [program = '', ...args] = [...host.enter, process.execPath, '-e', PROBE];
    await mustRun(program, [...args, `http://127.0.0.1:${port}${path}`], {
      timeoutMs: patienceMs,
    });
  }

  it('neither founds nor joins on a node with a public address while the route mode is the default', async () => {
    const host = await lan.addHost('public', '11.0.0.1');
    const node = createKubelet(cleanup, { home, api, manifests }, host, 'public', debianPluginDir);
    // The LAN has no uplink. This second address reaches the API.
    await shellIn(host, 'ip address add 192.0.2.11/24 dev eth0');
    for (const { code, stderr } of [
      await bootstrap(node),
      await start(node, 'DaemonSet', 'hedgerow', 'join').ended,
    ]) {
      expect(stderr).toMatch(/public address 11.0.0.1.*config.routes=wireguard/s);
      expect(code).toBe(1);
    }
  });

  it('creates no cluster if it cannot list the pods', async () => {
    const host = await lan.addHost('api3', '192.0.2.102');
    const withoutRights = manifests.filter(({ kind }) => kind !== 'ClusterRoleBinding');
    const site = await startFakeApi(cleanup, join(home, 'without-rights'), host, withoutRights);
    const { stderr } = await bootstrap(await add('hazel', 12, site));
    expect(stderr).toContain('Cannot list the pods');
    expect(site.value('hedgerow-join', 'token')).toBeUndefined();
  });

  it('creates no cluster whose pool contains the address of a Node', async () => {
    api.setNodes({ elm: { addresses: [{ type: 'InternalIP', address: '10.244.56.11' }] } });
    const { code, stderr } = await bootstrap(nodes[0]);
    api.setNodes({});
    expect(stderr).toMatch(
      /10\.244\.56\.11, the address of the Node elm.*such as 172\.16\.0\.0\/16/s,
    );
    expect(code).toBe(1);
    expect(api.value('hedgerow-join', 'token')).toBeUndefined();
  });

  it('creates no cluster while pods on other nodes have addresses of its pool', async () => {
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

  it('creates one cluster even if the founder is killed', { timeout: patienceMs }, async () => {
    const [alder, birch, cedar] = nodes;
    for (const [node, when] of [
      [birch, 'before'],
      [alder, 'after'],
    ] as const) {
      api.hold(when);
      const { child, ended } = command(node, 'init');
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

  it('renews the join token on any node, and promotes new members to operators', {
    timeout: patienceMs,
  }, async () => {
    const [, birch, cedar] = nodes;
    const renew = (): Promise<RunResult> => command(birch, 'renew').ended;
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

  it("sets a new cluster's route mode to vxlan, and records that in the backup Secret", async () => {
    for (const node of nodes)
      expect(JSON.parse((await cli(node, 'status')).stdout)).toMatchObject({ routes: 'vxlan' });
    expect(`${api.value('hedgerow-authority-backup', 'routes')}`).toBe('vxlan');
  });

  it('grows a pool whose declared prefix is wider', { timeout: patienceMs }, async () => {
    const [, birch] = nodes;
    const pod = podFor('Deployment', 'hedgerow-manager');
    const args = ['kubernetes', 'manage', '--pool', 'default=10.244.0.0/15,quota=50%'];
    const { child, ended } = birch.start(pod, { ...(pod.containers[0] as Container), args });
    const applied = until('the pool has grown, and has its quota', async () => {
      const [pool] = JSON.parse((await cli(birch, 'pool', 'ls')).stdout);
      return pool.quota === 50 && pool;
    });
    const pool = await Promise.race([applied, ended]).finally(() => child.kill('SIGKILL'));
    expect(pool).toMatchObject({ prefix: '10.244.0.0/15', gateway: '10.244.0.1' });
    await ended;
  });

  it('adds a declared pool with a /22 for each node, whose pods reach each other', {
    timeout: patienceMs,
  }, async () => {
    const [alder, birch] = nodes;
    const pod = podFor('Deployment', 'hedgerow-manager');
    const args = ['kubernetes', 'manage', '--pool', 'wide=10.22.0.0/16,block=22,subnet=block'];
    const { child, ended } = birch.start(pod, { ...(pod.containers[0] as Container), args });
    cleanup.add('the manager', () => child.kill('SIGKILL'));
    const connect = async (node: Kubelet) => {
      const namespace = await lan.addContainer(`on-${node.name}`);
      const runDir = node.path('run/hedgerow');
      const ipam = {
        type: 'hedgerow-ipam',
        runDir,
        pools: ['wide'],
        routes: [{ dst: '0.0.0.0/0' }],
      };
      const call = {
        plugin: `${debianPluginDir}/ptp`,
        config: { cniVersion: '1.0.0', name: 'wide', type: 'ptp', ipam },
        containerId: 'web',
        netns: namespace.path,
        path: dirname(hedgerow),
        prefix: node.host.enter,
      };
      const address = await until(`a pod starts on ${node.name}`, async () =>
        addressOf(await callCni({ ...call, verb: 'ADD' })),
      );
      return { namespace, address, remove: () => callCni({ ...call, verb: 'DEL' }) };
    };
    const [one, other] = [await connect(alder), await connect(birch)];
    await until('the pods reach each other', () => canPing(one.namespace, other.address));
    await Promise.all([one.remove(), other.remove()]);
    child.kill('SIGKILL');
    await ended;
  });

  it('does not add a removed pool again, and goes on to the next declared one', async () => {
    const [, birch] = nodes;
    const keyFile = join(home, 'authority.key');
    const key = api.value('hedgerow-authority', 'authority.key') ?? '';
    writeFileSync(keyFile, key, { mode: 0o600 });
    for (const verb of ['disable', 'rm'])
      await until(`pool ${verb} succeeds`, async () => {
        const flags = ['--authority-key', keyFile, ...(verb === 'rm' ? ['--yes'] : [])];
        const { code, stdout, stderr } = await cli(birch, 'pool', verb, 'wide', ...flags);
        if (code !== 0) throw new Error(stdout + stderr);
        return true;
      });

    const pod = podFor('Deployment', 'hedgerow-manager');
    const pools = ['wide=10.22.0.0/16,block=22,subnet=block', 'next=10.23.0.0/24'];
    const args = ['kubernetes', 'manage', ...pools.map((pool) => `--pool=${pool}`)];
    const { child, ended } = birch.start(pod, { ...(pod.containers[0] as Container), args });
    const names = await until('the next pool is added', async () => {
      const listed = must(await callAgent(birch.path('run/hedgerow'), 'GET /v1/pools'));
      return listed.some(({ name }) => name === 'next') && listed.map(({ name }) => name);
    }).finally(() => child.kill('SIGKILL'));
    expect(names.toSorted()).toEqual(['default', 'next']);
    expect((await ended).stderr).toContain('Pool wide is listed, but was removed');
  });

  describe('with --deleted-means-destroyed', { timeout: patienceMs }, () => {
    let manager: RunningContainer;
    let elm: Kubelet;
    const clusterOf = (site: FakeApi): string =>
      must(decodeToken(`${site.value('hedgerow-join', 'token')}`)).invitation.network;
    const manage = (node: Kubelet, ...more: readonly string[]): void => {
      const pod = podFor('Deployment', 'hedgerow-manager');
      const args = [
        'kubernetes',
        'manage',
        '--deleted-means-destroyed',
        '--forget-deleted-after=1d',
        ...more,
      ];
      manager = node.start(pod, { ...(pod.containers[0] as Container), args });
    };
    const runDir = (): string => nodes[0].path('run/hedgerow');
    const untilOrdered = (kind: 'draining' | 'deleted', names: string) =>
      until(`${kind}: ${names}`, async () => {
        const orders = must(await callAgent(runDir(), 'GET /v1/drains'));
        return orders[kind].map(({ name }) => name).join() === names;
      });
    afterEach(async ({ task }) => {
      if (task.result?.state !== 'fail') return;
      manager.child.kill('SIGKILL');
      process.stderr.write((await manager.ended).stderr);
    });

    it('drains a tainted Node, and keeps the member of a deleted one while it answers', async () => {
      api.setNodes({ alder: {}, birch: {}, cedar: { taints: ['karpenter.sh/disrupted'] } });
      manage(nodes[0]);
      await untilOrdered('draining', 'cedar');
      await until('the roster is stored', () =>
        api.value('hedgerow-join-roster', 'roster.json.gz'),
      );
      api.setNodes({ alder: {}, birch: {} });
      await untilOrdered('deleted', 'cedar');
      api.setNodes({ alder: {}, birch: {}, cedar: {} });
      await untilOrdered('deleted', '');
      await until('all guard each other again', async () => {
        const members = must(await callAgent(runDir(), 'GET /v1/members'));
        return members.every(({ guardians }) => guardians?.members.length === 3);
      });
    });

    it("stores a timer for each other member in the roster's Secret", async () => {
      const { peers } = must(await callAgent(runDir(), 'GET /v1/status'));
      expect(peers).toHaveLength(2);
      for (const { name, member } of peers)
        await until(`${name} has a timer`, () =>
          api.value('hedgerow-join-roster', 'timers.json')?.includes(member.slice(-10)),
        );
    });

    it('gives the whole pool to the one node of three that is left', async () => {
      for (const node of nodes.slice(1)) agents.get(node)?.child.kill('SIGKILL');
      api.setNodes({ alder: {} });
      await until('it can use every address', async () => {
        const [pool] = must(await callAgent(runDir(), 'GET /v1/status')).pools;
        const usable = pool?.holdings.filter(({ use }) => use !== 'resting') ?? [];
        return usable.reduce((sum, { size }) => sum + size, 0) === 2 ** 17;
      });
    });

    it('creates a new cluster once no node is left', async () => {
      const before = clusterOf(api);
      for (const each of [manager, agents.get(nodes[0])]) each?.child.kill('SIGKILL');
      api.setNodes({ elm: {} });
      elm = await add('elm', 4);
      manage(elm, '--pool=default=10.244.0.0/16,cooldown=0s');
      await until('the token is of another cluster', () => clusterOf(api) !== before);
      await startAgent(elm);
    });

    describe('after a restore into a second Kubernetes cluster', () => {
      let second: FakeApi;
      let fir: Kubelet;
      let production: RunningContainer;
      const untilShown = (reason: string) =>
        until(`fir shows ${reason}`, () => {
          const condition = second.condition('fir');
          if (condition?.reason !== reason) throw new Error(JSON.stringify(condition));
          return condition;
        });

      it('drains a node that joined the first cluster with the restored token, so that cluster keeps its whole pool', async () => {
        production = manager;
        const host = await lan.addHost('api2', '192.0.2.101');
        const restored = [...manifests, ...api.secrets()];
        second = await startFakeApi(cleanup, join(home, 'second'), host, restored);
        second.setNodes({ fir: {} });
        fir = await add('fir', 5, second);
        await startAgent(fir);
        const ipam = { type: 'hedgerow-ipam', runDir: fir.path('run/hedgerow') };
        const pod = {
          plugin: hedgerowIpam,
          config: { cniVersion: '1.0.0', name: 'pods', ipam },
          containerId: 'pod',
          netns: (await lan.addContainer('pod')).path,
        };
        await until('a pod runs on fir', async () => (await callCni({ ...pod, verb: 'ADD' })).ok);
        manage(fir);
        await untilShown('HedgerowRestored');
        const run = elm.path('run/hedgerow');
        await until('elm drains fir, which cannot finish leaving yet', async () => {
          const [guest, ...others] = must(await callAgent(run, 'GET /v1/drains')).deleted;
          return guest?.name === 'fir' && guest.guards === 0 && others.length === 0;
        });
        expect(await callCni({ ...pod, verb: 'DEL' })).toMatchObject({ ok: true });
        await agents.get(fir)?.ended;
        await until('elm has the whole pool, and needs no other node', async () => {
          const { pools, guardians } = must(await callAgent(run, 'GET /v1/status'));
          const owned = pools[0]?.holdings.reduce((sum, { size }) => sum + size, 0);
          return owned === 2 ** 16 && guardians.quorum <= 1;
        });
        expect(must(await callAgent(run, 'GET /v1/drains'))).toEqual({ draining: [], deleted: [] });
        const again = await start(fir, 'DaemonSet', 'hedgerow', 'join').ended;
        expect(again.stderr).toContain('withheld-after-restore');
      });

      it('creates no cluster while a sponsor answers, even if the operator confirms a loss', async () => {
        second.annotate('hedgerow.dev/destroyed', clusterOf(api));
        manager.child.kill('SIGKILL');
        second.setNodes({ fir: {}, gum: {} });
        manage(await add('gum', 6, second));
        await until('gum refuses', () => second.condition('gum')?.reason === 'HedgerowRestored');
        expect(clusterOf(second)).toBe(clusterOf(api));
        manager.child.kill('SIGKILL');
        second.annotate('hedgerow.dev/destroyed', '');
      });

      it('creates a cluster with the advised command once the first one is lost', async () => {
        for (const each of [production, agents.get(elm)]) each?.child.kill('SIGKILL');
        manage(fir);
        const { message } = await untilShown('HedgerowClusterLost');
        expect(clusterOf(second)).toBe(clusterOf(api));
        const [, key = '', value = ''] = /secret hedgerow-join (\S+)=(\S+)`/.exec(message) ?? [];
        second.annotate(key, value);
        await until('the token is of another cluster', () => clusterOf(second) !== clusterOf(api));
        await startAgent(fir);
      });
    });
  });
});
