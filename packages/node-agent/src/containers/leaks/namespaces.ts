/** Inspects the network namespaces of this machine, through /proc and the file system. */
import { existsSync, lstatSync, readdirSync, readlinkSync, statfsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { eachInTurns } from '../../support/turns.ts';
import type { InspectionFailure, Namespaces } from './types.ts';

/** The file system type of a namespace file: NSFS_MAGIC in Linux's include/uapi/linux/magic.h. */
const nsfsMagic = 0x6e736673;

/** The namespaces of the machine that this process runs on. */
export const machineNamespaces: Namespaces = {
  directory(path) {
    try {
      const { dev, ino } = statSync(path);
      return { id: `${dev}:${ino}`, names: new Set(readdirSync(path)) };
    } catch (error) {
      return { problem: `${path} cannot be read (${errorCode(error)})` };
    }
  },
  inodeAt(path) {
    const inode = inodeOrProblem(path);
    return typeof inode === 'string' ? inode : undefined;
  },
  isAbsent(path) {
    try {
      return lstatSync(path, { throwIfNoEntry: false }) === undefined;
    } catch {
      return false;
    }
  },
  async inUse() {
    try {
      const inodesInUse = new Set((await mountedNamespaces()).map(({ inode }) => inode));
      const processes = await namespacesOfProcesses();
      const hiddenProblem = await hiddenNamespaceProblem(processes);
      if (hiddenProblem !== undefined) return { problem: hiddenProblem };
      for (const inode of processes.pidsByInode.keys()) inodesInUse.add(inode);
      return inodesInUse;
    } catch (error) {
      return { problem: `/proc cannot be read (${errorCode(error)})` };
    }
  },
};

/** The number of the device that holds all namespace files. Caching it saves a system call for each namespace. */
let nsfsDevice: number | undefined;

/** The inode of the namespace that is mounted at a path; undefined if none is. */
export function inodeOrProblem(path: string): string | InspectionFailure | undefined {
  try {
    const { dev, ino } = statSync(path);
    nsfsDevice ??= statSync('/proc/self/ns/net', { throwIfNoEntry: false })?.dev;
    if (dev === nsfsDevice) return String(ino);
    return statfsSync(path).type === nsfsMagic ? String(statSync(path).ino) : undefined;
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    return { problem: `${path} cannot be read (${code})` };
  }
}

/** The processes of this machine, grouped by network namespace. */
export interface ProcessNamespaces {
  /** The PIDs in each network namespace, by the namespace's inode. */
  readonly pidsByInode: ReadonlyMap<string, readonly string[]>;
  /** The PIDs of processes whose namespace this process may not read. */
  readonly unreadablePids: readonly string[];
  /** Inode of the namespace that this process is in. */
  readonly ownInode: string | undefined;
}

/** Groups all processes by network namespace. Throws if /proc belongs to another PID namespace. */
export async function namespacesOfProcesses(): Promise<ProcessNamespaces> {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  if (!pids.includes(String(process.pid))) throw new Error('it shows other processes');
  const pidsByInode = new Map<string, string[]>();
  const unreadablePids: string[] = [];
  await eachInTurns(pids, (pid) => {
    const inode = namespaceOf(pid);
    if (inode === undefined) unreadablePids.push(pid);
    else if (pidsByInode.has(inode)) pidsByInode.get(inode)?.push(pid);
    else if (inode !== '') pidsByInode.set(inode, [pid]);
  });
  return { pidsByInode, unreadablePids, ownInode: namespaceOf('self') };
}

/** The inode of a process's network namespace: '' if the process has ended, and undefined if access is denied. */
export function namespaceOf(pid: string): string | undefined {
  try {
    return inodeOf(readlinkSync(`/proc/${pid}/ns/net`));
  } catch (error) {
    const code = errorCode(error);
    return code === 'ENOENT' || code === 'ESRCH' ? '' : undefined;
  }
}

/**
 * Returns a problem if an unreadable process may be in a namespace that no readable process is in. The inode of
 * /proc/PID/net/stat needs no privilege, and is the same for all processes of one namespace.
 */
async function hiddenNamespaceProblem({
  pidsByInode,
  unreadablePids,
}: ProcessNamespaces): Promise<string | undefined> {
  if (unreadablePids.length === 0) return undefined;
  const knownStatInodes = new Set<number | undefined>();
  await eachInTurns(pidsByInode.values(), (pids) =>
    knownStatInodes.add(netStatInodeOf(pids.at(-1) ?? '')),
  );
  let unknown: string | undefined;
  await eachInTurns(unreadablePids, (pid) => {
    if (unknown !== undefined) return;
    const statInode = netStatInodeOf(pid);
    if (statInode === undefined ? existsSync(`/proc/${pid}`) : !knownStatInodes.has(statInode))
      unknown = pid;
  });
  if (unknown === undefined) return undefined;
  return `the namespace of process ${unknown} cannot be read; run as root, with CAP_SYS_PTRACE`;
}

/** The inode of /proc/PID/net/stat, which is the same for all processes of one network namespace. */
export function netStatInodeOf(pid: string): number | undefined {
  try {
    return statSync(`/proc/${pid}/net/stat`).ino;
  } catch {
    return undefined;
  }
}

/** A mount of a network namespace. */
interface NamespaceMount {
  readonly inode: string;
  readonly path: string;
}

/**
 * Lists the network namespaces that are mounted for a process. In proc_pid_mountinfo(5), the fourth field is
 * `net:[inode]` and the fifth is the mount point. Rejects without /proc.
 */
export async function mountedNamespaces(pid = 'self'): Promise<readonly NamespaceMount[]> {
  const text = await readFile(`/proc/${pid}/mountinfo`, 'utf8');
  const mounts: NamespaceMount[] = [];
  await eachInTurns(
    text.matchAll(/^\S+ \S+ \S+ net:\[(\d+)\] (\S+)/gm),
    ([, inode = '', path = '']) => mounts.push({ inode, path: unescapePath(path) }),
  );
  return mounts;
}

/** True if this process has another root file system than process 1, as in a container. */
export async function hasOwnRootFileSystem(): Promise<boolean> {
  const [ownRoot, initRoot] = await Promise.all(
    ['self', '1'].map(async (pid) => {
      const text = await readFile(`/proc/${pid}/mountinfo`, 'utf8').catch(() => '');
      return /^\S+ \S+ (\S+ \S+) \/ /m.exec(text)?.[1];
    }),
  );
  return ownRoot !== initRoot;
}

/** Decodes a path from mountinfo, in which the kernel writes white space and backslashes in octal. */
function unescapePath(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));
}

function inodeOf(text: string): string {
  return /^net:\[(\d+)\]$/.exec(text)?.[1] ?? '';
}

function errorCode(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? 'unknown error';
}
