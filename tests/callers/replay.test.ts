// Runtimes that Debian does not have, by replay: the calls that their sources make, in their order, with the files of our pages.
// None of these programs was run.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, type CniAnswer } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { letPass } from '../support/timePasses.ts';
import { expectNothingHeld, startAgain, unique } from './contract.ts';
import { openPage } from './docPage.ts';
import { type Call, createLibcni, type Libcni } from './libcni.ts';
import { pageNetwork } from './page.ts';
import { createSetting, heldBy, needed, pluginDir, type Setting } from './setting.ts';

const binaries = [...needed, 'ptp', 'iptables'];
const withPorts = JSON.parse(openPage('how-to/nomad.md').file('/opt/cni/config/pods.conflist'));

describe.skipIf(requires({ root: true, netns: true, binaries }))('calls, replayed', () => {
  let cleanup: Cleanup;
  let setting: Setting;
  beforeAll(async () => {
    cleanup = createCleanup();
    setting = await createSetting(cleanup);
  });
  afterAll(() => cleanup.run());

  async function namespace(): Promise<string> {
    const name = unique('replay');
    await setting.host.must('ip', ['netns', 'add', name]);
    return `/run/netns/${name}`;
  }

  /** Has the calls made an hour after the agent died. */
  async function withoutAgent(calls: () => Promise<void>): Promise<void> {
    await setting.agent.kill();
    letPass(1, setting.node.place.runDir);
    await calls();
    await startAgain(setting);
  }

  // client/fingerprint/plugins_cni.go, client/allocrunner/networking_cni.go and network_hook.go of Nomad 1.10.
  describe('Nomad', () => {
    let nomad: Libcni;
    beforeAll(() => {
      nomad = createLibcni(setting, withPorts);
    });
    const port = (hostPort: number) => ({
      hostPort,
      containerPort: 80,
      protocol: 'tcp',
      hostIP: '',
    });

    async function allocation(
      hostPort: number,
      more: Readonly<Record<string, string>> = {},
    ): Promise<Call> {
      const id = `6b235529-8111-4bbe-520b-${String(hostPort).padStart(12, '0')}`;
      const own = { NOMAD_REGION: 'global', NOMAD_NAMESPACE: 'default', NOMAD_JOB_ID: 'my job/1' };
      const args = {
        IgnoreUnknown: 'true',
        ...more,
        ...own,
        NOMAD_GROUP_NAME: 'web',
        NOMAD_ALLOC_ID: id,
      };
      const portMappings = [port(hostPort), { ...port(hostPort), protocol: 'udp' }];
      return { id, netns: await namespace(), args, capabilities: { portMappings } };
    }

    it('reads a version from what the plugin says without a verb', async () => {
      const { code, stdout, stderr } = await setting.host.run(`${pluginDir}/hedgerow-ipam`, []);
      const token = (stdout + stderr).split(/\s+/).find((word) => /^v?\d+\.\d+\.\d+$/.test(word));
      expect({ code, token }).toEqual({ code: 0, token: expect.stringMatching(/^v\d/) });
    });

    it('tries again after an error, without a DEL, and checks when it restarts', async () => {
      const first = await allocation(8001, { IP: '10.244.0.50' });
      expect(addressOf(await nomad.add(first))).toBe('10.244.0.50');
      const second = await allocation(8002, { IP: '10.244.0.50' });
      await withoutAgent(async () => {
        expect(await nomad.add(second)).toMatchObject({ ok: false });
        must(await nomad.check(first));
        must(await nomad.del({ ...first, args: {} }));
        expect(addressOf(await nomad.add(second))).toBe('10.244.0.50');
        must(await nomad.del({ ...second, args: {} }));
      });
      await expectNothingHeld(setting);
    });

    it('gives up after three tries, and one DEL frees all', async () => {
      const call = await allocation(0);
      const tries = [await nomad.add(call), await nomad.add(call), await nomad.add(call)];
      expect(tries.map(({ ok }) => ok)).toEqual([false, false, false]);
      expect(JSON.stringify(tries[2]?.answer)).toContain('already has');
      expect(await heldBy(setting)).toHaveLength(1);
      const capabilities = { portMappings: [port(8003)] };
      must(await nomad.del({ ...call, args: {}, capabilities }));
      await expectNothingHeld(setting);
    });
  });

  // pkg/ocihook/ocihook.go of nerdctl 2.
  it('nerdctl deletes before it adds, and asks for addresses of both families in two ways', async () => {
    const pods = pageNetwork('/etc/cni/net.d/10-pods.conflist');
    const [main = {}] = pods.plugins;
    const capable = { ...main, capabilities: { ips: true } };
    const nerdctl = createLibcni(setting, { ...pods, plugins: [capable] });
    const wish = {
      id: `default-${'c'.repeat(64)}`,
      args: { IgnoreUnknown: '1', IP: '10.244.0.60', NERDCTL_CNI_DHCP_HOSTNAME: 'web' },
      capabilities: { ips: ['fd00:244::60'] },
    };
    // The second is a container that containerd starts again, and that nobody has ended.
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
    await expectNothingHeld(setting);
  });

  // pkg/ocicni/ocicni.go, which CRI-O uses: it asks for the state of pods by CHECK, and stops each twice.
  it('CRI-O names the pod, checks it, and deletes it twice', async () => {
    const crio = createLibcni(setting, pageNetwork('/etc/cni/net.d/10-pods.conflist'));
    const [id, uid] = ['d'.repeat(64), '0c1b3f4e-0000-4000-8000-000000000001'];
    const pod = { K8S_POD_NAMESPACE: 'default', K8S_POD_NAME: 'web-1', K8S_POD_UID: uid };
    const args = { IgnoreUnknown: '1', ...pod, K8S_POD_INFRA_CONTAINER_ID: id };
    const call = { id, netns: await namespace(), args };
    must(await crio.add(call));
    expect(await heldBy(setting)).toMatchObject([
      { pod: 'default/web-1' },
      { pod: 'default/web-1' },
    ]);
    await withoutAgent(async () => {
      must(await crio.check(call));
      for (const _ of ['once', 'again']) must(await crio.del(call));
    });
    await expectNothingHeld(setting);
  });
});

/** Throws what a plugin said. */
function must({ ok, answer, stderr }: CniAnswer): void {
  if (!ok) throw new Error(`${JSON.stringify(answer)} ${stderr}`);
}
