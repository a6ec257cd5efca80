// Hosts for the encrypted tunnel, as network namespaces behind a router that records every packet.
// On a kernel without WireGuard, their `ip` starts wireguard-go in its place.
// With the file /run/wireguard/no-module, it fails like a kernel that lacks the module.
// With the file /run/wireguard/nft-crashes, their `nft` crashes.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Cleanup } from '../support/cleanup.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import type { Host, Namespace } from '../support/namespaces.ts';
import { mustRun, run } from '../support/run.ts';
import { createSubnets, enableForwarding, type Subnets, shellIn } from '../support/subnets.ts';
import { createHome, createNode, hedgerow, type Programs, thisBuild } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { until } from '../support/until.ts';
import type { Member, Pod } from './routedCluster.ts';

/** The programs that these hosts need. */
export const binaries: string[] = ['ptp', 'nft', 'ping', 'tcpdump', 'wg', 'wireguard-go'];

const defaultPools: readonly string[] = [
  'default=10.244.0.0/16,rest=1s',
  'six=fd00:244::/112,block=122,rest=1s',
];
const payload = Buffer.from('top-secret');
const pattern = ['-p', payload.toString('hex')];

const ipWithWireguard = `#!/bin/sh
PATH=\${PATH#*:}
[ "$*" = "link add $3 type wireguard" ] || exec ip "$@"
[ ! -e /run/wireguard/no-module ] || { echo 'Error: Unknown device type.' >&2; exit 2; }
ip "$@" 2>/dev/null || exec setsid wireguard-go "$3" </dev/null >/dev/null 2>&1
`;

const fragileNft = `#!/bin/sh
PATH=\${PATH#*:}
[ ! -e /run/wireguard/nft-crashes ] || { ulimit -c 0; kill -SEGV $$; }
exec nft "$@"
`;

// All hosts give their device the same name, so each needs its own folder for wireguard-go's socket.
const enterHost = `mount --bind "$0/sockets" /run/wireguard
mount --bind "$0/boot_id" /proc/sys/kernel/random/boot_id
PATH=$0/bin:$PATH exec "$@"`;

const deleteDevices = `for device in $(ls /sys/class/net | grep hedgerow); do ip link delete $device; done`;

/** Runs a shell script as a program of this host would, and resolves to its output. */
export async function runOn({ enter }: Namespace, script: string): Promise<string> {
  const [program = '', ...args] = enter;
  return (await mustRun(program, [...args, 'sh', '-ec', script])).stdout;
}

/** What `doctor` prints on the member's host, in one line. */
export function doctor({ host, node: { place } }: Member): Promise<string> {
  return runOn(
    host,
    `${hedgerow} doctor --state ${place.stateDir} --run ${place.runDir} | tr -s ' \n' ' '`,
  );
}

/** Runs a script on this host with private, empty default directories, which `up` and `down` need. */
function runWithDefaultPaths(host: Namespace, script: string): Promise<string> {
  return runOn(
    { ...host, enter: [...host.enter, 'unshare', '--mount', '--pid', '--fork'] },
    `for folder in /run /var/lib /etc/hedgerow; do [ ! -e $folder ] || mount -t tmpfs -o mode=755 tmpfs $folder; done
    mkdir /run/etc /run/work; mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work overlay /etc
    boot=/proc/sys/kernel/random/boot_id
    cp $boot /run/boot_id; mount -t proc proc /proc; mount --bind /run/boot_id $boot
    ${script}`,
  );
}

const skipRuntimes = '--skip docker,podman,containerd,nomad';

/** Stops the agent, and runs `down --force` on private copies of the member's directories. */
export async function forceDown({ host, node: { place }, agent }: Member): Promise<void> {
  await agent.stop();
  await runWithDefaultPaths(
    host,
    `cp -a ${place.stateDir} /var/lib/hedgerow; cp -a ${place.runDir} /run/hedgerow
    ${hedgerow} down --force --yes ${skipRuntimes}`,
  );
}

/** Runs `up` on a new host until it needs an agent, and resolves to its output and the options that it stored. */
export function tryUp(host: Host, args: string): Promise<string> {
  return runWithDefaultPaths(
    host,
    `${hedgerow} up ${skipRuntimes} ${args} 2>&1 || cat /etc/hedgerow/up.yaml || true`,
  );
}

/** Sends the payload once to each address. True if all answer. */
export async function canDeliver(from: Namespace, addresses: readonly string[]): Promise<boolean> {
  const [program = '', ...args] = [...from.enter, 'ping', '-c1', '-W0.5', ...pattern];
  const results = await Promise.all(addresses.map((address) => run(program, [...args, address])));
  return results.every(({ code }) => code === 0);
}

/** Waits until the payload reaches all addresses of a container. */
export async function untilDelivered(from: Pod, to: Pod): Promise<void> {
  await until(`${from.name} reaches ${to.name}`, () => canDeliver(from, to.addresses));
}

/** A router with its hosts, which form one cluster. */
export class Site {
  readonly subnets: Subnets;
  readonly #cleanup: Cleanup;
  readonly #home: string;
  readonly #pools: readonly string[];
  #founder: Member | undefined;
  #readBytes = 0;

  private constructor(cleanup: Cleanup, home: string, subnets: Subnets, pools = defaultPools) {
    this.#pools = pools;
    this.#cleanup = cleanup;
    this.#home = home;
    this.subnets = subnets;
  }

  /** Creates the router, and starts its capture. */
  static async create(cleanup: Cleanup): Promise<Site> {
    const home = createHome(cleanup);
    const site = new Site(cleanup, home, await createSubnets(cleanup));
    const capture = `tcpdump -i any -Z root -s 400 --immediate-mode -U -w ${home}/capture not tcp`;
    site.#background(site.subnets.router, capture.split(' '));
    await until('the capture runs', () => existsSync(`${home}/capture`));
    return site;
  }

  /** Creates the router alone, for benchmarks. */
  static async createWithoutCapture(cleanup: Cleanup, pools?: readonly string[]): Promise<Site> {
    return new Site(cleanup, createHome(cleanup), await createSubnets(cleanup), pools);
  }

  /** Adds a host that forwards. */
  async addHost(name: string): Promise<Host> {
    const host = await this.subnets.addHost(name);
    const folder = `${this.#home}/${host.name}`;
    for (const path of ['/run/wireguard', `${folder}/sockets`, `${folder}/bin`])
      mkdirSync(path, { recursive: true });
    writeFileSync(`${folder}/bin/ip`, ipWithWireguard, { mode: 0o755 });
    writeFileSync(`${folder}/bin/nft`, fragileNft, { mode: 0o755 });
    this.#newBootId(host);
    await shellIn(host, `${enableForwarding} net.ipv6.conf.default.accept_dad=0`);
    // wireguard-go ends with its device.
    this.#cleanup.add(
      `the devices of ${name}`,
      async () => void (await shellIn(host, deleteDevices)),
    );
    return { ...host, enter: [...host.enter, 'sh', '-ec', enterHost, folder] };
  }

  /** Founds or joins the cluster, with the rights of the packaged unit. `mode` may be followed by other options. */
  async addMember(
    host: Host,
    mode: readonly string[],
    programs: Programs = thisBuild,
  ): Promise<Member> {
    const name = host.name.replace(/.*-/, '');
    const node = await createNode(
      this.#cleanup,
      this.#home,
      name,
      [...host.enter, ...unitCapabilities()],
      '',
    );
    node.install(programs);
    if (this.#founder === undefined) await node.init(...this.#pools);
    else
      await node.join((await this.#founder.node.json<{ token: string }>('token', 'create')).token);
    const member = { host, node, agent: node.start(...shortTimerFlags, '--routes', ...mode) };
    await member.agent.untilReady();
    this.#founder ??= member;
    return member;
  }

  /** Starts an agent on a copy of the member's state directory. */
  async addCopy({ node: original }: Member, host: Host, mode: string): Promise<Member> {
    const node = await createNode(this.#cleanup, this.#home, 'copy', host.enter, '');
    cpSync(original.place.stateDir, node.place.stateDir, { recursive: true });
    return { host, node, agent: node.start(...shortTimerFlags, '--routes', mode) };
  }

  /** Leaves only the member's disk and its uplink. */
  async cutPower({ host, node, agent }: Member): Promise<void> {
    await agent.kill();
    await shellIn(
      host,
      `for device in $(ls /sys/class/net | grep veth); do ip link delete $device; done
      ${deleteDevices}
      nft flush ruleset
      for family in -4 -6; do ip $family rule flush protocol 104; ip $family route flush table all proto 104; done`,
    );
    rmSync(node.place.runDir, { recursive: true });
    this.#newBootId(host);
  }

  /** Sends the payload to these addresses repeatedly, until the test ends. */
  keepSending(from: Namespace, addresses: readonly string[], intervalMs = 50): void {
    for (const address of addresses)
      this.#background(from, ['ping', `-i${intervalMs / 1_000}`, ...pattern, address]);
  }

  /** True if the router could read the payload in any packet since the last call. */
  async sawPayload(): Promise<boolean> {
    // This packet proves that the capture works, and has caught up.
    const marker = Buffer.from(randomUUID().slice(0, 8));
    await shellIn(this.subnets.router, `ping -c1 -p ${marker.toString('hex')} 198.18.1.2`);
    const packets = await until('the capture has the marker', () => {
      const unread = readFileSync(`${this.#home}/capture`).subarray(this.#readBytes);
      return unread.includes(marker) && unread;
    });
    this.#readBytes += packets.length;
    return packets.includes(payload);
  }

  #newBootId({ name }: Host): void {
    writeFileSync(`${this.#home}/${name}/boot_id`, `${randomUUID()}\n`);
  }

  #background({ enter }: Namespace, command: readonly string[]): void {
    const [program = '', ...args] = [...enter, ...command];
    const child = spawn(program, args, { stdio: 'ignore' });
    const ended = once(child, 'exit');
    this.#cleanup.add(command.join(' '), async () => {
      child.kill('SIGKILL');
      await ended;
    });
  }
}
