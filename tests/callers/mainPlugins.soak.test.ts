// The standard plugins bridge, ptp and macvlan, each with the configuration of docs/reference/cni-networks.md.

import { expect, it } from 'vitest';
import { simulateHours } from '../support/simulateHours.ts';
import { type CallerSetup, listAllocations } from './callerSetup.ts';
import { describeCaller, expectNoAllocations, restartAgent, uniqueName } from './contract.ts';
import { createMainPlugin } from './mainPlugins.ts';
import { firstPlugin, pageNetwork } from './page.ts';

const ptp = firstPlugin(pageNetwork('/etc/cni/net.d/10-pods.conflist'));
const bridge = firstPlugin(pageNetwork('/etc/cni/net.d/20-bridged.conflist'));
const macvlan = firstPlugin(pageNetwork('/etc/cni/net.d/30-lan.conflist'));

describeCaller(
  'ptp, dual stack',
  {
    binaries: ['ptp'],
    pools: ['default', 'default6'],
    create: async (setting) => createMainPlugin(setting, ptp),
  },
  (stage) => {
    it('passes CHECK, and releases addresses on a DEL after the namespace is gone', async () => {
      const { setting } = stage();
      const name = uniqueName('gone');
      const plugin = createMainPlugin(setting, ptp);
      await setting.host.must('ip', ['netns', 'add', name]);
      const { answer } = await plugin.call(name, 'ADD');
      expect((await plugin.call(name, 'CHECK', { prevResult: answer })).ok).toBe(true);
      await setting.host.must('ip', ['netns', 'del', name]);
      expect(await listAllocations(setting)).toHaveLength(2);
      for (const _ of ['first', 'again']) expect((await plugin.call(name, 'DEL')).ok).toBe(true);
      await expectNoAllocations(setting);
    });

    it('passes CHECK after an hour without the agent, and GC releases an ended container', async () => {
      const { setting } = stage();
      const { node, host } = setting;
      const [lives, gone] = [uniqueName('lives'), uniqueName('gone')];
      const plugin = createMainPlugin(setting, ptp);
      await plugin.start(gone);
      await host.must('ip', ['netns', 'add', lives]);
      const { answer } = await plugin.call(lives, 'ADD');
      await setting.agent.kill();
      await host.must('ip', ['netns', 'del', gone]);
      simulateHours(1, node.place.runDir);
      expect(await plugin.call(lives, 'CHECK', { prevResult: answer })).toMatchObject({ ok: true });
      // As the last entry of the list, since `ptp` passes no GC on.
      const last = createMainPlugin(setting, {
        ...ptp,
        type: 'hedgerow-ipam',
        cniVersion: '1.1.0',
      });
      const valid = { 'cni.dev/valid-attachments': [{ containerID: lives, ifname: 'eth0' }] };
      expect(await last.call('', 'GC', valid)).toMatchObject({ ok: true });
      expect(await last.call('', 'STATUS')).toMatchObject({ ok: true });
      simulateHours(12, node.place.runDir);
      expect(await last.call('', 'STATUS')).toMatchObject({ answer: { code: 51 } });
      await restartAgent(setting);
      expect(await listAllocations(setting)).toMatchObject([
        { container: lives },
        { container: lives },
      ]);
      await plugin.remove(lives);
      await expectNoAllocations(setting);
    });

    it("refuses a repeated ADD and keeps the container's addresses, even with fewer pools", async () => {
      const { setting } = stage();
      const name = uniqueName('twice');
      const plugin = createMainPlugin(setting, ptp);
      await plugin.start(name);
      const held = await listAllocations(setting);
      const both = ptp['ipam'] as { readonly pools: readonly string[] };
      const fewer = createMainPlugin(setting, {
        ...ptp,
        ipam: { ...both, pools: both.pools.slice(0, 1) },
      });
      for (const again of [plugin, fewer]) {
        const { ok, answer } = await again.call(name, 'ADD');
        expect(ok).toBe(false);
        expect(JSON.stringify(answer)).toContain('already has');
        expect(await listAllocations(setting)).toEqual(held);
      }
      await plugin.remove(name);
      await expectNoAllocations(setting);
    });

    it("keeps a running container's address when its ADD is repeated with an additional pool", async () => {
      const { setting } = stage();
      const name = uniqueName('grown');
      const plugin = createMainPlugin(setting, ptp);
      const both = ptp['ipam'] as { readonly pools: readonly string[] };
      const before = createMainPlugin(setting, {
        ...ptp,
        ipam: { ...both, pools: both.pools.slice(0, 1) },
      });
      await before.start(name);
      const held = await listAllocations(setting);
      expect((await plugin.call(name, 'ADD')).ok).toBe(false);
      expect(await listAllocations(setting)).toEqual(held);
      await plugin.remove(name);
      await expectNoAllocations(setting);
    });
  },
);

describeCaller('bridge', {
  binaries: ['bridge'],
  pools: ['default'],
  create: async (setting) => createMainPlugin(setting, bridge),
});

describeCaller('macvlan on a LAN', {
  binaries: ['macvlan'],
  pools: ['lan'],
  async create(setting) {
    await addLan(setting);
    return createMainPlugin(setting, macvlan);
  },
});

/** The host's interface, and the other end of its cable. */
async function addLan({ host }: CallerSetup): Promise<void> {
  await host.must('ip', ['link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', 'cable']);
  for (const name of ['eth0', 'cable']) await host.must('ip', ['link', 'set', name, 'up']);
}
