// Podman with its CNI backend. Its settings are those of docs/reference/cni-networks.md, and a few more that let it run where
// there is neither systemd nor a kernel file system of its own: they concern storage and logs only.

import type { PrivateHost } from '../support/privateHost.ts';
import type { CallerSetup } from './callerSetup.ts';
import type { Caller } from './contract.ts';
import { pageFile } from './page.ts';

/** The page's part of containers.conf. */
const DOCUMENTED_CONFIG_PATH = '/etc/containers/containers.conf.d/cni.conf';

const SANDBOX_CONFIG = `
[containers]
cgroups = "disabled"
cgroupns = "host"
log_driver = "k8s-file"
[engine]
runtime = "crun"
cgroup_manager = "cgroupfs"
events_logger = "file"
`;

const STORAGE = `
[storage]
driver = "DRIVER"
graphroot = "/var/lib/containers/storage"
runroot = "/run/containers/storage"
`;

/** What lets any podman run there, and an image `busybox` of this file system. */
export async function preparePodman(
  host: PrivateHost,
  rootfs: string,
  storage: 'vfs' | 'overlay' = 'vfs',
): Promise<void> {
  await host.write('/etc/containers/containers.conf', SANDBOX_CONFIG);
  await host.write('/etc/containers/storage.conf', STORAGE.replace('DRIVER', storage));
  const image = `${host.scratch}/busybox.tar`;
  await host.must('tar', ['-C', rootfs, '-cf', image, '.']);
  await host.must('podman', ['import', '--quiet', image, 'localhost/busybox:latest']);
}

/** Runs containers of an imported image on the network with this name. */
export async function createPodman(
  { host, rootfs }: CallerSetup,
  network: { readonly path: string; readonly name: string },
): Promise<Caller> {
  await host.write(DOCUMENTED_CONFIG_PATH, pageFile(DOCUMENTED_CONFIG_PATH));
  await host.write(network.path, pageFile(network.path));
  await preparePodman(host, rootfs);
  return {
    async start(name) {
      // busybox pings by a raw socket.
      const flags = ['--name', name, '--network', network.name, '--cap-add', 'NET_RAW'];
      const imageAndCommand = ['localhost/busybox', 'sleep', '100000'];
      await host.must('podman', ['run', '--detach', ...flags, ...imageAndCommand]);
    },
    exec: (name, command) => host.run('podman', ['exec', name, 'busybox', ...command]),
    async remove(name) {
      const { stderr } = await host.must('podman', ['rm', '--force', '--time', '0', name]);
      if (stderr.trim() !== '') throw new Error(`podman rm ${name}: ${stderr}`);
    },
  };
}
