// An ephemeral systemd host joins with `up`, and keeps its mark when `up` is repeated without the option.

import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { type BareHost, createBareHost } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
import { upCluster } from './upCluster.ts';

const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'dpkg-deb', 'apt-get', 'gcc'] };
const timeout = 600_000;

describe.skipIf(requires(needs))('up --ephemeral', { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);

  it('marks the joining host for life', async () => {
    const [home, debian] = [createHome(cleanup), await builtPackage()];
    const subnets = await createSubnets(cleanup);
    async function create(name: string): Promise<BareHost> {
      const on = await subnets.addHost(name);
      const extraPackages = ['dnsmasq-base', 'aardvark-dns'];
      const host = await createBareHost(cleanup, {
        name,
        home,
        debian,
        on,
        runtimes: [],
        extraPackages,
      });
      await host.sh('apt install ./hedgerow_*.deb');
      return host;
    }
    const [alder, worker] = await Promise.all([create('alder'), create('worker')]);
    await upCluster(alder, worker, (host) => (host === 2 ? '--ephemeral' : ''));
    await worker.sh('hedgerow up');
    expect(await alder.sh('hedgerow member ls')).toMatch(/worker +\w+, ephemeral/);
  });
});
