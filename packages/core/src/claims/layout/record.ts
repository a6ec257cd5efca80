/**
 * A claim's record: where its entry may be, written before the entry exists, so that whoever finds the
 * record can free what it led to. The target of one symlink: `<pool> <block> <address>,... <netns>`, and before the path of the namespace, where
 * one could be seen there, `<device>:<inode>:<inode of the namespace> `.
 */
import type { Address, Prefix } from '../../address/types.ts';
import type { Files } from '../types.ts';
import { addressName, blockName, isPoolName, parseAddressName, parseBlockName } from './paths.ts';

/** Addresses that one claim may try. A symlink's target has room for them even with IPv6. */
export const maxCandidates = 16;

/** Longest path of a network namespace that a record keeps; a longer one is left out. */
const maxNetnsChars = 1024;

/** What an ADD writes down before it takes an address, so that a later one can undo what it left. */
export interface ClaimRecord {
  readonly pool: string;
  readonly block: Prefix;
  /** In the order in which they are tried. */
  readonly candidates: readonly Address[];
  /** `CNI_NETNS` of the ADD, or '': tells later whether the container is still there. */
  readonly netns: string;
  /** Where the ADD saw that namespace. */
  readonly sight?: NamespaceSight;
}

/** A network namespace that is mounted under a name. */
export interface NamespaceSight {
  /** `device:inode` of the directory that has the name: it is the same one for all, whatever they have mounted. */
  readonly directory: string;
  /** Inode of the namespace. */
  readonly inode: string;
}

export function formatRecord(record: ClaimRecord): string {
  const names = record.candidates.map(addressName).join(',');
  const netns = record.netns.length <= maxNetnsChars ? record.netns : '';
  const { sight } = record;
  const seen = sight === undefined || netns === '' ? '' : `${sight.directory}:${sight.inode} `;
  return `${record.pool} ${blockName(record.block)} ${names} ${seen}${netns}`;
}

/** What can be seen of a namespace at this path. Nothing where a plain file lies there, or nothing does. */
export function sightOf(files: Files, netns: string): NamespaceSight | undefined {
  const slash = netns.lastIndexOf('/');
  if (slash < 1) return undefined;
  const [there, around] = [files.lstat(netns), files.lstat(netns.slice(0, slash))];
  if (typeof there === 'string' || typeof around === 'string') return undefined;
  const [device, inode] = there.id?.split(':') ?? [];
  const directory = around.id;
  // What is mounted is of another file system.
  if (inode === undefined || directory === undefined || directory.startsWith(`${device}:`))
    return undefined;
  return { directory, inode };
}

const seenShape = /^(\d+:\d+):(\d+) (\/.*)$/s;

/** The record of a symlink's target, or undefined when it is not one. */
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
  const before = pool.length + blockText.length + names.length;
  const rest = target.slice(before + 3);
  const [, directory, inode, netns] = seenShape.exec(rest) ?? [];
  if (directory === undefined || inode === undefined || netns === undefined)
    return { pool, block, candidates, netns: rest };
  return { pool, block, candidates, netns, sight: { directory, inode } };
}
