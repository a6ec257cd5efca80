// What `up` and `doctor` learn from the programs and the kernel of a fake host.
import { must } from '@hedgerow/core';
import { beforeEach, describe, expect, it } from 'vitest';
import { parseIptables } from '../../../network/doctor/firewall/iptables.ts';
import { checkRuntimes, gatherRuntimes } from '../../../runtimes/doctor/runtimes.ts';
import { gatherNetworks } from '../../../runtimes/setup/networks.ts';
import { recordRuntimes } from '../../../runtimes/setup/runtimeRecord.ts';
import type { Facts } from '../../doctor/facts.ts';
import { FakeHost, linesOf, refusalOf, up, upPlan } from './testHost.ts';

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
});

it.each([
  ['apt-get', '"apt install iproute2"', 'apt install containernetworking-plugins'],
  ['dnf', '"dnf install iproute"', 'dnf install containernetworking-plugins'],
  ['pacman', '"pacman -S iproute2"', 'pacman -S cni-plugins'],
  ['unknown', 'install iproute2 with', 'install cni-plugins with'],
])(
  'up names the packages to install for missing programs, with the package manager %s',
  async (manager, forIp, forPlugins) => {
    host.state.programs.add(manager);
    host.remove('/usr/lib/cni/portmap');
    expect(must(await upPlan(host)).notices.join()).toContain(forPlugins);
    host.state.programs.delete('ip');
    expect(refusalOf(await upPlan(host))).toContain(forIp);
  },
);

it('up writes the CNI version that older plugins support, and warns that they are too old for Podman', async () => {
  host.state.cniVersions = ['0.3.1', '0.4.0'];
  must(await up(host));
  expect(host.read('/etc/cni/net.d/zz-hedgerow.conflist')).toContain('"cniVersion": "0.4.0"');
  expect(host.err.join()).toMatch(/Podman gets no network: \S+ is too old for CNI 1.0.0/);
});

it('up names a CNI plugin that does not run, and advises reinstalling it', async () => {
  host.failing = 'env CNI_COMMAND=VERSION /usr/lib/cni/ptp';
  expect(must(await upPlan(host)).notices.join()).toContain('ptp failed. Reinstall');
});

it('up refuses a host that lacks a kernel module only if the options need that module', async () => {
  host.state.unknownLinks = ['vxlan'];
  host.state.programs.add('apt-get');
  host.write('/etc/os-release', 'ID=ubuntu');
  expect(refusalOf(await upPlan(host))).toMatch(/modprobe vxlan.*apt install linux-modules-extra/);
  host.write('/lib/modules/6.99', '');
  expect(refusalOf(await upPlan(host))).toContain('reboot');
  expect((await upPlan(host, { flags: { routes: 'host-gw' } })).ok).toBe(true);
});

it('up reports no missing kernel module if its check cannot run', async () => {
  host.failing = 'unshare';
  expect((await upPlan(host)).ok).toBe(true);
});

it.each([
  ['/snap/bin/docker', '', true],
  ['/run/docker.sock', '', true],
  ['/run/docker.sock', { link: '/run/podman/podman.sock' }, false],
])(
  'without dockerd, up treats %s with the content %j as a sign of Docker: %s',
  async (path, content, isDocker) => {
    host.state.programs.add('docker').delete('dockerd');
    host.write(path, content);
    expect(
      linesOf(await upPlan(host))
        .join()
        .includes('Docker network'),
    ).toBe(isDocker);
  },
);

it('up mentions the Docker snap if that cannot create the network', async () => {
  host.write('/snap/bin/docker', '');
  host.failing = 'docker network create';
  expect(refusalOf(await up(host))).toMatch(/Docker snap.*--skip docker/);
});

describe('doctor after up', () => {
  async function record(...skip: string[]): Promise<void> {
    must(recordRuntimes(host, (await gatherNetworks(host, skip)).runtimes, skip));
  }

  async function faults(policy = 'DROP'): Promise<readonly string[]> {
    const facts: Partial<Facts> = {
      pools: host.state.pools,
      runtimes: await gatherRuntimes(host, host.state.pools),
      firewall: [parseIptables('iptables', `-P FORWARD ${policy}`)],
    };
    return checkRuntimes(facts as Facts).flatMap(({ level, cause }) =>
      cause ? `${level} ${cause}` : [],
    );
  }

  beforeEach(async () => {
    host.state.programs.delete('podman');
    must(await up(host));
    await record();
  });

  it('notices a pruned network and a removed file, which up restores', async () => {
    host.state.networks.docker = [];
    host.remove('/etc/cni/net.d/zz-hedgerow.conflist');
    expect(await faults()).toEqual(['problem network-removed', 'problem network-removed']);
    must(await up(host));
    expect(await faults()).toEqual([]);
  });

  it('warns of a runtime that was installed later, unless up skipped it', async () => {
    host.state.programs.add('podman');
    expect(await faults()).toEqual(['warning no-network']);
    await record('podman');
    expect(await faults()).toEqual([]);
  });

  it("finds Docker's chains in tables that only nft lists", async () => {
    host.state.savedRules = 'counter jump DOCKER';
    expect(await faults()).toEqual([]);
  });

  it.each(['{"iptables": false}', '{"firewall-backend": "nftables"}'])(
    "warns if Docker's chains and FORWARD policy are missing, unless daemon.json is %s",
    async (settings) => {
      host.state.savedRules = '';
      expect(await faults('ACCEPT')).toEqual(['warning docker-chains', 'warning forward-policy']);
      host.write('/etc/docker/daemon.json', settings);
      expect(await faults('ACCEPT')).toEqual([]);
    },
  );
});
