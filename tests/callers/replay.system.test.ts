// Runtimes that Debian does not have, by replay: the calls that their sources make, in their order, with the files of our pages.
// None of these programs was run.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import type { CniAnswer } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { simulateHours } from '../support/simulateHours.ts';
import {
  type CallerSetup,
  commonBinaries,
  createCallerSetup,
  listAllocations,
} from './callerSetup.ts';
import { expectNoAllocations, restartAgent, uniqueName } from './contract.ts';
import { type Call, createLibcni } from './libcni.ts';
import { pageNetwork } from './page.ts';

const binaries = [...commonBinaries, 'ptp'];

describe.skipIf(requires({ root: true, netns: true, binaries }))('replayed CNI calls', () => {
  let cleanup: Cleanup;
  let setting: CallerSetup;
  beforeAll(async () => {
    cleanup = createCleanup();
    setting = await createCallerSetup(cleanup);
  });
  afterAll(() => cleanup.run());

  async function namespace(): Promise<string> {
    const name = uniqueName('replay');
    await setting.host.must('ip', ['netns', 'add', name]);
    return `/run/netns/${name}`;
  }

  /** Makes the calls an hour after the agent died. */
  async function withoutAgent(calls: () => Promise<void>): Promise<void> {
    await setting.agent.kill();
    simulateHours(1, setting.node.place.runDir);
    await calls();
    await restartAgent(setting);
  }

  // pkg/ocihook/ocihook.go of nerdctl 2.
  it('of nerdctl, a DEL before each ADD, get the addresses that CNI_ARGS and the `ips` capability request', async () => {
    const pods = pageNetwork('/etc/cni/net.d/10-pods.conflist');
    const [main = {}] = pods.plugins;
    const capable = { ...main, capabilities: { ips: true } };
    const nerdctl = createLibcni(setting, { ...pods, plugins: [capable] });
    const wish = {
      id: `default-${'c'.repeat(64)}`,
      args: { IgnoreUnknown: '1', IP: '10.244.0.60', NERDCTL_CNI_DHCP_HOSTNAME: 'web' },
      capabilities: { ips: ['fd00:244::60'] },
    };
    // The second is a container that containerd restarts without a DEL.
    const [first, second] = [
      { ...wish, netns: await namespace() },
      { ...wish, netns: await namespace() },
    ];
    const both = [{ address: '10.244.0.60/16' }, { address: 'fd00:244::60/64' }];
    const start = async (call: Call): Promise<void> => {
      must(await nerdctl.del({ ...call, netns: '' }));
      expect((await nerdctl.add(call)).answer?.ips).toMatchObject(both);
    };
    await start(first);
    await withoutAgent(() => start(second));
    for (const call of [first, second]) must(await nerdctl.del(call));
    await expectNoAllocations(setting);
  });

  // pkg/ocicni/ocicni.go, which CRI-O uses: it asks for the state of pods by CHECK, and stops each twice.
  it("of CRI-O record the pod's name, and CHECK and a repeated DEL succeed without the agent", async () => {
    const crio = createLibcni(setting, pageNetwork('/etc/cni/net.d/10-pods.conflist'));
    const [id, uid] = ['d'.repeat(64), '0c1b3f4e-0000-4000-8000-000000000001'];
    const pod = { K8S_POD_NAMESPACE: 'default', K8S_POD_NAME: 'web-1', K8S_POD_UID: uid };
    const args = { IgnoreUnknown: '1', ...pod, K8S_POD_INFRA_CONTAINER_ID: id };
    const call = { id, netns: await namespace(), args };
    must(await crio.add(call));
    expect(await listAllocations(setting)).toMatchObject([
      { pod: 'default/web-1' },
      { pod: 'default/web-1' },
    ]);
    await withoutAgent(async () => {
      must(await crio.check(call));
      for (const _ of ['once', 'again']) must(await crio.del(call));
    });
    await expectNoAllocations(setting);
  });
});

/** Throws what a plugin said. */
function must({ ok, answer, stderr }: CniAnswer): void {
  if (!ok) throw new Error(`${JSON.stringify(answer)} ${stderr}`);
}
