/**
 * Asks the kernel which addresses are live in the other network namespaces of this machine.
 *
 * Guarantee: each namespace that has a process or a reachable mount is either read, or named in `unseen`. One that cannot be read hides
 * nothing about the others. Never throws.
 */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Address, formatAddress, parseAddress } from '@hedgerow/core/address';
import { eachInTurns } from '../../support/turns.ts';
import {
  hasOwnRootFileSystem,
  inodeOrProblem,
  machineNamespaces,
  mountedNamespaces,
  namespaceOf,
  namespacesOfProcesses,
  netStatInodeOf,
  type ProcessNamespaces,
} from './namespaces.ts';
import { addressesOfProcess } from './netFiles.ts';
import { readMountedAddresses } from './readMounted.ts';

/** An address, and the network namespace that has it. */
export interface AddressInUse {
  readonly address: Address;
  /** The address in canonical notation. */
  readonly text: string;
  /** The PID of a process in that namespace, or '' if it has none. */
  readonly process: string;
  /** Where the namespace is mounted, if it is known. */
  readonly path?: string;
}

/** The addresses that one scan of this machine's network namespaces found. */
export interface AddressScan {
  readonly addresses: readonly AddressInUse[];
  /** Which namespaces could not be inspected, and why. Undefined if all were read. */
  readonly unseen?: string | undefined;
}

/** What a scan of the network namespaces has found so far. */
interface ScanProgress {
  readonly addresses: AddressInUse[];
  readonly problems: string[];
}

/**
 * The most attempts to read a namespace before it is reported as `unseen`. It may end, or its name be reused,
 * meanwhile.
 */
const maxAttempts = 3;
const maxNamedProblems = 3;

/** Lists the addresses in all network namespaces of this machine, except that of this process. */
export async function scanAddresses(): Promise<AddressScan> {
  const progress: ScanProgress = { addresses: [], problems: [] };
  if (process.pid === 1)
    progress.problems.push("this process does not share the host's PID namespace");
  try {
    const processes = await namespacesOfProcesses();
    const paths = await namespacePaths(processes, progress);
    const readInodes = await readNamespacesViaProcesses(processes, paths, progress);
    await readNamespacesViaPaths(
      [...paths].filter(([inode]) => !readInodes.has(inode)),
      progress,
    );
  } catch (error) {
    progress.problems.push(`/proc cannot be read: ${(error as Error).message}`);
  }
  const { addresses, problems } = progress;
  if (problems.length === 0) return { addresses };
  const more =
    problems.length > maxNamedProblems ? [`and ${problems.length - maxNamedProblems} more`] : [];
  return { addresses, unseen: [...problems.slice(0, maxNamedProblems), ...more].join('; ') };
}

/** Maps each live address to its namespace's path, or to ''. Refuses with `blind` if a namespace could not be read. */
export async function netnsPathByLiveAddress(): Promise<Result<ReadonlyMap<string, string>>> {
  const { addresses, unseen } = await scanAddresses();
  if (unseen !== undefined) return refuse('blind', `Cannot inspect all containers: ${unseen}.`);
  return ok(new Map(addresses.map(({ text, path = '' }) => [text, path])));
}

/** Canonical texts of the addresses in this process' own namespace. */
export function addressesOfHost(): readonly string[] {
  return toAddressesInUse(addressesOfProcess('self') ?? [], 'self').map(({ text }) => text);
}

/** Describes, for a message, the network namespace in which the address was found. */
export function describeNamespace({ process, path }: AddressInUse): string {
  return `the network namespace ${path ?? `of process ${process}`}`;
}

function toAddressesInUse(
  texts: readonly string[],
  process: string,
  path?: string,
): readonly AddressInUse[] {
  return texts.flatMap((text) => {
    const parsed = parseAddress(text);
    if (!parsed.ok) return [];
    const address = parsed.value;
    return [{ address, text: formatAddress(address), process, ...(path && { path }) }];
  });
}

/** A path for each mounted namespace. In a container, the host's other mounts are reached through process 1. */
async function namespacePaths(
  { pidsByInode, unreadablePids }: ProcessNamespaces,
  progress: ScanProgress,
): Promise<Map<string, string>> {
  const paths = new Map<string, string>();
  const problems = new Map<string, string>();
  if (!existsSync('/proc/1/mountinfo'))
    progress.problems.push('/proc hides the processes of other users');
  for (const [pid, root] of [
    ['self', ''],
    ['1', '/proc/1/root'],
  ] as const) {
    if (!existsSync(`/proc/${pid}/mountinfo`)) continue;
    const mounts = await mountedNamespaces(pid);
    const isKnown = (inode: string): boolean =>
      paths.has(inode) || (root !== '' && pidsByInode.has(inode));
    // Skip the call of `hasOwnRootFileSystem`, which reads both mount tables again, in the usual case that all mounts are known.
    if (mounts.every(({ inode }) => isKnown(inode))) continue;
    const ignoresRun = root !== '' && !(await hasOwnRootFileSystem());
    await eachInTurns(mounts, ({ inode, path }) => {
      if (isKnown(inode)) return;
      // Skip the mounts of process 1 under /run, unless this agent is in a container. Under systemd the agent shares
      // /run with process 1, and knows them already. An agent with a /run of its own acts as a separate host.
      if (ignoresRun && path.startsWith('/run/')) return;
      // A mount that a later mount hides belongs to an enclosing host, and is skipped.
      const inodeAtPath = inodeOrProblem(`${root}${path}`);
      if (inodeAtPath === inode) paths.set(inode, `${root}${path}`);
      else if (typeof inodeAtPath === 'object') problems.set(inode, inodeAtPath.problem);
    });
  }
  const advice = unreadablePids.length > 0 ? '; run as root, with CAP_SYS_PTRACE' : '';
  for (const [inode, problem] of problems)
    if (!paths.has(inode) && !pidsByInode.has(inode)) progress.problems.push(`${problem}${advice}`);
  return paths;
}

/** Reads each namespace through one of its processes. Returns the inodes that need no further reading. */
async function readNamespacesViaProcesses(
  { pidsByInode, unreadablePids, ownInode = '' }: ProcessNamespaces,
  paths: ReadonlyMap<string, string>,
  progress: ScanProgress,
): Promise<ReadonlySet<string>> {
  const readInodes = new Set([ownInode]);
  const seenStatInodes = new Set([netStatInodeOf('self')]);
  const readOne = (pid: string, inode: string | undefined): void => {
    const statInode = unreadablePids.length === 0 ? undefined : netStatInodeOf(pid);
    if (
      inode === undefined
        ? statInode !== undefined && seenStatInodes.has(statInode)
        : readInodes.has(inode)
    )
      return;
    const texts = addressesOfProcess(pid);
    // Discard the result if the process has ended or changed its namespace meanwhile.
    if (namespaceOf(pid) !== inode) return;
    if (texts === undefined && machineNamespaces.isAbsent(`/proc/${pid}/net/stat`)) return;
    if (texts === undefined) progress.problems.push(`/proc/${pid}/net cannot be read`);
    else progress.addresses.push(...toAddressesInUse(texts, pid, paths.get(inode ?? '')));
    seenStatInodes.add(statInode);
    if (inode !== undefined) readInodes.add(inode);
  };
  await eachInTurns(pidsByInode, ([inode, pids]) => {
    for (const pid of pids) if (!readInodes.has(inode)) readOne(pid, inode);
  });
  await eachInTurns(unreadablePids, (pid) => readOne(pid, undefined));
  return readInodes;
}

async function readNamespacesViaPaths(
  all: readonly (readonly [string, string])[],
  progress: ScanProgress,
): Promise<void> {
  let remaining = all;
  for (let tries = 1; remaining.length > 0; tries += 1) {
    const readings = await readMountedAddresses(remaining.map(([, path]) => path));
    remaining = remaining.filter(([inode, path], at) => {
      const reading = readings[at] ?? [];
      if (!('problem' in reading)) progress.addresses.push(...toAddressesInUse(reading, '', path));
      else if (inodeOrProblem(path) !== inode) return false;
      else if (tries < maxAttempts) return true;
      else progress.problems.push(`${path} has no process and cannot be read (${reading.problem})`);
      return false;
    });
  }
}
