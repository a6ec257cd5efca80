/**
 * The sandboxes of held addresses that are on no interface, such as those of DPDK applications and VMs. An import notes them in the run
 * directory, so a reboot drops them.
 *
 * Guarantee: such an address counts as in use until every sandbox that was noted for it has certainly ended.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { RunPlace } from '@hedgerow/core/internal/claims';
import { type CheckContext, classifyNamespace } from './classifyNamespace.ts';
import { machineNamespaces, mountedNamespaces } from './namespaces.ts';

/** A container's network namespace. `path` is '' if it is not mounted, and only its processes keep it alive. */
export interface Sandbox {
  readonly path: string;
  readonly inode: string;
}

/** A sandbox as the run directory stores it. `directory` identifies the directory in which `path` was seen. */
type StoredSandbox = Sandbox & { readonly directory: string };

/**
 * Lists the mounted network namespaces, except that of this process. Container runtimes mount the namespace of every
 * container or pod.
 */
export async function mountedSandboxes(): Promise<readonly Sandbox[]> {
  const { directory, inodeAt } = machineNamespaces;
  const idOf = (path: string): unknown => Reflect.get(directory(path), 'id');
  // In a container, the host's mounts are those of process 1.
  const isInContainer = idOf('/proc/1/root') !== undefined && idOf('/proc/1/root') !== idOf('/');
  const hostMounts = isInContainer ? await mountedNamespaces('1') : [];
  const all = [
    ...hostMounts.map(({ inode, path }) => ({ inode, path: `/proc/1/root${path}` })),
    ...(await mountedNamespaces()),
  ];
  const ownInode = inodeAt('/proc/self/ns/net');
  const accessibleMounts = all.filter(
    ({ inode, path }) => inode !== ownInode && inodeAt(path) === inode,
  );
  return [...new Map(accessibleMounts.map((each) => [each.inode, each])).values()];
}

function sandboxRecordPath({ boot }: RunPlace, address: string): string {
  return `${boot}/sandboxes/${address}`;
}

/** Notes that one of these sandboxes may use the address. Throws if the run directory cannot be written. */
export function recordSandboxes(
  place: RunPlace,
  address: string,
  sandboxes: readonly Sandbox[],
): void {
  const stored = sandboxes.map((sandbox): StoredSandbox => {
    const path = sandbox.path.replace(/^\/proc\/1\/root/, '');
    const directory = machineNamespaces.directory(dirname(sandbox.path));
    return { path, inode: sandbox.inode, directory: 'id' in directory ? directory.id : '' };
  });
  const path = sandboxRecordPath(place, address);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(`${path}.new`, JSON.stringify(stored));
  renameSync(`${path}.new`, path);
}

/**
 * Selects the addresses whose sandbox may still exist, or whose file from `recordSandboxes` is unreadable. Removes the
 * files of the other addresses.
 */
export async function addressesInSandboxes(
  place: RunPlace,
  addresses: readonly string[],
): Promise<ReadonlySet<string>> {
  const context: CheckContext = { namespaces: machineNamespaces, directories: new Map() };
  const isUnnamedNetns = await createUnnamedNetnsCheck();
  const mayExist = ({ path, inode, directory }: StoredSandbox): boolean => {
    const kind =
      path && classifyNamespace(context, path, { inode, directory, isDoubtful: false }).kind;
    return kind === 'present' || kind === 'unknown' || isUnnamedNetns(inode);
  };
  return new Set(
    addresses.filter((address) => {
      try {
        if (JSON.parse(readFileSync(sandboxRecordPath(place, address), 'utf8')).some(mayExist))
          return true;
        rmSync(sandboxRecordPath(place, address));
        return false;
      } catch (error) {
        return (error as NodeJS.ErrnoException).code !== 'ENOENT';
      }
    }),
  );
}

/**
 * Returns a test for whether an inode is that of a namespace that lost its name, but that processes keep alive. An
 * inode that is mounted under another name belongs to a later namespace.
 */
async function createUnnamedNetnsCheck(): Promise<(inode: string) => boolean> {
  const inodesInUse = await machineNamespaces.inUse();
  if ('problem' in inodesInUse) return () => true;
  const mountedInodes = new Set((await mountedNamespaces()).map(({ inode }) => inode));
  return (inode) => inodesInUse.has(inode) && !mountedInodes.has(inode);
}
