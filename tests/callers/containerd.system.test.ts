// containerd as docs/reference/cni-networks.md sets it up: pods by CRI, as Kubernetes has them, and containers by ctr.

import { expect, it } from 'vitest';
import { listAllocations, pluginDir } from './callerSetup.ts';
import { createCtr } from './containerd.ts';
import { describeCaller, expectNoAllocations, uniqueName } from './contract.ts';
import { type Cri, createCri } from './cri.ts';

const binaries = ['containerd', 'ctr', 'crun'];

let cri: Cri;

describeCaller(
  'containerd by CRI, dual stack',
  {
    binaries: [...binaries, 'ptp'],
    pools: ['default', 'default6'],
    create: async (setting, cleanup) => {
      cri = await createCri(setting, cleanup, '/etc/cni/net.d/10-pods.conflist');
      return cri;
    },
  },
  (stage) => {
    it('cannot stop a pod without the plugin, and frees its addresses once it is back', async () => {
      const { setting } = stage();
      const { host } = setting;
      const name = uniqueName('upgraded');
      const [here, away] = [`${pluginDir}/hedgerow-ipam`, `${host.scratch}/hedgerow-ipam`];
      await cri.start(name);
      await host.must('mv', [here, away]);
      await expect(cri.stop(name)).rejects.toThrow('hedgerow-ipam');
      expect(await listAllocations(setting)).toHaveLength(2);
      await host.must('mv', [away, here]);
      await cri.remove(name);
      await expectNoAllocations(setting);
    });
  },
);

describeCaller('containerd by ctr, on a bridge', {
  binaries: [...binaries, 'bridge'],
  pools: ['default'],
  create: (setting, cleanup) => createCtr(setting, cleanup, '/etc/cni/net.d/20-bridged.conflist'),
});
