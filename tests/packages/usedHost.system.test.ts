// Hedgerow changes nothing that is reachable, blocked, resolved or stopped on a host in use. The tests share the host, in order.

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { echoCountCommand } from '../support/echoes.ts';
import { patienceMs } from '../support/patience.ts';
import { lastRelease } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { builtPackage, releasePackage } from './builtPackage.ts';
import { expectedReachability, startCniContainer } from './outsiders.ts';
import { createUsedHost, expectedObservations, type UsedHost } from './usedHost.ts';

const release = lastRelease;
const binaries = ['ip', 'nft', 'ping', 'dpkg-deb', 'apt-get', 'gcc'];
const needs = { root: true, netns: true, binaries, release };
const timeout = 600_000;
const patience = { timeout: patienceMs };

const install = 'dpkg --install hedgerow_*.deb';
const up = 'hedgerow up --skip containerd --pool default=10.244.0.0/16,rest=0s';
/** It ignores SIGTERM, so the driver retries its calls while Docker is still shutting down. */
const startWeb =
  'docker run -d --name web --network hedgerow --restart always --stop-timeout 4 busybox httpd -f';
const lookUp = 'getent ahostsv4 web.hedgerow.internal';
/** systemd-resolved answers this, because the name is not in /etc/hosts. */
const lookUpOwnName = 'getent ahostsv4 alder | head -1';
const restartUnits = `for unit in $(ls /usr/lib/systemd/system | grep ^hedgerow); do
    systemctl reset-failed; systemctl restart $unit
  done
  hedgerow status --wait ready`;

describe.skipIf(requires(needs))("a host's existing setup is undisturbed", { timeout }, () => {
  const cleanup = createCleanup();
  let host: UsedHost;
  let oldPackage = '';
  let hasFirewall = true;

  const untilResolved = () => until('the container resolves', () => host.sh(lookUp), 60_000);

  /** Stops the units, expects them to be stopped after the action, and starts them again. */
  async function whileStopped(units: string[], action: () => Promise<unknown>): Promise<void> {
    await host.sh(`systemctl stop ${units.join(' ')}`);
    try {
      await action();
      const { stdout } = await host.try(`systemctl is-active ${units.join(' ')}`);
      expect(stdout.trim().split('\n'), units.join()).toEqual(units.map(() => 'inactive'));
    } finally {
      await host.sh(`systemctl reset-failed; systemctl start ${units.join(' ')}`);
    }
  }

  async function lookUpWithoutDnsmasq(): Promise<void> {
    await untilResolved();
    await whileStopped(['hedgerow-dns'], async () => {
      const server = "resolvectl status | grep -m1 'Current DNS Server'";
      const before = await host.sh(server);
      // Several failures also make systemd-resolved try other protocols, from which it must recover.
      for (let lookups = 0; lookups < 10; lookups++) {
        expect((await host.try(lookUp)).stdout).toBe('');
        expect(await host.sh(server)).toBe(before);
      }
    });
    await untilResolved();
  }

  beforeAll(async () => {
    const debian = await builtPackage();
    oldPackage = await releasePackage(release);
    host = await createUsedHost(cleanup, debian);
    expect(await host.record()).toEqual(expectedObservations);
    expect(await host.reach()).toEqual(expectedReachability);
  }, 1_800_000);
  afterEach(async () => {
    if (hasFirewall) expect(await host.record()).toEqual(expectedObservations);
    expect(await host.reach()).toEqual(expectedReachability);
  }, timeout);
  afterAll(() => cleanup.run(), timeout);

  it('after up', async () => {
    const own = await host.sh(lookUpOwnName);
    expect(own).toMatch(/^(?!127\.)\d/);
    await host.sh(`${install}; ${up}; ${startWeb}`);
    expect(await host.sh(lookUpOwnName)).toBe(own);
    expect(await untilResolved()).toContain('10.244.');
  });

  it('after the user creates internal and no-ICC Docker networks', async () => {
    await host.sh('hedgerow pool add closed=10.73.0.0/16,rest=0s --yes');
    for (const [option, closedTo] of [
      ['--internal', 'hedgerow'],
      ['-o com.docker.network.bridge.enable_icc=false', 'closed'],
    ]) {
      await until('the network exists', () =>
        host.sh(
          `docker network create --ipam-driver hedgerow --subnet 10.73.0.0/16 ${option} closed`,
        ),
      );
      const rule = option === '--internal' ? 'saddr != 10.73' : 'oifname "br-.* ct status';
      await until('the agent has closed it', () =>
        host.sh(`nft list ruleset inet | grep '${rule}.*drop'`),
      );
      const received =
        await host.sh(`docker run -d --name db --network closed busybox sleep 999 >/dev/null
        docker run --rm --network ${closedTo} busybox sh -c "ping -c1 -W1 $(docker exec db hostname -i) || :" >/dev/null
        docker exec db ${echoCountCommand()}`);
      await host.sh('docker rm -f db; docker network rm closed');
      expect(received, option).toBe('0');
    }
  });

  it('after the user creates an internal network while the agent is down', async () => {
    const start = 'docker run --rm --network closed busybox true';
    await host.sh(`systemctl stop hedgerow
      docker network create --ipam-driver hedgerow --subnet 10.73.0.0/16 --internal closed`);
    const refused = await host.try(start);
    await host.sh('systemctl start hedgerow; hedgerow status --wait ready');
    await host.sh(`${start}; docker network rm closed`);
    expect(refused.stderr).toContain('would be open to the pools');
  });

  it('after the user follows the advice of doctor for names on an internal network', async () => {
    await host.sh(`docker network create --ipam-driver hedgerow --subnet 10.73.0.0/16 --internal closed
      docker run -d --name db --network closed busybox sleep 999`);
    const { stdout } = await host.try('hedgerow doctor');
    const advised = await host.try(
      'docker run --rm --network closed --dns 10.73.0.1 busybox ping -c 1 db.hedgerow.internal',
    );
    await host.sh('docker rm -f db; docker network rm closed');
    expect(stdout).toMatch(/db resolves no name.*--dns\s+10\.73\.0\.1/s);
    expect(advised.stdout, advised.stderr).toContain('(10.73.');
  });

  it('after the user saves the whole nft ruleset, and follows any advice of doctor', async () => {
    await host.sh('nft list ruleset >/etc/nftables.conf');
    const [repair = 'true'] = /sed -Ei .*/.exec((await host.try('hedgerow doctor')).stdout) ?? [];
    expect(await host.sh(`${repair}; unshare --net nft -f /etc/nftables.conf 2>&1`)).toBe('');
  });

  it('after a lookup while dnsmasq is down', lookUpWithoutDnsmasq);

  it('with only fallback name servers', async () => {
    const reconfigure = (edit: string) =>
      host.sh(`sed -i '${edit}' /etc/systemd/resolved.conf
        systemctl reset-failed; systemctl restart systemd-resolved; systemctl start hedgerow-resolved`);
    await reconfigure('/^FallbackDNS=/d; s/^DNS=/FallbackDNS=/');
    await untilResolved();
    expect.soft(await host.record()).toEqual(expectedObservations);
    await reconfigure('s/^FallbackDNS=/FallbackDNS=\\nDNS=/');
  });

  it('after a restart of each unit', async () => {
    await host.sh(restartUnits);
    await untilResolved();
  });

  it('while Docker and systemd-resolved are stopped', async () => {
    await whileStopped(['docker', 'systemd-resolved'], async () => {
      // The driver polls Docker as soon as it starts.
      await host.sh(`${restartUnits}; hedgerow addr ls`);
      expect.soft((await host.try('hedgerow doctor')).stdout).toContain('systemctl start docker');
      const { stderr } = await host.try('hedgerow up --skip containerd');
      expect.soft(stderr).toContain('Docker gets no network: it is stopped');
    });
    await lookUpWithoutDnsmasq();
  });

  it('after an upgrade while its units are stopped', () =>
    whileStopped(['hedgerow', 'hedgerow-dns', 'hedgerow-docker.socket'], () => host.sh(install)));

  it('after down', async () => {
    await host.sh('hedgerow status --wait ready; docker rm -f web; hedgerow down --yes');
    expect(await host.sh('ip link; resolvectl domain; nft list ruleset')).not.toContain('hedgerow');
  });

  it('after a purge while Docker is stopped', () =>
    whileStopped(['docker'], () => host.sh('dpkg --purge hedgerow')));

  it(`after an upgrade from ${release}`, async () => {
    await mustRun('sh', [
      '-c',
      '"$@" dd of=/root/old.deb bs=1M <"$0"',
      oldPackage,
      ...host.enter(),
    ]);
    await host.sh('dpkg --install old.deb');
    await host.sh(`${up}; ${startWeb}`);
    const address = await host.sh('docker exec web hostname -i');
    await host.sh(`${install}; hedgerow status --wait ready`);
    await until('the agent has replaced its rules', () => host.sh('hedgerow doctor'));
    expect(await host.sh('ip address show hedgerow-dns')).not.toContain('169.254.');
    await host.sh('docker restart -t 0 web');
    expect(await host.sh('docker exec web hostname -i')).toBe(address);
    await lookUpWithoutDnsmasq();
  });

  it('after a host has joined and was removed', async () => {
    await host.sh(startCniContainer);
    const birch = await createNode(cleanup, createHome(cleanup), 'birch', host.removed.enter, '');
    await birch.join(JSON.parse(await host.sh('hedgerow token create --json')).token);
    const agent = birch.start('--routes', 'vxlan');
    const asMember = ['a removed host > a Docker container', 'a removed host > a CNI container'];
    await expect.poll(host.reach, patience).toEqual([...expectedReachability, ...asMember]);
    // Its tunnel and routes stay.
    await agent.kill();
    await host.sh('hedgerow member revoke birch --yes');
    await expect.poll(host.reach, patience).toEqual(expectedReachability);
  });

  it('without Docker or a firewall, where the agent turns on forwarding', async () => {
    hasFirewall = false;
    await host.sh(`docker rm -f web; systemctl stop hedgerow docker docker.socket firewalld
      nft flush ruleset`);
    expect(await host.reach()).toContain('a neighbour > the private network');
    await host.sh(
      `echo 0 >/proc/sys/net/ipv4/ip_forward; systemctl reset-failed; systemctl start hedgerow`,
    );
    await until('it forwards', () => host.sh('grep 1 /proc/sys/net/ipv4/ip_forward'));
  });

  it('after a firewall flush, a restart of the agent, and a later start of Docker', async () => {
    await host.sh('systemctl stop hedgerow; nft flush ruleset; systemctl start hedgerow docker');
    await until('the rules are back', () => host.sh('iptables -S FORWARD | grep transit'));
    expect(await host.record()).toMatchObject({
      'a published port on docker0': 'open',
      'the office, from a container by name': 'open',
    });
  });
});
