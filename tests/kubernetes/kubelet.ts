// Runs containers out of their manifests as a kubelet does, as far as it matters here: the very arguments, environment, volumes and
// rights, a root that cannot be written, and the network of the node. The programs are those of the build, not of the image.

import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import type { RunResult } from '../support/run.ts';
import { hedgerow } from '../support/testNode.ts';
import type { FakeApi } from './fakeApi.ts';
import {
  type Container,
  findManifest,
  type Manifest,
  type PodSpec,
  type Volume,
} from './manifests.ts';

/** A node with nothing on it but what hosts have before they join. */
export interface Kubelet {
  readonly name: string;
  readonly host: Host;
  /** Where a path of the node is for the test. */
  path(nodePath: string): string;
  start(pod: PodSpec, container: Container): RunningContainer;
  /** Runs a container to its end. */
  run(pod: PodSpec, container: Container): Promise<RunResult>;
}

/** A container. */
export interface RunningContainer {
  readonly child: ChildProcess;
  readonly ended: Promise<RunResult>;
}

/** What a node is made of. */
interface KubeletContext {
  readonly home: string;
  readonly api: FakeApi;
  readonly manifests: readonly Manifest[];
}

const repoRoot = fileURLToPath(new URL('../..', import.meta.url));

/** `root`, the volumes as `FROM TO ro|rw`, `--`, the command. What it mounts goes with the container. */
const ENTER_SCRIPT = `
set -e
root=$1 tree=$2 node=$3
shift 3
mount -t tmpfs -o mode=755 tmpfs "$root"
mkdir "$root/usr" "$root/dev" "$root/proc" "$root/etc" "$root/run" "$root/tmp" "$root/var"
ln -s ../run "$root/var/run"
for name in bin sbin lib lib64; do ln -s "usr/$name" "$root/$name"; done
for path in /usr /dev /proc; do mount --rbind "$path" "$root$path"; done
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$(dirname "$root$2")"; touch "$root$2"; fi
  mount --bind "$1" "$root$2"
  mount -o "remount,bind,$3" "$root$2"
  shift 3
done
shift
for path in "$tree" "$node"; do
  mkdir -p "$root$path"
  mount --rbind "$path" "$root$path"
done
mount -o remount,ro "$root"
exec chroot "$root" "$@"
`;

/** Creates the files that a node has before any pod runs: CNI plugins, the xtables lock and a machine id. */
function createNodeFiles(path: Kubelet['path'], name: string, plugins: string): void {
  mkdirSync(path('opt/cni'), { recursive: true });
  cpSync(plugins, path('opt/cni/bin'), { recursive: true });
  mkdirSync(path('run'), { recursive: true });
  writeFileSync(path('run/xtables.lock'), '');
  mkdirSync(path('etc'));
  writeFileSync(
    path('etc/machine-id'),
    `${Buffer.from(name).toString('hex').padStart(32, '7e')}\n`,
  );
}

/** The node `name` on this host, whose plugins are those of `plugins`. */
export function createKubelet(
  cleanup: Cleanup,
  { home, api, manifests }: KubeletContext,
  host: Host,
  name: string,
  plugins: string,
): Kubelet {
  const nodeRoot = join(home, name);
  const path = (nodePath: string): string => join(nodeRoot, nodePath);
  createNodeFiles(path, name, plugins);
  const start = (pod: PodSpec, container: Container): RunningContainer => {
    const work = mkdtempSync(join(home, 'container-'));
    const sources = { path, work, api, manifests };
    const mounts = (container.volumeMounts ?? []).flatMap(
      ({ name: volumeName, mountPath, readOnly }) => {
        const volume = pod.volumes.find((each) => each.name === volumeName);
        if (volume === undefined)
          throw new Error(`${container.name} mounts ${volumeName}, which is not there`);
        return [prepareVolume(volume, sources), mountPath, readOnly ? 'ro' : 'rw'];
      },
    );
    if (pod.automountServiceAccountToken === true) {
      const account = api.accountFolder(pod.serviceAccountName ?? 'default');
      mounts.push(account, '/var/run/secrets/kubernetes.io/serviceaccount', 'ro');
    }
    const root = join(work, 'root');
    mkdirSync(root);
    const command = [...commandOf(container), ...(container.args ?? [])];
    const innerCommand = [
      ...environment(container, name, host, api),
      ...capabilityPrefix(container),
      ...command,
    ];
    const enter = [
      'unshare',
      '--mount',
      '--propagation',
      'private',
      'sh',
      '-c',
      ENTER_SCRIPT,
      'container',
    ];
    const scriptPaths = [root, repoRoot, dirname(dirname(process.execPath))];
    const [program = '', ...args] = [
      ...host.enter,
      ...enter,
      ...scriptPaths,
      ...mounts,
      '--',
      ...innerCommand,
    ];
    return launch(cleanup, `${name} ${container.name}`, program, args);
  };
  return { name, host, path, start, run: (pod, container) => start(pod, container).ended };
}

/** The image's own programs are those of the build. */
function commandOf({ command = ['/usr/bin/hedgerow'] }: Container): readonly string[] {
  const [program = '', ...args] = command;
  const builtPrograms: Readonly<Record<string, string>> = {
    '/usr/bin/hedgerow': hedgerow,
    '/usr/lib/hedgerow/node': process.execPath,
  };
  return [builtPrograms[program] ?? program, ...args];
}

/** As the downward API has it, and nothing of what the test has. */
function environment(
  { env = [] }: Container,
  node: string,
  { address }: Host,
  api: FakeApi,
): readonly string[] {
  const fields: Readonly<Record<string, string>> = {
    'spec.nodeName': node,
    'status.podIPs': address,
    "metadata.labels['topology.kubernetes.io/zone']": '',
  };
  const declared = env.map(
    ({ name, valueFrom: { fieldRef, secretKeyRef: secret } = {}, value }) => {
      if (secret) return `${name}=${api.value(secret.name, secret.key) ?? ''}`;
      const text = value ?? fields[fieldRef?.fieldPath ?? ''];
      if (text === undefined) throw new Error(`nobody knows the value of ${name}`);
      return `${name}=${text}`;
    },
  );
  // By it the run finds processes that were left behind.
  const runMarkers = Object.entries(process.env).filter(([name]) => name.startsWith('TEST_RUN'));
  const apiVariables = [`KUBERNETES_SERVICE_HOST=${api.address}`, 'KUBERNETES_SERVICE_PORT=6443'];
  const markerVariables = runMarkers.map(([name, value]) => `${name}=${value}`);
  return ['env', '-i', 'PATH=/usr/bin:/bin', ...apiVariables, ...markerVariables, ...declared];
}

function capabilityPrefix({ securityContext }: Container): readonly string[] {
  const added = securityContext.capabilities.add ?? [];
  const set = ['-all', ...added.map((name) => `+${name.toLowerCase()}`)].join(',');
  return ['setpriv', '--no-new-privs', '--inh-caps=-all', `--bounding-set=${set}`];
}

interface VolumeSources extends Omit<KubeletContext, 'home'> {
  readonly path: (nodePath: string) => string;
  readonly work: string;
}

/** The folder or file that is mounted. A Secret is as it is now, which the kubelet looks up at each start. */
function prepareVolume(
  { name, configMap, secret, hostPath }: Volume,
  { path, work, api, manifests }: VolumeSources,
): string {
  if (hostPath?.type === 'FileOrCreate') return path(hostPath.path);
  const folder = hostPath === undefined ? join(work, name) : path(hostPath.path);
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  const files = configMap ? (findManifest(manifests, 'ConfigMap', configMap.name).data ?? {}) : {};
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  const token = secret && api.value(secret.secretName, 'token');
  if (token) writeFileSync(join(folder, 'token'), token, { mode: secret.defaultMode });
  return folder;
}

function launch(
  cleanup: Cleanup,
  label: string,
  program: string,
  args: readonly string[],
): RunningContainer {
  const startMs = performance.now();
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (chunk: string) => {
      output[name] += chunk;
    });
  const ended = new Promise<RunResult>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) =>
      resolve({ code: code ?? -1, ...output, ms: performance.now() - startMs }),
    );
  });
  cleanup.add(label, async () => {
    child.kill('SIGKILL');
    await ended;
  });
  return { child, ended };
}
