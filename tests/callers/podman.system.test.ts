// Podman as docs/reference/cni-networks.md sets it up.

import { expect, it } from 'vitest';
import type { RunResult } from '../support/run.ts';
import { listAllocations } from './callerSetup.ts';
import { describeCaller, expectNoAllocations, uniqueName } from './contract.ts';
import { createPodman } from './podman.ts';

const RUN = ['run', '--detach', '--network', 'bridged'];
const SLEEP = ['localhost/busybox', 'sleep', '100000'];
const binaries = ['podman', 'crun', 'bridge', 'ptp', 'dnsname', 'dnsmasq'];

describeCaller(
  'podman on a bridge',
  {
    binaries,
    pools: ['default'],
    create: (setting) =>
      createPodman(setting, { path: '/etc/cni/net.d/20-bridged.conflist', name: 'bridged' }),
  },
  (stage) => {
    it('stops a container, which frees its address, then removes it', async () => {
      const { setting, caller } = stage();
      const name = uniqueName('stopped');
      await caller.start(name);
      expect(await listAllocations(setting)).toHaveLength(1);
      await setting.host.must('podman', ['stop', '--time', '0', name]);
      await expectNoAllocations(setting);
      await caller.remove(name);
      await expectNoAllocations(setting);
    });

    it("resolves a DNS name on Podman's own network before Hedgerow's domain", async () => {
      const { setting, caller } = stage();
      const { host } = setting;
      const ipam = {
        type: 'hedgerow-ipam',
        pools: ['default'],
        dns: { search: ['hedgerow.internal'] },
      };
      const named = { cniVersion: '1.0.0', name: 'named', plugins: [{ type: 'ptp', ipam }] };
      await host.write('/etc/cni/net.d/30-named.conflist', JSON.stringify(named));
      await host.must('sh', [
        '-c',
        'rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf',
      ]);
      await host.must('podman', ['network', 'create', '--subnet', '10.89.7.0/24', 'inner']);
      await host.must('podman', ['run', '--detach', '--network=inner', '--name=db', ...SLEEP]);
      const both = ['run', '--rm', '--network=named', '--network=inner', 'localhost/busybox'];
      const script = 'busybox cat /etc/resolv.conf; busybox nslookup -type=a db.dns.podman';
      // Podman orders the search domains of the two networks anew at each start.
      for (let start = 0; start < 4; start++) {
        const { stdout } = await host.must('podman', [...both, 'busybox', 'sh', '-c', script]);
        expect(stdout).toMatch(/^search dns\.podman .*hedgerow\.internal/m);
        expect(stdout).toContain('Address: 10.89.7.2');
      }
      await caller.remove('db');
      await expectNoAllocations(setting);
    });

    it('allocates a requested address, and refuses one that is in use', async () => {
      const { setting, caller } = stage();
      const [first, again, other] = [uniqueName('first'), uniqueName('again'), uniqueName('other')];
      await caller.start(first);
      const [{ address = '' } = {}] = await listAllocations(setting);
      const ask = (name: string): Promise<RunResult> =>
        setting.host.run('podman', [...RUN, '--ip', address, '--name', name, ...SLEEP]);
      const refused = await ask(other);
      expect(refused.code).not.toBe(0);
      expect(refused.stderr).toContain(address);
      await caller.remove(other);
      expect(await listAllocations(setting)).toMatchObject([{ address }]);
      await caller.remove(first);
      const given = await ask(again);
      expect(given.code, given.stderr).toBe(0);
      expect(await listAllocations(setting)).toMatchObject([{ address }]);
      await caller.remove(again);
      await expectNoAllocations(setting);
    });
  },
);

describeCaller('podman by ptp, dual stack', {
  binaries,
  pools: ['default', 'default6'],
  create: (setting) =>
    createPodman(setting, { path: '/etc/cni/net.d/10-pods.conflist', name: 'pods' }),
});
