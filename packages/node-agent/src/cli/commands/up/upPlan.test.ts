// The plan of `up` and its steps, on a fake host.
import { must, refuse } from '@hedgerow/core';
import { beforeEach, describe, expect, it } from 'vitest';
import { defaultConfigFile, upConfigFile } from '../../config/paths.ts';
import { writeOwnFiles } from '../../system/ownFiles.ts';
import { parsePools } from '../init.ts';
import { FakeHost, linesOf, refusalOf, token, up, upPlan } from './testHost.ts';

const conflist = '/etc/cni/net.d/zz-hedgerow.conflist';
const userFile = '/etc/cni/net.d/10-old.conf';
const network = (subnet: string, name = 'old'): string =>
  JSON.stringify({ name, type: 'bridge', ipam: { type: 'host-local', subnet } });

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
});

it('up plans a new host without changing it', async () => {
  host.changesLeft = 0;
  expect(linesOf(await upPlan(host))).toEqual([
    'Create a new cluster with the pool default=10.244.0.0/16',
    expect.stringMatching(
      /^Write .*up.yaml \(routes: vxlan, forwarding: on, offline-blocks: auto, pin-blocks: on\).* even if it boots alone, except .*fixed addresses/,
    ),
    'Start the service hedgerow, and wait until the host is ready',
    ...['Docker', 'Podman', 'containerd', 'Nomad'].map(
      (name) => `Create the ${name} network hedgerow, unless it exists`,
    ),
    'Turn on forwarding, let containers through the firewall, and masquerade their outbound traffic',
  ]);
  expect(host.err).toEqual([]);
});

it('up names all missing programs', async () => {
  host.state.programs = new Set(['nft']);
  host.failing = 'ip';
  expect(refusalOf(await upPlan(host))).toContain('install: This host lacks ip and iptables');
});

describe('up, when it founds or joins a cluster,', () => {
  const subnet = '10.244.3.0/24';
  it.each<[string, () => unknown]>([
    ['a route on eth1', () => host.state.routes.push({ dst: subnet, dev: 'eth1' })],
    ['a name server', () => host.write('/etc/resolv.conf', 'nameserver 10.244.0.53\n')],
    ['flannel', () => host.write('/run/flannel/subnet.env', `FLANNEL_SUBNET=${subnet}`)],
    [userFile, () => host.write(userFile, network(subnet))],
    [
      'the Docker network web',
      () =>
        host.state.networks.docker.push(
          { Name: 'none', IPAM: { Config: null } },
          { Name: 'web', IPAM: { Config: [{ Subnet: subnet }] } },
        ),
    ],
    [
      'the Podman network web',
      () => host.state.networks.podman.push({ name: 'web', subnets: [{ subnet }] }),
    ],
  ])('avoids the range of %s, and refuses a pool there', async (user, arrange) => {
    arrange();
    expect(linesOf(await upPlan(host))[0]).toContain('10.245.0.0/16');
    expect(refusalOf(await upPlan(host, { pools: ['default=10.244.0.0/16'] }))).toContain(user);
  });

  it('starts no agent while a joined pool overlaps a range, also when repeated', async () => {
    host.state.routes.push({ dst: '10.50.1.0/24' });
    expect(refusalOf(await up(host, { token }))).toMatch(/^in-use.*is a member/);
    expect(refusalOf(await up(host, { token }))).toMatch(/^in-use.*is a member/);
    expect(host.state).toMatchObject({ agent: undefined, history: ['join'] });
  });

  it("keeps an existing member in its cluster, and refuses another cluster's token", async () => {
    must(await up(host));
    const plan = await upPlan(host, { token, flags: { cluster: 'other' } });
    expect(linesOf(plan)[0]).toBe('Remain a member of the cluster cluster-a');
    expect(must(plan).notices.join()).toContain('--cluster applies only to a new cluster');
    expect(refusalOf(await upPlan(host, { token: { ...token, cluster: 'b' } }))).toMatch(
      /^other-network/,
    );
  });

  it.each([
    [
      'default=10.1.0.0/16,exclude=10.1.0.9,exclude=10.1.0.16/28,cooldown=5s',
      'run: hedgerow pool set default exclude+=10.1.0.9 exclude+=10.1.0.16/28',
    ],
    [
      'default=10.1.0.0/16,exclude=10.1.0.9,cooldown=1s',
      'run: hedgerow pool set default cooldown=1s',
    ],
    ['default=10.0.0.0/15', 'run: hedgerow pool grow default 10.0.0.0/15'],
    ['b=10.2.0.0/16,isolated=true', 'run: hedgerow pool add b=10.2.0.0/16,isolated=true'],
    ['default=10.2.0.0/16', 'cannot become default=10.2.0.0/16'],
    ['default=10.1.0.0/16,block=24', 'block=26 and subnet=pool, which cannot become'],
  ])('fails when it is repeated with the other pool %s', async (spec, text) => {
    const first = 'default=10.1.0.0/16,exclude=10.1.0.8/30,cooldown=5s';
    must(await up(host, { pools: [first] }));
    must(await up(host, { pools: [first] }));
    must(await up(host, { pools: ['default=10.1.0.0/16,exclude=10.1.0.9'] }));
    const refusal = refusalOf(await up(host, { pools: [spec] }));
    expect(refusal).toMatch(/^pool-differs/);
    expect(refusal).toContain(text);
  });

  it('lets a host that has left join a cluster, but not create one', async () => {
    must(await up(host, { token }));
    must(await host.node.leave({}));
    expect(refusalOf(await upPlan(host))).toMatch(/^left/);
    expect(linesOf(await upPlan(host, { token }))[0]).toBe('Join the cluster cluster-a');
  });

  it('refuses a forgotten host, whether its stored state or its started agent shows that', async () => {
    host.node.waitUntilReady = async () => refuse('forgotten', '');
    expect(refusalOf(await up(host))).toMatch(/^forgotten.*hedgerow down/);
    host.state.member &&= { ...host.state.member, end: 'forgotten' };
    expect(refusalOf(await upPlan(host))).toMatch(/^forgotten.*hedgerow down/);
  });

  it.each(['token-used', 'token-expired', 'no-answer', 'refused'])(
    'says where to get a token after %s',
    async (code) => {
      host.node.join = async () => refuse(code, '');
      expect(refusalOf(await up(host, { token }))).toContain('prints a new line');
    },
  );
});

describe('during up, the agent', () => {
  it('restarts only if its options changed, and keeps the earlier ones', async () => {
    must(await up(host, { env: { HEDGEROW_NAME: 'alder' } }));
    must(await up(host, { flags: { zone: '01' } }));
    const { agent } = host.state;
    expect(agent?.options).toContain('name: alder');
    expect(agent?.options).toContain('zone: "01"');
    must(await up(host, { flags: { zone: '01' } }));
    expect(host.state.agent).toBe(agent);
  });

  it('keeps a hold-down that was given under its former name', async () => {
    must(await up(host, { env: { HEDGEROW_REST: '7d' } }));
    expect(host.read(upConfigFile)).toContain('hold-down: 7d');
    must(writeOwnFiles(host, { [upConfigFile]: 'rest: 3d\n' }));
    must(await up(host, { flags: { zone: 'a' } }));
    expect(host.read(upConfigFile)).toContain('hold-down: 3d');
    expect(host.read(upConfigFile)).not.toContain('rest');
  });

  it.each([defaultConfigFile, upConfigFile])(
    'cannot be given a flag that conflicts with an edited %s',
    async (file) => {
      host.write(file, 'zone: a\n');
      expect(refusalOf(await upPlan(host, { flags: { zone: 'b' } }))).toContain(
        `differs from ${file}`,
      );
      must(await up(host, { flags: { zone: 'a' } }));
      expect(host.read(file)).toBe('zone: a\n');
    },
  );

  it('is started and restarted by the user without systemd', async () => {
    host.remove('/run/systemd/system');
    expect(refusalOf(await up(host))).toContain('Run "hedgerow agent" and "hedgerow docker"');
    host.startAgent();
    expect(refusalOf(await up(host))).toMatch(/^agent-down/);
    host.state.hasDriver = true;
    expect(must(await up(host))).toBe('done');
    expect(refusalOf(await up(host, { flags: { zone: 'b' } }))).toMatch(/^agent-runs/);
  });

  it.each([
    [true, 'Run "systemctl restart hedgerow"'],
    [false, 'Restart "hedgerow agent"'],
  ])('of another version is refused before any wait (systemd: %s)', async (hasSystemd, advice) => {
    must(await up(host));
    if (!hasSystemd) host.remove('/run/systemd/system');
    host.node.agentVersion = async () => '0.2.1';
    host.node.waitUntilReady = async () => refuse('timeout', 'Not ready.');
    expect(refusalOf(await up(host))).toMatch(new RegExp(`^install: .*version 0.2.1.*${advice}`));
  });

  it('gets no container network if it turns out to have another version once it has started', async () => {
    const answers = [undefined, '0.2.1'];
    host.node.agentVersion = async () => answers.shift();
    expect(refusalOf(await up(host))).toContain('has version 0.2.1');
    expect(host.state.networks.docker).toEqual([]);
  });

  it('must be ready before a network is created', async () => {
    host.node.waitUntilReady = async () => refuse('timeout', 'Not ready.');
    expect(refusalOf(await up(host))).toMatch(/^timeout.*journalctl/);
    expect(host.state.networks.docker).toEqual([]);
  });
});

describe('the networks that up creates', () => {
  it("use one IPv4 and one IPv6 pool, except that Docker's uses only IPv4", async () => {
    must(await up(host, { pools: ['six=fd00:9::/64', 'default=10.9.0.0/16'] }));
    expect(host.state.networks).toMatchObject({
      docker: [{ args: expect.arrayContaining(['10.9.0.0/16']) }],
      podman: [{ args: expect.arrayContaining(['--opt=pools=default+six']) }],
    });
    expect(JSON.parse(host.read(conflist)).plugins[0].ipam.pools).toEqual(['default', 'six']);
    expect(host.read('/opt/cni/config/zz-hedgerow.conflist')).toBe(host.read(conflist));
    expect(host.contentAt('/opt/cni/bin/ptp')).toEqual({ link: '/usr/lib/cni/ptp' });
    expect(host.contentAt('/opt/cni/bin/bridge')).toEqual({ link: '/usr/lib/cni/bridge' });
  });

  it('do not need the bridge plugin', async () => {
    host.remove('/usr/lib/cni/bridge');
    must(await up(host));
    expect([conflist, '/opt/cni/bin/bridge'].map(host.exists)).toEqual([true, false]);
  });

  it.each<[string, string, () => unknown]>([
    [
      'Docker',
      'systemctl start docker',
      () => Object.assign(host.state, { isDockerStopped: true }),
    ],
    ['Docker', 'Start Docker', () => Object.assign(host, { failing: 'docker' })],
    [
      'Docker',
      'another allocator',
      () => host.state.networks.docker.push({ Name: 'hedgerow', IPAM: {} }),
    ],
    ['Podman', 'Fix this', () => Object.assign(host, { failing: 'podman' })],
    [
      'Podman',
      'needs Podman 4.5',
      () => Object.assign(host.state, { podmanInfo: 'netavark 4.3.1' }),
    ],
    ['Podman', 'another allocator', () => host.state.networks.podman.push({ name: 'hedgerow' })],
    [
      'containerd',
      'another allocator',
      () => host.write(userFile, network('10.1.0.0/24', 'hedgerow')),
    ],
    ['Nomad', 'plugins are missing', () => host.remove('/usr/lib/cni/ptp')],
  ])('leave out %s with a warning: %s', async (name, why, arrange) => {
    arrange();
    const plan = await upPlan(host);
    expect(linesOf(plan).join()).not.toContain(name);
    expect(must(plan).notices.join('\n')).toMatch(new RegExp(`${name} gets no network.*${why}`));
  });

  it('leave out skipped runtimes', async () => {
    const lines = linesOf(await upPlan(host, {}, ['docker', 'podman', 'nomad']));
    expect(lines.join().match(/\w+ network/g)).toEqual(['containerd network']);
  });

  it.each([[[]], [['podman']]])(
    'are a CNI file on a host with the runtimes %j',
    async (runtimes) => {
      host.state.programs = new Set(['ip', 'nft', 'iptables', ...runtimes]);
      host.state.podmanInfo = 'cni 4.3.1';
      must(await up(host));
      expect(host.exists(conflist)).toBe(true);
    },
  );

  it('are all named in one refusal if their pools no longer serve the host', async () => {
    must(await up(host));
    host.state.pools = must(parsePools(['other=10.7.0.0/16']));
    expect(refusalOf(await up(host))).toContain('"docker network rm hedgerow" and "podman');
  });

  it('keep an edited file, and warn of an unreadable one', async () => {
    must(await up(host));
    host.write(conflist, 'edited');
    host.write(userFile, '{');
    must(await up(host));
    expect(host.read(conflist)).toBe('edited');
    expect(host.err).toEqual([
      expect.stringContaining('names are off'),
      expect.stringContaining(`cannot check ${userFile}`),
      expect.stringContaining(`kept ${conflist}`),
    ]);
  });
});

it("up gives each new network the tunnel's MTU", async () => {
  must(await up(host));
  expect(host.state.networks).toMatchObject({
    docker: [{ args: expect.arrayContaining(['--opt=com.docker.network.driver.mtu=1450']) }],
    podman: [{ args: expect.arrayContaining(['--opt=mtu=1450']) }],
  });
  expect(JSON.parse(host.read(conflist)).plugins[0]).toMatchObject({ type: 'ptp', mtu: 1450 });
});
