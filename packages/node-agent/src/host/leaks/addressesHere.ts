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
  hasOwnRoot,
  inodeOrProblem,
  machineNamespaces,
  mountedNamespaces,
  namespaceOf,
  namespacesOfProcesses,
  netStatOf,
  type Seen,
} from './namespaces.ts';
import { addressesOfProcess } from './netFiles.ts';
import { readMounted } from './readMounted.ts';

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
export interface AddressesSeen {
  readonly addresses: readonly AddressInUse[];
  /** Which namespaces could not be inspected, and why. Undefined if all were read. */
  readonly unseen?: string | undefined;
}

/** What a scan of the network namespaces has found so far. */
interface Found {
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
export async function addressesSeen(): Promise<AddressesSeen> {
  const found: Found = { addresses: [], problems: [] };
  if (process.pid === 1)
    found.problems.push("this process does not share the host's PID namespace");
  try {
    const seen = await namespacesOfProcesses();
    const paths = await pathsOf(seen, found);
    const read = await readProcesses(seen, paths, found);
    await readPaths(
      [...paths].filter(([inode]) => !read.has(inode)),
      found,
    );
  } catch (error) {
    found.problems.push(`/proc cannot be read: ${(error as Error).message}`);
  }
  const { addresses, problems } = found;
  if (problems.length === 0) return { addresses };
  const more =
    problems.length > maxNamedProblems ? [`and ${problems.length - maxNamedProblems} more`] : [];
  return { addresses, unseen: [...problems.slice(0, maxNamedProblems), ...more].join('; ') };
}

/** Maps each live address to its namespace's path, or to ''. Refuses with `blind` if a namespace could not be read. */
export async function addressesHere(): Promise<Result<ReadonlyMap<string, string>>> {
  const { addresses, unseen } = await addressesSeen();
  if (unseen !== undefined) return refuse('blind', `Cannot inspect all containers: ${unseen}.`);
  return ok(new Map(addresses.map(({ text, path = '' }) => [text, path])));
}

/** Canonical texts of the addresses in this process' own namespace. */
export function addressesOfHost(): readonly string[] {
  return inUse(addressesOfProcess('self') ?? [], 'self').map(({ text }) => text);
}

/** Describes, for a message, the network namespace in which the address was found. */
export function whereSeen({ process, path }: AddressInUse): string {
  return `the network namespace ${path ?? `of process ${process}`}`;
}

function inUse(texts: readonly string[], process: string, path?: string): readonly AddressInUse[] {
  return texts.flatMap((text) => {
    const parsed = parseAddress(text);
    if (!parsed.ok) return [];
    const address = parsed.value;
    return [{ address, text: formatAddress(address), process, ...(path && { path }) }];
  });
}

/** A path for each mounted namespace. In a container, the host's other mounts are reached through process 1. */
async function pathsOf({ members, closed }: Seen, found: Found): Promise<Map<string, string>> {
  const paths = new Map<string, string>();
  const problems = new Map<string, string>();
  if (!existsSync('/proc/1/mountinfo'))
    found.problems.push('/proc hides the processes of other users');
  for (const [pid, root] of [
    ['self', ''],
    ['1', '/proc/1/root'],
  ] as const) {
    if (!existsSync(`/proc/${pid}/mountinfo`)) continue;
    const mounts = await mountedNamespaces(pid);
    const isKnown = (inode: string): boolean =>
      paths.has(inode) || (root !== '' && members.has(inode));
    // Skip the call of `hasOwnRoot`, which reads both mount tables again, in the usual case that all mounts are known.
    if (mounts.every(({ inode }) => isKnown(inode))) continue;
    const ignoresRun = root !== '' && !(await hasOwnRoot());
    await eachInTurns(mounts, ({ inode, path }) => {
      if (isKnown(inode)) return;
      // Skip the mounts of process 1 under /run, unless this agent is in a container. Under systemd the agent shares
      // /run with process 1, and knows them already. An agent with a /run of its own acts as a separate host.
      if (ignoresRun && path.startsWith('/run/')) return;
      // A mount that a later mount hides belongs to an enclosing host, and is skipped.
      const there = inodeOrProblem(`${root}${path}`);
      if (there === inode) paths.set(inode, `${root}${path}`);
      else if (typeof there === 'object') problems.set(inode, there.problem);
    });
  }
  const advice = closed.length > 0 ? '; run as root, with CAP_SYS_PTRACE' : '';
  for (const [inode, problem] of problems)
    if (!paths.has(inode) && !members.has(inode)) found.problems.push(`${problem}${advice}`);
  return paths;
}

/** Reads each namespace through one of its processes. Returns the inodes that need no further reading. */
async function readProcesses(
  { members, closed, own = '' }: Seen,
  paths: ReadonlyMap<string, string>,
  found: Found,
): Promise<ReadonlySet<string>> {
  const read = new Set([own]);
  const stats = new Set([netStatOf('self')]);
  const readOne = (pid: string, inode: string | undefined): void => {
    const stat = closed.length === 0 ? undefined : netStatOf(pid);
    if (inode === undefined ? stat !== undefined && stats.has(stat) : read.has(inode)) return;
    const texts = addressesOfProcess(pid);
    // Discard the result if the process has ended or changed its namespace meanwhile.
    if (namespaceOf(pid) !== inode) return;
    if (texts === undefined && machineNamespaces.isAbsent(`/proc/${pid}/net/stat`)) return;
    if (texts === undefined) found.problems.push(`/proc/${pid}/net cannot be read`);
    else found.addresses.push(...inUse(texts, pid, paths.get(inode ?? '')));
    stats.add(stat);
    if (inode !== undefined) read.add(inode);
  };
  await eachInTurns(members, ([inode, pids]) => {
    for (const pid of pids) if (!read.has(inode)) readOne(pid, inode);
  });
  await eachInTurns(closed, (pid) => readOne(pid, undefined));
  return read;
}

async function readPaths(all: readonly (readonly [string, string])[], found: Found): Promise<void> {
  let left = all;
  for (let tries = 1; left.length > 0; tries += 1) {
    const readings = await readMounted(left.map(([, path]) => path));
    left = left.filter(([inode, path], at) => {
      const reading = readings[at] ?? [];
      if (!('problem' in reading)) found.addresses.push(...inUse(reading, '', path));
      else if (inodeOrProblem(path) !== inode) return false;
      else if (tries < maxAttempts) return true;
      else found.problems.push(`${path} has no process and cannot be read (${reading.problem})`);
      return false;
    });
  }
}
