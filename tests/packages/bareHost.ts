// A Debian host in namespaces, with a real systemd, container runtimes and an image `busybox`, but without Hedgerow.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  accessSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { crunWrapperScript, packages } from '../callers/dockerHost.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { debianRoot } from '../support/debianRoot.ts';
import { goSettings } from '../support/goSettings.ts';
import { type LossyDisk, mountLossyDisk } from '../support/lossyDisk.ts';
import type { Host } from '../support/namespaces.ts';
import { mustRun, type RunResult, run } from '../support/run.ts';
import { until } from '../support/until.ts';

type Runtime = 'docker' | 'podman' | 'containerd';

/** A host, which runs unless a test has turned it off. */
export interface BareHost {
  readonly address: string;
  /** The words that run a command on it. */
  enter(): readonly string[];
  /** Runs a Bash script in /root, and resolves whatever its exit code. */
  try(script: string): Promise<RunResult>;
  /** The output of a script. Rejects if one of its commands fails. */
  sh(script: string): Promise<string>;
  /** Cuts the power, discards the kernel's state apart from `eth0`, and boots from the same disk. */
  reboot(): Promise<void>;
  /** Kills every process at once, and discards the kernel's state apart from `eth0`. */
  cutPower(): Promise<void>;
  /** Lets systemd stop every unit, and then cuts the power. */
  shutDown(): Promise<void>;
  /**
   * Boots from the same disk. Resolves as soon as a user could log in, while services are still starting.
   * `earlyScript` runs on the host before systemd does.
   */
  powerOn(earlyScript?: string): Promise<void>;
  /** Lists the ids of its processes, as the test sees them. */
  processes(): readonly number[];
  /** Reads the journal of all its boots from its disk, so the host may be off. */
  journal(): Promise<string>;
}

interface Options {
  readonly name: string;
  readonly on: Host;
  readonly home: string;
  readonly runtimes: readonly Runtime[];
  /** The Debian package, which the host finds in /root. */
  readonly debian: string;
  /** Further packages of Debian, which are unpacked but not configured. */
  readonly extraPackages?: readonly string[];
  /** Gives it disks that lose unsynced writes. Every test that boots a host after a power cut sets this. */
  readonly hasLossyDisks?: boolean;
}

/** Firewalls, a VPN and resolvers. */
export const networkPackages: readonly string[] = [
  ...['ufw', 'firewalld', 'dbus', 'wireguard-go', 'wireguard-tools'],
  ...['dnsmasq-base', 'systemd-resolved', 'libnss-resolve'],
];

/** Installs the package. apt would first spend two CPU seconds on four checksums of it, so only the quick start's tests use apt. */
export const installPackage = 'dpkg --install hedgerow_*.deb';

/** Benchmarks measure the runtimes with their defaults. */
const goVariables = Object.entries(process.env['VITEST'] ? goSettings : {}).map((pair) =>
  pair.join('='),
);

/** The runtimes get no cgroup controllers and no overlay file system. Their network settings are the defaults. */
const files = {
  'usr/local/bin/runc': crunWrapperScript,
  'etc/systemd/system.conf.d/go.conf': `[Manager]\nDefaultEnvironment=${goVariables.join(' ')}\n`,
  'etc/docker/daemon.json': '{"storage-driver":"vfs","exec-opts":["native.cgroupdriver=cgroupfs"]}',
  'etc/containers/containers.conf':
    '[containers]\ncgroups="disabled"\ndefault_ulimits=[]\n[engine]\ncgroup_manager="cgroupfs"\n',
  'etc/containers/storage.conf':
    '[storage]\ndriver="vfs"\ngraphroot="/var/lib/containers/storage"\nrunroot="/run/containers/storage"\n',
};

const imageTarCommand = 'tar -C /srv/busybox -c .';
/** For each runtime, the scripts for a host with it and without it. */
const runtimeSetupScripts: Record<Runtime, readonly [string, string]> = {
  containerd: ['systemctl enable --now containerd', 'rm /usr/bin/containerd'],
  docker: [
    `systemctl enable --now docker; ${imageTarCommand} | docker import -c 'CMD ["sh"]' - busybox`,
    'rm /usr/sbin/dockerd /usr/bin/docker',
  ],
  podman: [
    `${imageTarCommand} | podman import -c CMD=sh - docker.io/library/busybox`,
    'rm /usr/bin/podman',
  ],
};

const namespaces = ['--mount', '--pid', '--uts', '--ipc', '--cgroup'];
const env = [
  'env',
  '-i',
  'HOME=/root',
  'PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  ...goVariables,
];
const untilBooted = 'systemctl is-system-running --wait';
const resetNetwork = `nft flush ruleset; ip route flush table all proto 104; sysctl -w net.ipv4.ip_forward=0
  for rule in $(ip rule | cut -d: -f1 | grep -vxE '0|3276[67]'); do ip rule del priority $rule; done
  for link in $(ls /sys/class/net | grep -vx eth0); do ip link del $link; done`;

/** Boots a host in the network namespace `on`. Docker needs containerd. */
export async function createBareHost(cleanup: Cleanup, options: Options): Promise<BareHost> {
  const { name, on, home, runtimes, extraPackages = [] } = options;
  const disk = join(home, name);
  const lossyDisks = await prepareDisks(cleanup, disk, options);
  const syncDisks = () => Promise.all(lossyDisks.map((each) => each.sync()));
  const args = [name, await debianRoot('forky', [...packages, ...extraPackages]), disk];
  let enter = await boot(cleanup, on, [...args, '']);
  const group = cgroupOf(on);
  // Another host may boot in the same network namespace and cgroup while this one is off.
  let hasPower = true;
  const host: BareHost = {
    address: on.address,
    enter: () => enter,
    try: (script) => run('env', [...enter, 'bash', '-ec', `cd; ${script}`], { timeoutMs: 300_000 }),
    async sh(script) {
      const { code, stdout, stderr } = await host.try(script);
      if (code !== 0) throw new Error(`${name}: ${script}: exit ${code}\n${stdout}${stderr}`);
      return stdout.trim();
    },
    async reboot() {
      await host.cutPower();
      await host.powerOn();
      await host.try(untilBooted);
    },
    async cutPower() {
      // Cut the disks before the kill, because the end of the last process unmounts and syncs them.
      if (host.processes().length > 0) writeFileSync(`${group}/cgroup.freeze`, '1');
      await Promise.all(lossyDisks.map((each) => each.cutPower()));
      await powerOff(on);
      hasPower = false;
      await run('env', [...on.enter, 'sh', '-c', resetNetwork]);
    },
    async shutDown() {
      await host.sh('systemctl start --no-block --job-mode=replace-irreversibly exit.target');
      await until(`${name} has shut down`, () => host.processes().length === 0, 300_000);
      await syncDisks();
      await host.cutPower();
    },
    async powerOn(earlyScript = '') {
      hasPower = true;
      enter = await boot(cleanup, on, [...args, earlyScript]);
    },
    processes: () => (hasPower ? processesIn(group) : []),
    async journal() {
      const directory = `--directory=${disk}.safe/var/log/journal`;
      return (await run('journalctl', [directory, '--output=short-precise', '--utc'])).stdout;
    },
  };
  await host.try(untilBooted);
  await host.sh(
    'mkdir -p /srv/busybox/{bin,etc,tmp}; cp /usr/bin/busybox /srv/busybox/bin; chroot /srv/busybox /bin/busybox --install -s /bin',
  );
  for (const [runtime, [present, absent]] of Object.entries(runtimeSetupScripts))
    await host.sh(runtimes.includes(runtime as Runtime) ? present : absent);
  await syncDisks();
  return host;
}

/** Writes the files that the host has before its first boot. Returns its disks that lose unsynced writes. */
async function prepareDisks(
  cleanup: Cleanup,
  disk: string,
  { on, debian, extraPackages = [], hasLossyDisks }: Options,
): Promise<readonly LossyDisk[]> {
  const lossyDisks: LossyDisk[] = [];
  for (const path of hasLossyDisks ? [disk, `${disk}.var`] : [])
    lossyDisks.push(await mountLossyDisk(cleanup, path, '1G'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(disk, 'upper', path)), { recursive: true });
    writeFileSync(join(disk, 'upper', path), text, { mode: 0o755 });
  }
  // A resolver needs some server to ask. Without one, the runtimes would fall back to public servers.
  if (extraPackages.includes('dnsmasq-base'))
    writeFileSync(join(disk, 'upper/etc/resolv.conf'), `nameserver ${on.address}\n`);
  // The package stays off the disk, which each power cut copies.
  const folder = `${disk}.files/root`;
  mkdirSync(folder, { recursive: true });
  await mustRun('sh', ['-c', 'ln --logical "$0" "$1" || cp "$0" "$1"', debian, folder]);
  return lossyDisks;
}

/** systemd manages the whole cgroup tree that it sees, so each host gets a subtree of this process's group. */
function cgroupOf({ name }: Pick<Host, 'name'>): string {
  const mount = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (mount === undefined || own === undefined) throw new Error('systemd needs cgroup version 2');
  return join(mount, own, name);
}

function processesIn(group: string): readonly number[] {
  try {
    const own = readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean);
    const descendants = readdirSync(group, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .flatMap(({ name }) => processesIn(join(group, name)));
    return [...own.map(Number), ...descendants];
  } catch {
    // The group was removed with its last process.
    return [];
  }
}

function inCgroup(group: string): readonly string[] {
  return ['sh', '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', group];
}

/** Resolves to the words that enter the host, once systemd has begun to start its services. */
async function boot(
  cleanup: Cleanup,
  lanHost: Host,
  args: readonly string[],
): Promise<readonly string[]> {
  const group = cgroupOf(lanHost);
  mkdirSync(group);
  cleanup.add(`host ${lanHost.name}`, () => powerOff(lanHost));
  const unshare = ['nsenter', `--net=${lanHost.path}`, 'unshare', ...namespaces, '--kill-child'];
  const script = ['bash', join(import.meta.dirname, 'bareHost.sh'), ...args];
  const initProcess = spawn('env', [...inCgroup(group), ...unshare, ...script], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await once(initProcess, 'spawn');
  return until('systemd has booted', async () => {
    const pid = Number(
      readFileSync(`/proc/${initProcess.pid}/task/${initProcess.pid}/children`, 'utf8'),
    );
    accessSync(`/proc/${pid}/root/run/systemd/private`);
    const enter = [
      ...inCgroup(`${group}/init.scope`),
      'nsenter',
      `--target=${pid}`,
      '--net',
      ...namespaces,
      ...env,
    ];
    const { stdout } = await run('env', [...enter, 'systemctl', 'is-system-running']);
    return /starting|running|degraded/.test(stdout) && enter;
  });
}

async function powerOff(lanHost: Host): Promise<void> {
  const group = cgroupOf(lanHost);
  await until('the host is off', () => {
    const files = globSync(`${group}/**/cgroup.kill`).sort((a, b) => b.length - a.length);
    if (files.length > 0) writeFileSync(`${group}/cgroup.kill`, '1');
    for (const file of files) rmdirSync(dirname(file));
    return true;
  });
}
