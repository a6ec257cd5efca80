// Runs an agent as its systemd unit or its pod would: capabilities, mounts and system calls are read from the files that ship.
// A directive of the unit that is not known here fails the test, so that the two cannot drift apart.

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { containersOf, findManifest, parseManifests, podOf } from '../kubernetes/manifests.ts';
import type { CommandPrefix } from '../support/agentProcess.ts';
import { mustRun } from '../support/run.ts';
import { onlyCapabilities, unitCapabilities } from '../support/unitCapabilities.ts';

const repoRoot = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '');

/** The programs that the sandboxes need. */
export const sandboxPrograms: readonly string[] = [
  'gcc',
  'findmnt',
  'setpriv',
  'systemd-analyze',
  'unshare',
];

/** These do not restrict what the agent can see, or only take away what it has no capability for. */
const ignoredDirectives = `Type ExecStart ExecStartPre Restart RestartSec RestartPreventExitStatus KillMode CPUWeight StateDirectory StateDirectoryMode
  CacheDirectory RuntimeDirectory RuntimeDirectoryPreserve UMask LoadCredential PrivateDevices ProtectClock ProtectHostname
  ProtectKernelLogs ProtectKernelModules RestrictRealtime RestrictSUIDSGID LockPersonality KeyringMode SystemCallArchitectures`;
const emulatedDirectives = `CapabilityBoundingSet NoNewPrivileges ProtectSystem ReadWritePaths ProtectHome PrivateTmp PrivateMounts
  ProtectControlGroups ProtectKernelTunables RestrictAddressFamilies RestrictNamespaces SystemCallFilter SystemCallErrorNumber`;

/** What a process sees of the file system. */
interface MountLayout {
  /** Replaced by an empty directory. */
  readonly hidden: readonly string[];
  /** Visible although they lie in a hidden directory, with what is mounted there later. */
  readonly shown: readonly string[];
  /** Undefined: everything is. */
  readonly writable: readonly string[] | undefined;
  /** /proc/sys is read-only, apart from what `writable` names. */
  readonly protectsTunables?: boolean;
}

/** Prepended to a command: the unit's sandbox. `home` holds the node's directories. */
export async function unitSandbox(home: string): Promise<CommandPrefix> {
  const unit = readFileSync(join(repoRoot, 'scripts/package/files/hedgerow.service'), 'utf8');
  const service = unit.slice(unit.indexOf('[Service]'), unit.indexOf('[Install]'));
  const lines = [...service.matchAll(/^(\w+)=(.*)$/gm)];
  const known = `${ignoredDirectives} ${emulatedDirectives}`.split(/\s+/);
  const unknown = lines.filter(([, key = '']) => !known.includes(key));
  if (unknown.length > 0)
    throw new Error(`shippedSandbox.ts must learn ${unknown.map(([line]) => line)}`);
  const directiveValues = (name: string): string[] =>
    lines.flatMap(([, key, value = '']) => (key === name ? [value] : []));
  const isEnabled = (name: string): boolean =>
    directiveValues(name).some((value) => value !== 'no');
  const view = {
    hidden: [
      ...(isEnabled('PrivateTmp') ? ['/tmp', '/var/tmp'] : []),
      ...(isEnabled('ProtectHome') ? ['/home', '/root'] : []),
    ],
    shown: [home],
    writable: isEnabled('ProtectSystem')
      ? [
          home,
          '/tmp',
          ...directiveValues('ReadWritePaths').flatMap((paths) =>
            paths.split(/(?:^| )-?/).filter(Boolean),
          ),
        ]
      : undefined,
    protectsTunables: isEnabled('ProtectKernelTunables'),
  };
  const calls = await allowedCalls(directiveValues('SystemCallFilter'));
  for (const call of isEnabled('RestrictNamespaces') ? ['setns', 'unshare'] : [])
    calls.delete(call);
  const families = directiveValues('RestrictAddressFamilies').flatMap((names) => names.split(' '));
  return [...mountPrefix(view), ...unitCapabilities(), await compileFilter(home, calls, families)];
}

/** The same for the agent's container in the manifests, which are rendered from the chart. Its host must have the volumes' directories. */
export function podSandbox(home: string): CommandPrefix {
  const manifests = parseManifests(
    readFileSync(join(repoRoot, 'deploy/kubernetes/agent.yaml'), 'utf8'),
  );
  const pod = podOf(findManifest(manifests, 'DaemonSet', 'hedgerow'));
  const agent = pod && containersOf(pod).find(({ name }) => name === 'agent');
  if (pod === undefined || agent === undefined) throw new Error('the manifests have no agent');
  const directories = pod.volumes.filter(({ hostPath }) => hostPath?.type === 'DirectoryOrCreate');
  const mounted = (agent.volumeMounts ?? []).flatMap(
    ({ name }) => directories.find((each) => each.name === name)?.hostPath?.path ?? [],
  );
  const shown = [home, ...mounted.map((path) => path.replace(/^\/var\/run\//, '/run/'))];
  const view = { hidden: ['/run', '/tmp'], shown, writable: shown };
  const pidNamespace =
    'hostPID' in pod && pod.hostPID === true
      ? []
      : ['unshare', '--pid', '--mount-proc', '--kill-child'];
  return [
    ...pidNamespace,
    ...mountPrefix(view),
    ...onlyCapabilities(agent.securityContext.capabilities.add ?? []),
  ];
}

function mountPrefix({ hidden, shown, writable, protectsTunables }: MountLayout): CommandPrefix {
  const tunables = [
    '/proc/sys',
    ...(writable ?? []).filter((path) => path.startsWith('/proc/sys/')),
  ];
  const reboundPaths = [...shown, repoRoot, dirname(process.execPath)].filter((path) =>
    hidden.some((each) => path.startsWith(`${each}/`)),
  );
  const script = [
    'set -e',
    ...reboundPaths.map((path, at) => `exec ${at + 3}<'${path}'`),
    ...hidden.map((path) => `[ ! -d ${path} ] || mount -t tmpfs -o mode=755 none ${path}`),
    ...reboundPaths.map(
      (path, at) =>
        `mkdir -p '${path}'; mount --no-canonicalize --rbind /proc/self/fd/${at + 3} '${path}'; exec ${at + 3}<&-`,
    ),
    ...(writable === undefined
      ? []
      : [
          `for each in $(findmnt -rno TARGET); do case $each/ in ${['/proc', '/dev', '/run/netns', ...writable].map((path) => `${path}/*`).join('|')}) ;;`,
          '*) mount -o remount,bind,ro "$each" 2>/dev/null || : ;; esac; done',
        ]),
    ...(protectsTunables
      ? [
          ...tunables.map((path) => `mount --bind ${path} ${path}`),
          'mount -o remount,bind,ro /proc/sys',
        ]
      : []),
    'exec "$@"',
  ];
  return [
    'unshare',
    '--mount',
    '--propagation',
    'slave',
    'bash',
    '-c',
    script.join('\n'),
    'sandbox',
  ];
}

/** systemd.exec(5): the first list allows, and one that begins with `~` takes away. */
async function allowedCalls(filters: readonly string[]): Promise<Set<string>> {
  const { stdout } = await mustRun('systemd-analyze', ['syscall-filter']);
  const groups = new Map(
    stdout.split(/^(?=@)/m).map((text) => {
      const [name = '', ...members] = text.replace(/#.*/g, '').trim().split(/\s+/);
      return [name, members] as const;
    }),
  );
  const expand = (name: string): string[] => groups.get(name)?.flatMap(expand) ?? [name];
  const calls = new Set(expand('@default'));
  for (const filter of filters) {
    for (const call of filter.replace('~', '').split(' ').flatMap(expand))
      filter.startsWith('~') ? calls.delete(call) : calls.add(call);
  }
  return calls;
}

/** A program that installs the seccomp filter and executes its arguments. */
async function compileFilter(
  home: string,
  calls: ReadonlySet<string>,
  families: readonly string[],
): Promise<string> {
  const headers = [
    'errno',
    'linux/filter',
    'linux/seccomp',
    'stddef',
    'sys/prctl',
    'sys/socket',
    'sys/syscall',
    'unistd',
  ];
  const others = [...calls].filter((call) => call !== 'socket');
  const source = `${headers.map((name) => `#include <${name}.h>`).join('\n')}
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define ALLOW(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define DENY(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error)
struct sock_filter rules[] = { LOAD(nr),
${others.map((call) => `#ifdef __NR_${call}\nALLOW(__NR_${call}),\n#endif`).join('\n')}
BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, __NR_socket, 1, 0), DENY(EPERM),
LOAD(args[0]), ${families.map((family) => `ALLOW(${family}),`).join(' ')} DENY(EAFNOSUPPORT) };
int main(int count, char **words) {
  struct sock_fprog program = {sizeof rules / sizeof *rules, rules};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) || execvp(words[1], words + 1);
}
`;
  const program = join(home, 'filter');
  writeFileSync(`${program}.c`, source);
  await mustRun('gcc', ['-o', program, `${program}.c`]);
  return program;
}
