// Docker as docs/reference/docker.md sets it up, on hosts that share their pools.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NetworkPreviousAddresses } from '../../packages/node-agent/src/containers/allocator/previous.ts';
import { createCleanup } from '../support/cleanup.ts';
import { logLines } from '../support/logLines.ts';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { simulateHours } from '../support/simulateHours.ts';
import { until } from '../support/until.ts';
import { commonBinaries } from './callerSetup.ts';
import {
  allocatedOn,
  claim,
  dockerAddresses,
  start,
  untilLeakScan,
  untilReached,
} from './dockerContainers.ts';
import { createDockerHosts, type DockerHost, page, restoreBridgeSettings } from './dockerHost.ts';
import { formSwarm, startBaselineService, startService } from './dockerSwarm.ts';

const binaries = [
  ...commonBinaries,
  ...['dockerd', 'crun', 'iptables', 'sysctl', 'tar', 'systemd-socket-activate', 'apt-get'],
];
type Hosts = readonly [DockerHost, DockerHost, DockerHost, DockerHost, DockerHost];

/** The Docker of three of the hosts. The other two have this machine's. */
const suites = sample(['forky', 'trixie'] as const, 2);
const bridge = page.after('leads to the other hosts, and run on each host:');
/** Containers that start at once on each host. */
const each = 12;
/** The outside network, behind a host's other interface. */
const world = `
ip netns add world
ip link add out type veth peer name eth0 netns world
ip address add 198.51.100.1/24 dev out
ip -n world address add 198.51.100.2/24 dev eth0
ip link set out up
ip -n world link set eth0 up`;
/** Each start is half a second of work, on machines that may be busy. */
const patienceMs = 300_000;

const macvlan = 'docker network create -d macvlan -o parent=eth0 --ipam-driver hedgerow';
const withHostBits = '-d macvlan -o parent=eth0 --subnet 192.0.2.4/24 --ip-range 192.0.2.4/25';

/** Runs the container `db`. On a busy machine, the transfer of its block can outlast the wait, and the message says to try again. */
async function startFixed(host: DockerHost, command: string): Promise<void> {
  await host.type(command).catch((error: Error) => {
    expect(error.message).toContain('still on its way to this host');
    return until('db has started', async () => (await host.docker('start', 'db')).code === 0);
  });
}

const whyNot = requires({ root: true, netns: true, binaries });

describe.skipIf(whyNot).each(suites)('Docker of %s', (suite) => {
  const cleanup = createCleanup();
  let hosts: Hosts;
  beforeAll(async () => {
    hosts = (await createDockerHosts(cleanup, 5, [1, 2, 5], suite)) as unknown as Hosts;
    await Promise.all(hosts.map(({ type }) => type(bridge)));
    await hosts[2].driver.kill();
    // Longer than a start takes here, from the address to the endpoint.
    hosts[2].startDriver('--look-every', '5s');
  }, 2 * patienceMs);
  afterAll(() => cleanup.run());

  it('allocates a requested address, or names the container or host that has it', async () => {
    const [first, second] = hosts;
    await first.type(page.after('Start containers on any host:'));
    const [, ...words] = page.after('on the host that created the cluster:').trim().split(' ');
    expect(await first.node.cli(...words)).toMatchObject({ code: 0 });
    const fixed = page.after('on the second, and so on:');
    await startFixed(first, fixed);
    expect(await allocatedOn(first)).toContain('10.244.201.9');
    const wish = ['--network', 'pods', '--ip', '10.244.201.9', 'busybox', 'sleep', '0'];
    expect((await first.docker('run', ...wish)).stderr).toMatch(/is in use by docker\//);
    expect((await second.docker('run', ...wish)).stderr).toMatch(/belongs to host d1/);
    expect(await allocatedOn(second)).toEqual([]);
    await startFixed(second, fixed.replace('.201.', '.202.'));
    expect(await allocatedOn(second)).toEqual(['10.244.202.9']);
    await second.type('docker rm -f db');
  });

  it("lets another host look up a container's address, and logs a short-lived container", async () => {
    const [first, second] = hosts;
    const format = '{{.NetworkSettings.Networks.pods.MacAddress}}';
    const mac = (await first.docker('inspect', '-f', format, 'db')).stdout.trim();
    const { stdout } = await second.node.cli('addr', 'show', '10.244.201.9');
    expect(stdout).toContain(`docker/${mac.replaceAll(':', '-')},`);
    await first.type('docker run --rm --network pods --ip 10.244.0.11 busybox sleep 0');
    const lines = () => logLines(first.node, 'address', '10.244.0.11');
    await expect
      .poll(lines)
      .toMatchObject([{ code: 'allocated', network: 'docker' }, { code: 'released' }]);
    expect(lines().filter((line) => 'inferred' in line)).toEqual([]);
  });

  it.each([
    [0, 'its own'],
    [2, "this machine's"],
  ])('gives a restarted container its address back, on host %i with %s Docker', async (at) => {
    const host = hosts[at] as DockerHost;
    const names = ['backend', 'proxy', 'other'];
    // Docker starts these at once, so the driver learns their names only afterwards.
    await Promise.all(names.map((name) => start(host, name, { restart: 'always' })));
    const previous = new NetworkPreviousAddresses(host.node.place.runDir, 'docker');
    await until(
      'it has all names',
      () => previous.filterKnown('default', names).length === names.length,
    );
    const [known = ''] = await dockerAddresses(host, 'pods', 'backend');
    await untilReached(host, 'proxy', known);
    await host.type('docker stop -t 0 backend\ndocker run --rm --network pods busybox sleep 2');
    await host.type('docker start backend');
    expect(await dockerAddresses(host, 'pods', 'backend')).toEqual([known]);
    await untilReached(host, 'proxy', known);

    // Of containers that start at once, each gets its own address or a new one.
    const addresses = () => Promise.all(names.map((name) => dockerAddresses(host, 'pods', name)));
    const before = (await addresses()).flat();
    await Promise.all(names.map((name) => host.ask('POST', `/containers/${name}/restart?t=0`)));
    for (const [index, address] of (await addresses()).flat().entries())
      expect([index, -1]).toContain(before.indexOf(address));
    await host.type(`docker rm -f ${names.join(' ')}`);
  });

  it('lets containers reach outside networks once the documented masquerade rule is added', async () => {
    const [host] = hosts;
    await host.type(world);
    const ping = ['busybox', 'ping', '-c', '1', '-W', '1', '198.51.100.2'];
    expect((await host.docker('exec', 'web', ...ping)).code).toBe(1);
    await host.type(page.after('masquerade only those:'));
    await untilReached(host, 'web', '198.51.100.2');
  });

  it.runIf(suite === 'forky')(
    'lets another host reach a container only with a trusted host interface or the documented iptables rule',
    async () => {
      const [first, , , , host] = hosts;
      await host.type(`docker network rm pods\n${bridge.replace(/-o \S+trusted_host\S+/, '')}`);
      await start(host, 'hidden');
      const [address = ''] = await dockerAddresses(host);
      await untilReached(host, 'hidden', '10.244.0.1');
      const ping = ['busybox', 'ping', '-c', '1', '-W', '1', address];
      expect((await first.docker('exec', 'web', ...ping)).code).toBe(1);
      const rule = page.after('run this command and add it to `pods.conf`:');
      await host.type(rule);
      await untilReached(first, 'web', address);
      const undo = `${rule.replace(' -I ', ' -D ')}docker rm -f hidden\ndocker network rm pods`;
      await host.type(`${undo}\n${bridge}`);
    },
  );

  it('gives the service of a Compose file the address that it names', async () => {
    const [host] = hosts;
    await host.host.write('/root/page/compose.yaml', page.file('compose.yaml'));
    await host.type(`cd /root/page\n${page.after('In its folder:')}`);
    expect(await dockerAddresses(host)).toContain('10.244.201.10');
    await host.type('cd /root/page && docker compose down');
    expect(await allocatedOn(host)).toEqual(await dockerAddresses(host));
  });

  it('keeps a sticky address, and frees an --aux-address, when a network is removed and created again', async () => {
    const [host] = hosts;
    await host.node.json('pool', 'set', 'lan', 'sticky=10m');
    const create = `${macvlan} --subnet 192.0.2.0/24 --ip-range 192.0.2.24/29`;
    const run = (name: string, option: string): string =>
      `docker run -d --network again --name ${name} ${option} busybox sleep 100000`;
    const chosen = run('chosen', '--mac-address 0a:00:00:00:00:01');
    await host.type(`${create} --aux-address printer=192.0.2.20 again\n${chosen}`);
    const [before = ''] = await dockerAddresses(host, 'again');
    expect(before).toMatch(/^192\.0\.2\.(2[4-9]|3[01])$/);
    await host.type(`docker rm -f chosen\ndocker network rm again\n${create} again`);
    await host.type(`${run('outside', '--ip 192.0.2.20')}\n${chosen}`);
    expect(await dockerAddresses(host, 'again')).toEqual(['192.0.2.20', before]);
    await host.type('docker rm -f chosen outside\ndocker network rm again');
    await host.node.json('pool', 'set', 'lan', 'sticky=0s');
  });

  it("accepts a subnet with host bits exactly if Docker's own allocator does", async () => {
    const [, , , host] = hosts;
    const create = (driver: string) =>
      host.docker('network', 'create', '--ipam-driver', driver, ...withHostBits.split(' '), 'bits');
    const own = await create('default');
    expect(own.stderr).toMatch(/^$|it should be 192/);
    await host.docker('network', 'rm', 'bits');
    expect((await create('hedgerow')).code).toBe(own.code);
    await host.docker('network', 'rm', 'bits');
  });

  it("connects dual-stack containers on the hosts' own LAN", async () => {
    const [first, second] = hosts;
    const lan = page.after('On each host, with the name of its interface:');
    for (const host of [first, second]) {
      await host.type(lan);
      await start(host, 'on-lan', { network: 'lan' });
    }
    const [four = '', six = ''] = await dockerAddresses(second, 'lan');
    expect([four, six]).toEqual([
      expect.stringMatching(/^192\.0\.2\./),
      expect.stringMatching(/^fd00:2:/),
    ]);
    await untilReached(first, 'on-lan', four);
    await untilReached(first, 'on-lan', six);
    const { stdout } = await first.docker('exec', 'on-lan', 'busybox', 'ip', 'route');
    expect(stdout).toContain('default via 192.0.2.254');
    // Swarm makes one of that name, on that interface.
    await first.type('docker rm -f on-lan && docker network rm lan');
  });

  // Docker retries a dead driver for 15 s, during which the other tests can use the CPU.
  describe.concurrent('in parallel tests', { timeout: patienceMs }, () => {
    it('36 containers on three hosts get an address each, one host without its agent for an hour', async () => {
      const three = hosts.slice(0, 3);
      await hosts[1].agent.kill();
      simulateHours(1, hosts[1].node.place.runDir);
      const names = Array.from({ length: each }, (_, at) => `many-${at}`);
      await Promise.all(three.flatMap((host) => names.map((name) => start(host, name))));
      const found = await Promise.all(three.map((host) => dockerAddresses(host)));
      const all = found.flat();
      expect(all).toHaveLength(3 * each + 2);
      expect(new Set(all).size).toBe(all.length);
      for (const [at, host] of three.entries())
        await untilReached(host, 'many-0', found[(at + 1) % 3]?.[0]);
      await expectNoneUntilBack(hosts[1]);
    });

    it("30 replicas of a Swarm have an address each, where Docker's own allocator gives some twice", async () => {
      const [manager, , worker] = hosts;
      const nodes = [manager, worker] as const;
      await formSwarm(nodes);
      await Promise.all([startService(nodes), startBaselineService(nodes)]);
      await untilLeakScan(worker);
      const found = await Promise.all(nodes.map((node) => dockerAddresses(node, 'lan')));
      expect(new Set(found.flat()).size).toBe(30);
      expect(await Promise.all(nodes.map((node) => allocatedOn(node, 'lan')))).toEqual(found);
      const { stdout } = await manager.docker('ps', '-q', '--filter', 'name=web.');
      await untilReached(manager, stdout.split('\n')[0] ?? '', found[1]?.[0]);
      const own = (await Promise.all(nodes.map((node) => dockerAddresses(node, 'own')))).flat();
      expect(own).toHaveLength(4);
      expect(new Set(own).size).toBeLessThan(4);
      await manager.type('docker service rm web own');
      for (const node of nodes)
        await until('nothing is left', async () => (await allocatedOn(node, 'lan')).length === 0);
    });

    it('an address is not leaked if dockerd is killed and restarted while the driver is down', async () => {
      const [, , , host] = hosts;
      await start(host, 'before');
      await Promise.all([host.driver.kill(), host.dockerd.kill()]);
      await host.startDockerd();
      expect(await allocatedOn(host)).toHaveLength(1);
      host.startDriver('--look-every', '1s');
      await until('its address is free', async () => (await allocatedOn(host)).length === 0);
      await start(host, 'after');
      expect(await allocatedOn(host)).toEqual(await dockerAddresses(host));
    });

    it('with live-restore, a container keeps its address while dockerd, the agent and the driver are down', async () => {
      const [, , , , host] = hosts;
      const ended = ['ends-1', 'ends-2'];
      await Promise.all(['lives', ...ended].map((name) => start(host, name)));
      const [address = ''] = await dockerAddresses(host, 'pods', 'lives');
      await Promise.all([host.driver.kill(), host.dockerd.kill()]);
      await host.startDockerd('--live-restore');
      const remove = (name: string) => host.ask('DELETE', `/containers/${name}?force=1`);
      await Promise.all(ended.map(remove));
      expect(await allocatedOn(host)).toHaveLength(3);
      await host.agent.kill();
      simulateHours(1, host.node.place.runDir);
      host.startDriver('--look-every', '1s');
      await host.startAgent();
      await untilLeakScan(host);
      expect(await allocatedOn(host)).toEqual([address]);
      await start(host, 'new');
      expect(await allocatedOn(host)).toEqual(await dockerAddresses(host));
      await untilReached(host, 'lives', (await dockerAddresses(host, 'pods', 'new'))[0]);
    });
  });

  it('starts waiting containers once a killed driver has restarted', async () => {
    const [host] = hosts;
    await host.driver.kill();
    // The driver ends after the process that entered the host. Docker would lose a request that reaches it before.
    await until('its socket is closed', () => host.type('! grep hedgerow-docker /proc/net/unix'));
    const starts = ['late-1', 'late-2'].map((name) => start(host, name));
    host.startDriver();
    await Promise.all(starts);
    const all = await dockerAddresses(host);
    expect(new Set(all).size).toBe(each + 4);
    expect(await allocatedOn(host)).toEqual(all);
  });

  it("restarts containers after a reboot without releasing another runtime's addresses", async () => {
    const [first, host] = hosts;
    const always = ['always-1', 'always-2', 'always-3'];
    await Promise.all([
      ...always.map((name) => start(host, name, { restart: 'always' })),
      ...['once-1', 'once-2'].map((name) => start(host, name)),
    ]);
    const before = await dockerAddresses(host);
    await host.host.reboot();
    await host.startAgent();
    // Another runtime allocates first. Docker then releases the addresses that its containers had before.
    const some = before.filter((_, at) => at % 2 === 0);
    const others = await Promise.all(
      some.map((address, at) => claim(host, `other-${at}`, { address })),
    );
    host.startDriver('--look-every', '1s');
    await host.startDockerd();
    await until('they run', async () => (await dockerAddresses(host)).length === always.length);
    await host.type('docker rm $(docker ps --quiet --filter status=exited)');
    await untilLeakScan(host);
    const now = await dockerAddresses(host);
    expect(now).toHaveLength(always.length);
    expect(await allocatedOn(host)).toEqual([...others, ...now].sort());
    await restoreBridgeSettings(host);
    await untilReached(first, 'web', now[0]);
  });

  it.runIf(suite === 'forky')(
    'the tests above have run every command of the Docker reference',
    () => {
      expect(page.untyped()).toEqual([]);
    },
  );
});

/** The agent is still dead after twelve hours, which is half of the hold-down. */
async function expectNoneUntilBack(made: DockerHost): Promise<void> {
  simulateHours(12, made.node.place.runDir);
  await expect(start(made, 'none')).rejects.toThrow(/has sent no heartbeat for \d{5} s/);
  await made.type('docker rm -f none many-0');
  await made.startAgent();
  await start(made, 'back');
  expect(await allocatedOn(made)).toEqual(await dockerAddresses(made));
}
