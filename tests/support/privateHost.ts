// A host inside this one: its own mounts, network, processes and cgroup view. Container runtimes find the
// paths that they are built with (/etc, /opt/cni, /run, /var/lib), but nothing they write there, mount or
// start can be seen outside, and all of it is gone when the host ends, whatever way the test ended.

import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { CommandPrefix } from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import type { Namespace } from './namespaces.ts';
import { mustRun, type RunOptions, type RunResult, run } from './run.ts';

/** A host of its own. */
export interface PrivateHost {
  /** Prepended to a command: runs it on the host. Ending what it started ends the command too. */
  readonly enter: CommandPrefix;
  /** A directory on the host that is kept in memory, under a path that is unique outside too. */
  readonly scratch: string;
  /** The path by which a path of the host is reached from outside. */
  outside(path: string): string;
  run(command: string, args: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Like `run`; rejects when the command fails. */
  must(command: string, args: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Writes a file on the host, with the directories above it. */
  write(path: string, text: string, mode?: string): Promise<void>;
  /**
   * What a power cut and a start leave of it: files outside /run, and no process nor firewall. It has another boot id then, and of
   * its interfaces lo and eth0.
   */
  reboot(): Promise<void>;
}

/** What a host may have beside directories of its own. */
export interface PrivateHostOptions {
  /** The network that it is on. Default: one of its own, with loopback only. */
  readonly on?: Namespace;
  /** Its host name. Default: that of this machine. */
  readonly name?: string;
  /** The tree that it runs in, which stays as it is: see debianRoot.ts. Default: that of this machine. */
  readonly root?: string;
}

const MOUNT_RUN_SCRIPT = `
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/lock /run/hedgerow
mount --bind "$run" /run/hedgerow
`;

/**
 * Runs as process 1 of the host. Its directories are a copy of /etc, and /opt and /var/lib without what
 * runtimes and we keep there. /run/hedgerow is the run directory of the test's node. It says its process id, and
 * ends, with everything on the host, when its standard input does: also when the test is killed.
 */
const INIT_SCRIPT = `
set -eu
own=$1 run=$2
read -r pid rest </proc/self/stat
mount -t proc proc /proc
[ -z "$3" ] || echo "$3" >/proc/sys/kernel/hostname
mount -t tmpfs -o mode=755 tmpfs "$own"
cp -a /etc "$own/etc"
mount --bind "$own/etc" /etc
mkdir -p /etc/cni
rm -rf /etc/cni/* /etc/containers/containers.conf /etc/containerd /etc/docker /etc/hedgerow
mkdir -p /etc/cni/net.d /etc/containers /etc/containerd
without() {
  mkdir -p "$own$1"
  for entry in "$1"/*; do
    name=\${entry##*/}
    case " $2 " in *" $name "*) continue ;; esac
    if [ -d "$entry" ] && [ ! -L "$entry" ]; then
      mkdir "$own$entry"
      mount --rbind "$entry" "$own$entry"
    elif [ -e "$entry" ]; then
      cp -a "$entry" "$own$entry"
    fi
  done
  mount --rbind "$own$1" "$1"
}
without /opt cni
without /var/lib 'cni containers containerd docker hedgerow'
mkdir -p /opt/cni/bin
${MOUNT_RUN_SCRIPT}
mount -t cgroup2 cgroup2 /sys/fs/cgroup
ip link set lo up
echo "$pid"
cat
:
`;

/** Leaves alive process 1 and the `cat` that it waits for. */
const REBOOT = `
set -eu
own=$1 run=$2
while
  left=
  for path in /proc/[0-9]*; do
    read -r pid name state rest <"$path/stat" || continue
    case "$pid $name $state" in "1 "* | "$$ "* | *" (cat) "* | *" Z") ;; *) left="$left $pid" ;; esac
  done
  [ -n "$left" ]
do
  kill -9 $left || :
done 2>/dev/null
! command -v nft >/dev/null || nft flush ruleset
umount -l /run
find "$run" -mindepth 1 -delete
${MOUNT_RUN_SCRIPT}
ip -o link show | while IFS=': ' read -r index name rest; do
  case $name in lo | eth0*) ;; *) ip link delete "\${name%@*}" 2>/dev/null || : ;; esac
done
echo "$3" >"$own/boot-id"
mount --bind "$own/boot-id" /proc/sys/kernel/random/boot_id
`;

/**
 * Comes before the first process of a host that has another root: what is written there stays in memory. This project, its Node
 * and /tmp are where they are outside.
 */
const ENTER_ROOT = `
set -eu
root=$1 own=$2 tree=$3 node=$4
shift 4
mount -t tmpfs -o mode=755 tmpfs "$own"
mkdir "$own/upper" "$own/work" "$own/root"
mount -t overlay -o "lowerdir=$root,upperdir=$own/upper,workdir=$own/work" overlay "$own/root"
cd "$own/root"
for path in /dev /proc /sys /tmp "$tree" "$node"; do
  mkdir -p ".$path"
  mount --rbind "$path" ".$path"
done
mkdir -p mnt opt
pivot_root . mnt
exec chroot . sh -c 'umount -l /mnt && exec "$@"' enter "$@"
`;

const repoRoot = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '');

const NAMESPACES = ['--mount', '--net', '--pid', '--cgroup', '--uts', '--time'];
/** A host has been up for two days, and this machine perhaps for a minute: see simulateHours.ts. */
const UPTIME_FLAGS = ['--boottime', '172800'];
const SBIN = '/usr/local/sbin:/usr/sbin:/sbin';

/** Makes a host whose /run/hedgerow is `runDir`, an existing directory. Needs root. */
export async function createPrivateHost(
  cleanup: Cleanup,
  runDir: string,
  { on, name = '', root }: PrivateHostOptions = {},
): Promise<PrivateHost> {
  const scratch = mkdtempSync(join(tmpdir(), 'hedgerow-host-'));
  // Never recursive: were the host still there, this would fail and remove nothing.
  cleanup.add(scratch, () => rmdirSync(scratch));
  const namespaceFlags = NAMESPACES.filter((flag) => on === undefined || flag !== '--net');
  const flags = [
    ...namespaceFlags,
    ...UPTIME_FLAGS,
    '--propagation',
    'private',
    '--fork',
    '--kill-child',
  ];
  const initCommand = ['sh', '-c', INIT_SCRIPT, 'host', scratch, runDir, name];
  const scriptPaths = [root ?? '', scratch, repoRoot, dirname(process.execPath)];
  const inRoot = root === undefined ? [] : ['sh', '-c', ENTER_ROOT, 'root', ...scriptPaths];
  const [command = '', ...args] = [
    ...(on?.enter ?? []),
    'unshare',
    ...flags,
    ...inRoot,
    ...initCommand,
  ];
  const child = spawn(command, args, { env: hostEnv() });
  const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
  cleanup.add(`host ${scratch}`, () => stopHost(child, closed));
  const pid = await readInitPid(child);
  // Its parent's death ends a command, as the process that enters passes no signal on.
  const enter = ['nsenter', '--target', pid, ...NAMESPACES, 'setpriv', '--pdeathsig', 'KILL'];
  const env = hostEnv();
  const toRunArguments = (command: string, args: readonly string[], options: RunOptions = {}) =>
    [
      enter[0] as string,
      [...enter.slice(1), command, ...args],
      { ...options, env: { ...env, ...options.env } },
    ] as const;
  const must: PrivateHost['must'] = (...call) => mustRun(...toRunArguments(...call));
  return {
    enter,
    scratch,
    outside: (path) => `/proc/${pid}/root${path}`,
    run: (...call) => run(...toRunArguments(...call)),
    must,
    async write(path, text, mode = '644') {
      const script = 'mkdir -p "$(dirname "$1")" && cat >"$1" && chmod "$2" "$1"';
      await must('sh', ['-c', script, 'write', path, mode], { input: text });
    },
    async reboot() {
      await must('sh', ['-c', REBOOT, 'reboot', scratch, runDir, randomUUID()]);
    },
  };
}

function hostEnv(): Record<string, string> {
  return { ...(process.env as Record<string, string>), PATH: `${process.env['PATH']}:${SBIN}` };
}

/** What process 1 says once the host is ready. */
function readInitPid(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      stderr += chunk;
    });
    child.once('error', reject);
    child.once('close', () => reject(new Error(`no private host was made: ${stderr}`)));
    if (child.stdout !== null) createInterface(child.stdout).once('line', resolve);
  });
}

async function stopHost(child: ChildProcess, closed: Promise<void>): Promise<void> {
  child.stdin?.end();
  const timer = setTimeout(() => child.kill('SIGKILL'), 10_000);
  await closed;
  clearTimeout(timer);
}
