/**
 * A claim's record lists the addresses that the claim may have. It is written before the address's entry, so any
 * process that finds it can undo the claim.
 *
 * It is a symlink with the target `<pool> <block> <address>,... <netns>`. If a namespace was mounted at `<netns>`,
 * `<device>:<inode>:<inode of the namespace> ` precedes that path.
 */
import type { Address, Prefix } from '../../address/types.ts';
import type { Files } from '../types.ts';
import { addressName, blockName, isPoolName, parseAddressName, parseBlockName } from './paths.ts';

/** Addresses that one claim may try. A symlink's target has room for them even with IPv6. */
export const maxCandidates = 16;

/** Longest path of a network namespace that a record keeps; a longer one is left out. */
const maxNetnsChars = 1024;

/**
 * The record that an ADD writes before it claims an address, so that another process can undo the claim after a crash.
 */
export interface ClaimRecord {
  readonly pool: string;
  readonly block: Prefix;
  /** The addresses that the claim may allocate, in the order in which it tries them. */
  readonly candidates: readonly Address[];
  /**
   * The path of the container's network namespace (`CNI_NETNS`), or ''. It shows later whether the container still
   * exists.
   */
  readonly netns: string;
  /** The identity of the namespace that the ADD found at `netns`. */
  readonly sight?: NamespaceSight;
}

/** A network namespace that is mounted under a name. */
export interface NamespaceSight {
  /** `device:inode` of the mount point's parent directory, which is the same in every mount namespace. */
  readonly directory: string;
  /** Inode of the namespace. */
  readonly inode: string;
}

export function formatRecord(record: ClaimRecord): string {
  const names = record.candidates.map(addressName).join(',');
  const netns = record.netns.length <= maxNetnsChars ? record.netns : '';
  const { sight } = record;
  const identityText =
    sight === undefined || netns === '' ? '' : `${sight.directory}:${sight.inode} `;
  return `${record.pool} ${blockName(record.block)} ${names} ${identityText}${netns}`;
}

/** Identifies the network namespace that is mounted at this path. Undefined if nothing is mounted there. */
export function identifyNamespace(files: Files, netns: string): NamespaceSight | undefined {
  const slash = netns.lastIndexOf('/');
  if (slash < 1) return undefined;
  const [netnsStat, parentStat] = [files.lstat(netns), files.lstat(netns.slice(0, slash))];
  if (typeof netnsStat === 'string' || typeof parentStat === 'string') return undefined;
  const [device, inode] = netnsStat.id?.split(':') ?? [];
  const directory = parentStat.id;
  // A mounted namespace has a different device than its parent directory.
  if (inode === undefined || directory === undefined || directory.startsWith(`${device}:`))
    return undefined;
  return { directory, inode };
}

const identityPattern = /^(\d+:\d+):(\d+) (\/.*)$/s;

/** Parses a symlink's target as a claim record. Undefined if it is malformed. */
export function parseRecord(target: string): ClaimRecord | undefined {
  const [pool = '', blockText = '', names = ''] = target.split(' ', 3);
  const block = parseBlockName(blockText);
  if (!isPoolName(pool) || block === undefined) return undefined;
  const candidates: Address[] = [];
  for (const name of names.split(',')) {
    const address = parseAddressName(name);
    if (address === undefined) return undefined;
    candidates.push(address);
  }
  const headLength = pool.length + blockText.length + names.length;
  const rest = target.slice(headLength + 3);
  const [, directory, inode, netns] = identityPattern.exec(rest) ?? [];
  if (directory === undefined || inode === undefined || netns === undefined)
    return { pool, block, candidates, netns: rest };
  return { pool, block, candidates, netns, sight: { directory, inode } };
}
