// Runs the containers of deploy/kubernetes/controller beside real agents and a fake Kubernetes API, which enforces the permissions of the
// manifests.

import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { debianPluginDir } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import type { Host } from '../support/namespaces.ts';
import { createNodes, formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { wipe } from '../support/wipe.ts';
import { type FakeApi, startFakeApi } from './fakeApi.ts';
import { createKubelet, type RunningContainer } from './kubelet.ts';
import {
  type Container,
  deployDir,
  findManifest,
  type PodSpec,
  podOf,
  render,
} from './manifests.ts';

const binaries = ['micromamba', 'openssl', 'setpriv', hedgerow];
/** Everything runs on this machine. */
const here: Host = { name: 'loopback', path: '', enter: ['env'], address: '127.0.0.1' };
const names = ['alder', 'birch', 'cedar'] as const;

/** A member with its agent. */
interface Member {
  readonly name: string;
  readonly node: TestNode;
  readonly agent: AgentProcess;
  readonly id: string;
}

describe.skipIf(requires({ root: true, binaries }))('hedgerow controller', () => {
  let cleanup: Cleanup;
  let members: readonly [Member, Member, Member];
  let api: FakeApi;
  /** Starts the controller's pod beside one of the first two agents. */
  let starts: readonly [() => RunningContainer, () => RunningContainer];
  let first: RunningContainer;
  let second: RunningContainer;

  beforeAll(async () => {
    cleanup = createCleanup();
    const home = createHome(cleanup);
    const nodes = await createNodes(cleanup, names, home);
    const { started } = await formCluster(
      nodes,
      ['default=10.84.0.0/24,block=28'],
      async (node) => {
        const agent = node.start(...shortTimerFlags);
        return { name: node.place.name, node, agent, id: (await agent.untilReady()).member };
      },
    );
    members = started;
    const key = readFileSync(join(members[0].node.place.stateDir, 'authority.key'));
    const manifests = (await render(join(deployDir, 'controller'))).concat(await render(), {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'hedgerow-authority' },
      data: { 'authority.key': key.toString('base64') },
    });
    api = await startFakeApi(cleanup, home, here, manifests);
    api.setNodes(nodesBut());
    const pod = podOf(findManifest(manifests, 'Deployment', 'hedgerow-controller')) as PodSpec;
    const container = pod.containers[0] as Container;
    const args = [
      ...(container.args ?? []).filter((word) => word !== '--no-events'),
      '--after=3s',
      '--look-every=1s',
      '--health=127.0.0.1:0',
    ];
    const kubelets = join(home, 'kubelets');
    const startOn = ({ name, node }: Member): (() => RunningContainer) => {
      mkdirSync(join(kubelets, name, 'run'), { recursive: true });
      symlinkSync(node.place.runDir, join(kubelets, name, 'run/hedgerow'));
      const setting = { home: kubelets, api, manifests };
      const kubelet = createKubelet(cleanup, setting, here, name, debianPluginDir);
      return () => kubelet.start(pod, { ...container, args });
    };
    starts = [startOn(members[0]), startOn(members[1])];
    first = starts[0]();
  });
  afterAll(() => cleanup.run());

  const stateOf = async ({ name }: Member): Promise<string> => {
    const { peers } = await members[0].agent.status();
    const peer = peers.find((each) => each.name === name);
    if (peer === undefined || peer.gone === true) return 'gone';
    return peer.connected ? 'connected' : 'silent';
  };
  const nodesBut = (...gone: readonly string[]): Record<string, object> =>
    Object.fromEntries(names.filter((name) => !gone.includes(name)).map((name) => [name, {}]));

  it("reports another node's alarm as an Event, and its end", async () => {
    const { node } = members[2];
    const shown = (): readonly string[] =>
      api.events().map(({ involvedObject, reason }) => `${involvedObject.name} ${reason}`);
    expect(await node.cni('ADD', 'pod')).toMatchObject({ ok: true });
    wipe(node.place.runDir);
    await until('the node raises the alarm', async () => {
      const { alarms, state } = await members[2].agent.status();
      if (alarms.length === 0) throw new Error(`it is ${state}`);
      return true;
    });
    await until('the alarm is an Event', () => shown().length > 0);
    await until('the loss is accepted', async () => {
      return (await node.cli('run-dir', 'accept-loss', '--yes')).code === 0;
    });
    await until('its end is an Event', () => shown().length > 1);
    expect(shown()).toEqual(['cedar HedgerowWiped', 'cedar HedgerowAlarmCleared']);
  });

  it('forgets the member of a deleted Node once it is unreachable, even if the leading controller is killed', async () => {
    const [, birch, cedar] = members;
    await until('it has seen all Nodes', () => api.lease().includes(cedar.id.slice(-10)));
    second = starts[1]();
    api.setNodes(nodesBut(cedar.name));
    await until('it counts for how long that Node is gone', () =>
      new RegExp(`${cedar.id.slice(-10)}\\\\":0[,}]`).test(api.lease()),
    );
    expect(await stateOf(cedar)).toBe('connected');
    await cedar.agent.kill();
    first.child.kill('SIGKILL');
    await until(`${cedar.name} is forgotten`, async () => (await stateOf(cedar)) === 'gone');
    expect(await stateOf(birch)).toBe('connected');
  });

  it('makes a member leave when its Node has the annotation hedgerow.dev/leave', async () => {
    const [, birch] = members;
    const annotations = { 'hedgerow.dev/leave': 'true' };
    api.setNodes({ ...nodesBut(), [birch.name]: { annotations } });
    await until(`${birch.name} has left`, async () => (await stateOf(birch)) === 'gone');
    await until('its agent has ended, and does not start again', async () =>
      (await birch.node.cli('agent')).stderr.includes('This host has left its cluster'),
    );
  });

  it('exits with 0 at SIGTERM while its watch is open', async () => {
    second.child.kill('SIGTERM');
    expect(await once(second.child, 'exit')).toEqual([0, null]);
  });
});
