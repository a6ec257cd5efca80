// The packaged agent configures a real firewalld that starts after `up`, follows the pools, and leaves nothing after `down`.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';

const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'dpkg-deb', 'apt-get', 'gcc'] };
/** Other tests use the same list, and so share the cached root. */
const extraPackages = ['ufw', 'firewalld', 'dbus', 'wireguard-go', 'wireguard-tools'];
const timeout = 600_000;
const patience = { timeout: 180_000, interval: 2_000 };
const pingRouter =
  'ctr run --rm --cni --env PATH=/bin --rootfs /srv/busybox out ping -c 1 198.18.1.1';

describe.skipIf(requires(needs))('firewalld', { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);
  let host: BareHost;
  const accepted = () =>
    host.sh(
      `nft list table inet firewalld | sed -En 's/^\\s*ip6? saddr (\\S+) accept$/\\1/p' | sort | xargs`,
    );

  beforeAll(async () => {
    const on = await (await createSubnets(cleanup)).addHost('alder');
    const [home, debian] = [createHome(cleanup), await builtPackage()];
    host = await createBareHost(cleanup, {
      name: 'alder',
      on,
      home,
      debian,
      extraPackages,
      runtimes: ['containerd'],
    });
    await host.sh('apt install ./hedgerow_*.deb; hedgerow up --pool default=10.244.0.0/16,rest=0s');
  }, timeout);

  it('lets containers out when it starts later', async () => {
    await host.sh(`systemd-sysusers; systemctl start dbus
      cp /usr/share/polkit-1/actions/org.fedoraproject.FirewallD1.{server.policy.choice,policy}
      systemctl start firewalld`);
    await expect.poll(accepted, patience).toBe('10.244.0.0/16');
    await until('a container gets out', () => host.sh(pingRouter), patience.timeout);
    expect(await host.sh('hedgerow doctor')).toContain('the firewall forwards');
  });

  it('follows a new and a grown pool, and keeps them through a reload without the agent', async () => {
    const key = '--authority-key /var/lib/hedgerow/authority.key';
    const pools = '10.244.0.0/15 fd00:9::/64';
    await host.sh(
      `hedgerow pool grow default 10.244.0.0/15 --yes ${key}; hedgerow pool add six=fd00:9::/64,rest=0s ${key}`,
    );
    await expect.poll(accepted, patience).toBe(pools);
    await host.sh(`systemctl stop hedgerow; firewall-cmd --reload; ${pingRouter}`);
    expect(await accepted()).toBe(pools);
  });

  it('is as before after down, with a port that was opened only at runtime', async () => {
    await host.sh('firewall-cmd --add-port=2222/tcp; hedgerow down --yes');
    expect(await host.sh("nft list ruleset; find /etc/firewalld -name '*.xml'")).not.toContain(
      'hedgerow',
    );
    expect(await host.sh('firewall-cmd --list-ports')).toBe('2222/tcp');
  });
});
