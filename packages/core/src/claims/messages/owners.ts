/**
 * `owners`: which node owns which prefixes of a pool, as the agent last knew. It is a hint for messages, and safety
 * does not depend on it.
 *
 * Each line is `<prefix> <node>`, and the first match counts. The agent omits lines beyond the size limit. A third word
 * says why a requested block has not arrived, and the rest of the line gives details.
 */
import { contains, formatPrefix, parsePrefix } from '../../address/index.ts';
import type { Address, Prefix } from '../../address/types.ts';
import { poolPath, type RunPlace } from '../layout/paths.ts';
import type { FileError, Files } from '../types.ts';

/** Tells plugins the name of the node that owns a prefix. */
export interface OwnerHint {
  readonly prefix: Prefix;
  readonly name: string;
  /** Why that node has not granted this block, if a container has just requested an address of it. */
  readonly obstacle?: BlockObstacle['kind'];
  readonly detail?: BlockObstacle['detail'];
}

/** Why the block of a requested address is not open on this node. */
export interface BlockObstacle {
  /**
   * `idle`: the block is unused, but in cooldown. `pending`: the owner is reachable and has not refused. `refused`: the owner has another
   * reason. `requester`: this node cannot receive a block. `own`: the block is this node's.
   */
  readonly kind:
    | 'in-use'
    | 'idle'
    | 'hold-down'
    | 'unreachable'
    | 'pending'
    | 'refused'
    | 'requester'
    | 'own';
  /** Explains why the block is unavailable, as a clause for an error message. Another member may have written it. */
  readonly detail?: string;
}

/** The size limit of a pool's file of owner hints, which fits about 2,000 prefixes. */
export const maxOwnersBytes = 65_536;

/** Replaces the owner hints of a pool. Node names are truncated, and lose the characters that would break a line. */
export function writeOwners(
  files: Files,
  place: RunPlace,
  pool: string,
  owners: Iterable<OwnerHint>,
): FileError {
  let text = '';
  for (const { prefix, name, obstacle, detail } of owners) {
    const node = name.replace(/[^!-~]/g, '?').slice(0, 64);
    const words = [
      formatPrefix(prefix),
      node,
      obstacle,
      detail?.replace(/[^ -~]/g, '?').slice(0, 200),
    ];
    const line = `${words.filter((each) => each !== undefined).join(' ')}\n`;
    if (text.length + line.length > maxOwnersBytes) break;
    text += line;
  }
  return files.writeText(`${poolPath(place, pool)}/owners`, text);
}

/** The node that has the address, as far as the hints say. */
export function ownerHint(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
): string | undefined {
  const line = findOwnerLine(files, place, pool, address);
  return line?.obstacle === 'own' ? undefined : line?.name;
}

/** One parsed owner hint. `obstacle` and `detail` may be empty. */
export type OwnerLine = Readonly<Record<'name' | 'obstacle' | 'detail', string>>;

/**
 * Finds the first owner hint that covers the address. The result's `obstacle`, which says why the block is unavailable,
 * can be any string, because a newer agent may write values that this version does not know.
 */
export function findOwnerLine(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
): OwnerLine | undefined {
  const read = files.readText(`${poolPath(place, pool)}/owners`, maxOwnersBytes);
  if (typeof read === 'string') return undefined;
  for (const line of read.text.split('\n')) {
    const [cidr = '', name = '', obstacle = '', ...detail] = line.split(' ');
    const prefix = parsePrefix(cidr);
    if (prefix.ok && contains(prefix.value, address) && /^[!-~]{1,64}$/.test(name))
      return { name, obstacle, detail: detail.join(' ') };
  }
  return undefined;
}
