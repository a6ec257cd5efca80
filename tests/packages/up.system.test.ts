// `hedgerow up` and `down` from the Debian package, on three bare hosts behind a router that drops container addresses.
// The tests share the hosts, in order. They check the sample output of `up`, `status` and `doctor` in the docs.
// The last test has a host of its own.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { shellQuote } from '../../packages/node-agent/src/support/text.ts';
import { openPage } from '../callers/docPage.ts';
import { onUpHost, upFlags } from '../compat/upHost.ts';
import { createCleanup } from '../support/cleanup.ts';
import { containerdExec } from '../support/containerdExec.ts';
import { patienceMs } from '../support/patience.ts';
import { requires } from '../support/requires.ts';
import { run } from '../support/run.ts';
import { isSoak } from '../support/sample.ts';
import { createSubnets, type Subnets, shellIn } from '../support/subnets.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
import {
  checkDriverlessNetwork,
  checkDriverlessProject,
  checkGrownPool,
  checkServiceAdvice,
} from './doctorAdvice.ts';
import { checkDoctor, checkLaptop, checkProjects, checkSearchOrder } from './nameChecks.ts';
import { expectSample } from './sampleOutput.ts';

const tutorial = openPage('getting-started.md');
const needs = {
  root: true,
  netns: true,
  binaries: ['ip', 'mkfs.ext4', 'nft', 'dpkg-deb', 'apt-get', 'gcc', 'script'],
};
const timeout = 600_000;

const install = 'apt install ./hedgerow_*.deb';
const conflist = '/etc/cni/net.d/zz-hedgerow.conflist';
const oldFile = '/etc/cni/net.d/10-old.conflist';
const writeOld = (subnet: string): string => `mkdir -p /etc/cni/net.d
  echo '{"name":"old","plugins":[{"type":"bridge","ipam":{"type":"host-local","subnet":"${subnet}"}}]}' >${oldFile}`;
/** Everything that `up` may change, apart from its state directory and the forwarding switch. */
const snapshot = `find /etc /opt /usr/local -type l -print -o -type f -size +0 -exec md5sum {} + | sort
  iptables-save | grep '^-A' | sort; nft list tables | grep hedgerow || :; ip rule; ip -4 route show table all`;

const lastLine = (text: string): string => text.split('\n').at(-1) ?? '';
const tokenIn = (text: string): string => /^ {2}hedgerow up (\S+)$/m.exec(text)?.[1] ?? 'none';

async function refusal(host: BareHost, script: string): Promise<string> {
  const { code, stderr } = await host.try(script);
  expect(code, stderr).not.toBe(0);
  return stderr;
}

/** Kills the command and its children when it announces this step. */
async function killAt(host: BareHost, command: string, step: string): Promise<void> {
  await host.sh(
    `exec 3< <(exec setsid ${command}); grep -qm1 '^Step ${step}' <&3; kill -9 -- -$! || :; wait $! || :`,
  );
}

describe.skipIf(requires(needs))('hedgerow up and down', { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);
  let subnets: Subnets;
  let [alder, birch, cedar] = [] as unknown as [BareHost, BareHost, BareHost];
  let [bare, first, token, web] = ['', '', '', ''];

  beforeAll(async () => {
    const home = createHome(cleanup);
    const debian = await builtPackage();
    subnets = await createSubnets(cleanup);
    const create = async (name: string, ...more: ('docker' | 'podman')[]): Promise<BareHost> =>
      createBareHost(cleanup, {
        name,
        home,
        debian,
        on: await subnets.addHost(name),
        runtimes: ['containerd', ...more],
        extraPackages: more.includes('docker') ? ['dnsmasq-base', 'aardvark-dns'] : [],
        hasLossyDisks: true,
      });
    [alder, birch, cedar] = await Promise.all([
      create('alder', 'docker'),
      create('birch', 'docker', 'podman'),
      create('cedar'),
    ]);
    await Promise.all([alder, birch, cedar].map((host) => host.sh(install)));
  }, timeout);

  it('changes nothing in a dry run, when the user declines, or when it refuses', async () => {
    await alder.sh(`${writeOld('10.244.3.0/24')}; echo 'zone: a' >>/etc/hedgerow/config.yaml`);
    bare = await alder.sh(snapshot);
    await alder.sh('ip route add 10.245.7.0/24 dev eth0');
    expect(await alder.sh('hedgerow up --dry-run')).toContain('pool default=10.246.0.0/16');
    await alder.sh('ip route del 10.245.7.0/24');
    const declined = await run('sh', [
      '-c',
      'echo no | script -qec "$0" /dev/null',
      [...alder.enter(), 'hedgerow', 'up'].map(shellQuote).join(' '),
    ]);
    expect(declined.stdout).toMatch(/Plan:.*Type yes.*Not confirmed/s);
    expect(await refusal(alder, 'hedgerow up --pool default=10.244.0.0/16')).toMatch(
      /10-old.conflist.*hedgerow import host-local/,
    );
    expect(await refusal(alder, 'hedgerow up --pool default=172.17.0.0/16')).toContain(
      'hedgerow import docker',
    );
    expect(await refusal(alder, 'hedgerow up --zone b')).toContain('config.yaml');
    expect(await refusal(alder, 'hedgerow up ""')).toContain('token');
    expect(await refusal(alder, 'HEDGEROW_TOKEN= hedgerow up')).toContain('set, but empty');
    expect(await alder.sh(`test ! -e /var/lib/hedgerow; ${snapshot}`)).toBe(bare);
  });

  it('connects containers on two hosts, without restarting Docker', async () => {
    const dockerd = await alder.sh('cat /run/docker.pid');
    first = await alder.sh('hedgerow up; docker run -dt --name web --network hedgerow busybox');
    expect(first).toMatch(/loss of the first host: add 2 more hosts.*authority.key/);
    expect(first).toContain('resolves as web.hedgerow.internal');
    web = await alder.sh('docker exec web hostname -i');
    const second = await birch.sh(`hedgerow up ${tokenIn(first)}
      docker run --rm --network hedgerow busybox ping -c 3 web.hedgerow.internal`);
    expect(second).toContain('3 packets received');
    expect(second).toMatch(/This host is up.*3 packets transmitted, 3 packets received/s);
    expect(second).toContain('Hosts: birch (this host), alder.');
    expect(second).toMatch(/Step 1 of \d: Join.*here use default\..*on the first host, alder/s);
    expect(tokenIn(second)).toBe('none');
    expect(JSON.parse(await alder.sh('hedgerow token ls --json'))).toMatchObject([
      { state: 'used' },
    ]);
    const repeated = await alder.sh('hedgerow up');
    expect(repeated).not.toMatch(/Start a container|resolves as web/);
    token = tokenIn(repeated);
    expect(await alder.sh('cat /run/docker.pid')).toBe(dockerd);
    expect(await alder.sh('iptables -S FORWARD')).toContain('-P FORWARD DROP');
  });

  it('runs dnsmasq without privileges, also if only root can read the configuration', async () => {
    await birch.sh('chmod 600 /etc/hedgerow/config.yaml; systemctl restart hedgerow-dns');
    await until('the name resolves', () => birch.sh('getent hosts web.hedgerow.internal'), 60_000);
    const status = await birch.sh('cat /proc/$(systemctl show -P MainPID hedgerow-dns)/status');
    expect(status).toMatch(/^Name:\tdnsmasq$.*^Uid:\t[1-9].*^CapBnd:\t0+$/ms);
  });

  it('lets a laptop reach containers and names through either host', async () => {
    for (const host of [alder, birch]) await checkLaptop(host, subnets.router, web);
  });

  it("lets Podman containers search the host's domains first", async () => {
    const seen = await birch.sh(`echo search corp.test >>/etc/resolv.conf
      podman run --rm --network hedgerow busybox cat /etc/resolv.conf; sed -i /^search/d /etc/resolv.conf`);
    expect(seen).toContain('search corp.test hedgerow.internal');
  });

  it('prints what the docs show for up, status and doctor', async () => {
    expectSample(first, tutorial, '(the token is shortened):');
    for (const [command, page] of [
      ['hedgerow status', 'getting-started.md'],
      ['hedgerow doctor', 'reference/doctor.md'],
    ] as const) {
      // The second host's usage and addresses reach the first with a delay.
      await vi.waitFor(
        async () => expectSample(await alder.sh(command), openPage(page), 'hosts, it prints:'),
        { timeout: patienceMs, interval: 1000 },
      );
    }
  });

  it('refuses to join if another allocator uses the pool, and resumes after a kill at each step', async () => {
    const up = `hedgerow up --zone 01 ${token}`;
    await killAt(cedar, up, '1');
    expect(await refusal(cedar, `${writeOld('10.245.3.0/24')}; ${up}`)).toContain(
      'hedgerow import host-local',
    );
    await cedar.sh(`test ! -e ${conflist}; rm ${oldFile}`);
    for (const step of ['2', '3']) await killAt(cedar, up, step);
    expect((await cedar.try('hedgerow doctor')).stdout).toContain('repeat "hedgerow up"');
    for (const step of ['4', '\\(.\\) of \\1']) await killAt(cedar, up, step);
    expect(await cedar.sh(up)).toContain('On the next host');
    expect(JSON.parse(await cedar.sh('hedgerow status --json'))).toMatchObject({
      zone: '01',
      routes: 'vxlan',
    });
    const members: { role: string }[] = JSON.parse(await cedar.sh('hedgerow member ls --json'));
    expect(members.map(({ role }) => role)).toEqual(['operator', 'operator', 'operator']);
  });

  it('lets Docker, Podman and CNI containers download 5 MB from each other, and reach the outside', async () => {
    await birch.sh(
      'podman run -dt --name web --cap-add NET_RAW --network hedgerow busybox; docker run -dt --name web --network hedgerow busybox',
    );
    await cedar.sh(
      'systemd-run ctr run --rm --cni --env PATH=/bin --rootfs /srv/busybox web sleep 100000',
    );
    await until('the task runs', () => cedar.sh('ctr task ls | grep RUNNING'));
    const shells = [
      (script: string) => alder.sh(`docker exec web sh -ec '${script}'`),
      (script: string) => birch.sh(`docker exec web sh -ec '${script}'`),
      (script: string) => birch.sh(`podman exec web sh -ec '${script}'`),
      (script: string) => cedar.sh(`${containerdExec('web')} sh -ec '${script}'`),
    ];
    const serve =
      'head -c 5000000 /dev/urandom >/tmp/file; httpd -h /tmp; ip -4 address show eth0; md5sum </tmp/file';
    const served = await Promise.all(shells.map((shell) => shell(serve)));
    const addresses = served.map((text) => /inet (10\.245\.[\d.]+)/.exec(text)?.[1]);
    expect(new Set(addresses).size).toBe(4);
    for (const text of served) expect(text).toContain('mtu 1450');
    const outside = await subnets.addHost('outside');
    for (const shell of shells) {
      const sums = await shell(
        addresses.map((to) => `timeout 60 wget -qO- http://${to}/file | md5sum`).join(';'),
      );
      expect(sums.split('\n')).toEqual(served.map(lastLine));
      await shell(`ping -c 1 ${outside.address}`);
    }
  });

  it('accepts tunnel packets only from members', async () => {
    const [link] = JSON.parse(await alder.sh('ip -json -details link show type vxlan'));
    const other = await subnets.addHost('other');
    // One counter on each side of the agent's filter.
    const chain = (name: string, priority: number): string =>
      `chain ${name} { type filter hook input priority ${priority}; ip saddr ${other.address} udp dport 4710 counter; };`;
    await alder.sh(`nft 'table ip seen { ${chain('before', -10)} ${chain('after', 10)} }'`);
    await shellIn(
      other,
      `ip link add tunnel up type vxlan id ${link.linkinfo.info_data.id} remote ${alder.address} dstport 4710
      ! ping -c 1 -W 0.1 -I tunnel ${web}`,
    );
    await until('a packet arrives', () =>
      alder.sh("nft list chain ip seen before | grep 'packets [1-9]'"),
    );
    expect(await alder.sh('nft list chain ip seen after')).toContain('packets 0 ');
  });

  it('changes nothing when repeated, and keeps an edited file', async () => {
    await birch.sh(`echo >>${conflist}`);
    const look = `${snapshot} | grep -v 'proto 104'; systemctl show -p MainPID hedgerow`;
    const before = await birch.sh(look);
    const { code, stdout, stderr } = await birch.try('hedgerow up --json');
    expect([code, JSON.parse(stdout).doctor.problems]).toEqual([0, 0]);
    expect(stderr).toContain(`kept ${conflist}`);
    expect(await birch.sh(look)).toBe(before);
  });

  it('refuses down while containers run', async () => {
    for (const host of [alder, cedar])
      expect(await refusal(host, 'hedgerow down --yes')).toContain('still have addresses');
    await cedar.sh(`busybox ping -c 1 ${web}`);
  });

  it("shows a Docker container's name on its own host, and on another host the name or how to look it up", async () => {
    expect(await refusal(alder, 'hedgerow down --yes')).toMatch(/addresses: .*web/);
    expect(await alder.sh('hedgerow addr ls --name web')).toContain(web);
    expect(await alder.sh(`hedgerow addr show ${web}`)).toMatch(/pod +web.*not recorded/s);
    expect(await cedar.sh(`hedgerow addr show ${web} 2>&1`)).toMatch(
      /pod +web|docker network inspect/,
    );
  });

  if (isSoak())
    it("follows doctor's advice for a stopped driver, a bridge that is down, and disabled units", () =>
      checkServiceAdvice(alder));

  it('works again after a power cut', async () => {
    await alder.sh('docker rm -f web');
    await alder.reboot();
    const peer = await birch.sh('docker exec web hostname -i');
    await alder.sh(`hedgerow status --wait ready
      docker run --rm --network hedgerow busybox sh -ec 'until ping -c 1 -W 1 ${peer}; do :; done; ping -c 1 ${cedar.address}'`);
    expect(await alder.sh('iptables -S FORWARD')).toContain('-P FORWARD DROP');
  });

  if (isSoak())
    it('runs the Compose application of the Docker guide, through a reboot of both hosts', async () => {
      const guide = openPage('how-to/docker.md');
      const parts = [
        [alder, 'shop'],
        [birch, 'wiki'],
      ] as const;
      for (const [host, name] of parts) {
        const stock = shellQuote(guide.file('compose.yaml'));
        const override = shellQuote(guide.file(`${name}/compose.override.yaml`));
        await host.sh(`mkdir ${name}; cd ${name}; echo ${stock} >compose.yaml; echo ${override} >compose.override.yaml
        docker compose up -d; sync *.yaml`);
      }
      const query =
        'cd wiki; docker compose exec -T app timeout 5 wget -qO- http://db.shop.hedgerow.internal/hostname';
      await until('app reaches db', () => birch.sh(query), 120_000);
      await Promise.all([alder.reboot(), birch.reboot()]);
      await until('app reaches db again', () => birch.sh(query), 240_000);
      for (const [host, name] of parts) await host.sh(`cd ${name}; docker compose down -t 0`);
    });

  it('carries a second network between hosts, and separates it from the first', async () => {
    await alder.sh(openPage('how-to/pools.md').after('a pool with `isolated=true`:'));
    await alder.sh('hedgerow pool set back rest=0s');
    const compose = shellQuote(openPage('how-to/docker.md').file('back/compose.yaml'));
    await alder.sh(`mkdir back; cd back; echo ${compose} >compose.yaml; docker compose up -d
      docker run -d --name front --network hedgerow busybox httpd -f -h /etc`);
    await until('the other host knows the pool', () =>
      birch.sh('docker network create --ipam-driver hedgerow --subnet 10.72.0.0/16 back'),
    );
    await birch.sh('podman network create --driver hedgerow -o pools=back back');
    const store = await alder.sh('docker exec back-store-1 hostname -i');
    const front = await alder.sh('docker exec front hostname -i');
    const from = (host: BareHost, runtime: string, network: string, script: string) =>
      host.sh(`${runtime} run --rm --network ${network} busybox sh -c ${shellQuote(script)}`);
    const fetch = (to: string): string => `timeout 2 wget -qO- http://${to}/hostname`;
    for (const runtime of ['docker', 'podman'])
      await until(`${runtime} reaches store`, () => from(birch, runtime, 'back', fetch(store)));
    for (const host of [alder, birch]) {
      await from(host, 'docker', 'hedgerow', `${fetch(front)} && ! ${fetch(store)}`);
      await from(host, 'docker', 'back', `${fetch(store)} && ! ${fetch(front)}`);
    }
    const report = (await birch.sh('hedgerow doctor')).replace(/\s+/g, ' ');
    expect(report).not.toMatch(/warning (pools|packets|isolation)/);
    for (const runtime of ['Docker', 'Podman'])
      expect(report).toContain(`from the ${runtime} network back reach 10.72.`);
    await birch.sh('docker network rm back; podman network rm back');
  });

  it('reconnects stopped containers after a prune, beside a second network', async () => {
    // A prune would also remove a project's own network, so this project has only ours.
    const file = `{name: shop, services: {db: {image: busybox, command: httpd -f}}, networks: {default: {name: hedgerow, external: true}}}`;
    await alder.sh(`mkdir db; cd db; echo '${file}' >compose.yaml; docker compose up -d; docker exec shop-db-1 touch /written
      docker compose stop -t 0`);
    await alder.sh(`docker run -d --name kept --network hedgerow --network-alias alias busybox httpd -f
      docker rm -f front web; docker kill kept; docker wait kept; docker network prune -f`);
    expect((await alder.try('hedgerow doctor')).stdout).toContain('for example by a prune');
    expect(await alder.sh('hedgerow up 2>&1')).toContain('reconnected the stopped container kept');
    expect(await alder.sh('docker inspect -f {{.State.Status}} kept')).toBe('exited');
    expect(await alder.sh('docker inspect -f {{.State.Status}} shop-db-1')).toBe('exited');
    await alder.sh(`cd db; docker compose start; docker exec shop-db-1 test -e /written
      docker compose down -t 0`);
    await alder.sh(`docker start kept; docker run --rm --network hedgerow busybox ping -c 1 alias
      docker rm -f kept; cd back; docker compose down -t 0`);
  });

  it('keeps the DNS names of Docker and Podman projects apart', () => checkProjects(birch));

  it("resolves names on a container's own network and on the LAN before cluster names", () =>
    checkSearchOrder(birch));

  if (isSoak())
    it('lets doctor check the DNS names of running containers', () => checkDoctor(birch));

  it("avoids the addresses of a network without the driver, and follows doctor's advice for it", () =>
    checkDriverlessNetwork(alder, birch));

  it("follows doctor's advice for a Compose project without the driver, and keeps its data", () =>
    checkDriverlessProject(alder, birch));

  it("follows doctor's advice for a full network whose pool has grown", () =>
    checkGrownPool(alder));

  it("down removes all but the user's files, also after it was killed midway and on the last node", async () => {
    // A leaving node would wait for the cooldown.
    await alder.sh('hedgerow pool set default rest=0s');
    await birch.sh('docker rm -f web; podman rm -f -t 0 web');
    await cedar.sh('ctr task kill -s KILL web');
    await until('the container is gone', () => cedar.sh('hedgerow down --dry-run'));
    expect(await refusal(cedar, 'hedgerow down')).toContain('--yes');
    for (const step of ['1', '2']) await killAt(cedar, 'hedgerow down --yes', step);
    await cedar.sh('hedgerow down --yes');
    for (const [host, outcome] of [
      [birch, 'continues with 1 host'],
      [alder, 'because this is its last host'],
    ] as const) {
      await until('a durable address is stored', () => host.sh('hedgerow addr add peer'));
      for (const flag of ['--release-durable 2', ...(host === alder ? [''] : [])])
        expect(await refusal(host, `hedgerow down --yes ${flag}`)).toContain('--release-durable 1');
      await host.sh('docker network inspect hedgerow');
      expect(await host.sh('hedgerow down --yes --release-durable 1')).toContain(outcome);
    }
    expect(
      await birch.sh(`test -e ${conflist}; docker network ls; podman network ls`),
    ).not.toContain('hedgerow');
    expect(await cedar.sh('ls /etc/hedgerow')).toBe('config.yaml');
    // `down` keeps this link, because the user's own network calls the plugin.
    await alder.sh('rm /opt/cni/bin/bridge');
    expect(await alder.sh(snapshot)).toBe(bare);
    expect(
      await alder.sh('test -s /var/lib/hedgerow/down-*/authority.key; hedgerow down'),
    ).toContain('already down');
  });

  if (isSoak())
    it('up lists the zones if --zone is missing, and refuses a new zone while networks of the old one exist', async () => {
      const pools = '--pool r1=10.1.0.0/16,zone=rack1 --pool r2=10.2.0.0/16,zone=rack2';
      expect(await refusal(birch, `rm ${conflist}; hedgerow up ${pools}`)).toMatch(
        /--zone ZONE.*rack1, rack2/,
      );
      await birch.sh('hedgerow up --zone rack2');
      expect(await refusal(birch, 'hedgerow up --zone rack1')).toContain(
        '"docker network rm hedgerow" and "podman network rm hedgerow"',
      );
      const start = 'run --rm --network hedgerow busybox ip address';
      expect(await refusal(birch, `podman ${start}`)).not.toContain(conflist);
      await birch.sh('docker network rm hedgerow; podman network rm hedgerow; hedgerow up');
      for (const runtime of ['docker', 'podman'])
        expect(await birch.sh(`${runtime} ${start}`)).toContain('inet 10.1.');
    });

  if (isSoak())
    it('says how to run the agent without systemd, and finishes once it runs', async () => {
      // This directory is how programs detect systemd.
      await cedar.sh('rm -r /run/systemd/system');
      expect(
        await refusal(cedar, 'hedgerow up --pool default=10.9.0.0/16 --pool six=fd00:9::/64'),
      ).toContain('Run "hedgerow agent"');
      const agent = await cedar.sh('hedgerow agent &>agent.log & echo $!');
      expect(await cedar.sh('hedgerow status --wait ready; hedgerow up')).toContain('host is up');
      for (const program of ['iptables', 'ip6tables'])
        expect(await cedar.sh(`${program} -t nat -S`)).toMatch(
          program === 'iptables' ? /hedgerow.*MASQUERADE/ : /hedgerow.*MARK/,
        );
      expect(
        await cedar.sh('ctr run --rm --cni --env PATH=/bin --rootfs /srv/busybox both ip address'),
      ).toMatch(/inet 10\.9\..*inet6 fd00:9:/s);
      expect(await refusal(cedar, 'hedgerow down --yes')).toContain('Stop "hedgerow agent"');
      await cedar.sh(`kill ${agent}; tail --pid ${agent} -s 0.1 -f /dev/null; hedgerow down --yes`);
      expect(await cedar.sh('ip link; ip6tables-save')).not.toContain('hedgerow');
    });
});

const oneHost = { root: true, netns: true, binaries: ['ip', 'nft', 'iptables', 'ptp'] };

describe.skipIf(requires(oneHost))('hedgerow down beside a second member', { timeout }, () => {
  it('passes on its durable addresses, and the names of a durable=only pool', async () => {
    const { stdout, stderr } = await onUpHost(
      hedgerow,
      `ip netns add heir; ip link set peer0 netns heir up
      ip -n heir link set lo up; ip -n heir address add 192.0.2.2/24 dev peer0
      heir() { ip netns exec heir hedgerow "$@" --state /var/lib/heir --run /run/heir; }
      token=$(heir init --pool default=10.46.0.0/16,cooldown=0s --pool vpn=10.47.0.0/24,durable=only | tail -1)
      heir agent --routes host-gw --name heir --hold-down-probe off &>/run/heir.log &
      heir status --wait ready >&2
      hedgerow up ${upFlags} --routes host-gw --dns off $token >&2
      test -n "$(ip route show root 10.46.0.0/16)"; test -z "$(ip route show root 10.47.0.0/24)"
      for pool in default vpn; do hedgerow addr add peer --pool $pool >&2; done
      hedgerow addr export; echo ---
      hedgerow down ${upFlags} >&2
      heir addr export`,
    );
    expect(stderr).toContain('pass 1 durable address to another host');
    const [before, after] = stdout.split('---').map((text) => JSON.parse(text));
    expect(before).toMatchObject(['default', 'vpn'].map((pool) => ({ name: 'peer', pool })));
    expect(after).toEqual(before);
  });
});
