/**
 * Who had an address last. Clients such as nginx keep an address that they once resolved, so it should lead to the same
 * container again, or to none.
 *
 * A pool's `previous/` has a link from each such address to the keys of its holder's names, and one from each key back.
 * ADDs create them. The agent limits their number, and restores them after a reboot. They are only hints: a wrong or
 * missing link never causes a duplicate.
 */
import type { Address } from '../../address/types.ts';
import type { Files } from '../types.ts';
import { readLinkTarget } from './access.ts';
import { addressName, parseAddressName, poolPath, type RunPlace } from './paths.ts';

/** The path of a pool's `previous/`, or of one link in it. */
export function previousAddressPath(place: RunPlace, pool: string, name: string = ''): string {
  const path = `${place.boot}/pools/${pool}/previous`;
  return name === '' ? path : `${path}/${name}`;
}

/** The network under which `doctor` allocates the addresses of its packet probe. A probe leaves this record as it is. */
export const probeNetwork: string = 'hedgerow-probe';

/** The target of the link of an address whose holder had no known name. */
export const unnamedHolderKey = '-';

/** Splits the target of an address's link into keys. */
export function splitKeys(target: string | undefined): readonly string[] {
  return target === undefined || target === unnamedHolderKey ? [] : target.split(' ');
}

/** Records that the container with these keys has the address. Its earlier address stays remembered, for no key. */
export function rememberHolder(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
  keys: readonly string[],
): void {
  const name = addressName(address);
  relink(files, keys.join(' '), previousAddressPath(place, pool, name));
  for (const key of keys) relink(files, name, previousAddressPath(place, pool, key));
}

function relink(files: Files, target: string, path: string): void {
  if (files.symlink(target, path) !== 'EEXIST') return;
  files.unlink(path);
  files.symlink(target, path);
}

/** Forgets who had the address. */
export function forgetHolder(files: Files, place: RunPlace, pool: string, address: Address): void {
  files.unlink(previousAddressPath(place, pool, addressName(address)));
}

/** True if the address should go to another container only when nothing else is free. */
export function hasPreviousHolder(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
): boolean {
  return typeof files.lstat(previousAddressPath(place, pool, addressName(address))) !== 'string';
}

/** The address that the container with this key had last, unless another container has had it since. */
export function readPreviousAddress(
  files: Files,
  place: RunPlace,
  pool: string,
  key: string,
): Address | undefined {
  const name = readLinkTarget(files, previousAddressPath(place, pool, key));
  const address = name === undefined ? undefined : parseAddressName(name);
  const keys = address && splitKeys(readLinkTarget(files, previousAddressPath(place, pool, name)));
  return keys?.includes(key) ? address : undefined;
}

/** The order in which other containers take remembered addresses, as file names. */
export interface ReuseOrder {
  readonly released: readonly string[];
  /** The addresses that were in use before this boot. They follow all others. */
  readonly beforeBoot: readonly string[];
  /** True if the node has reserve, so that a short wait for a new block spares all of these addresses. */
  readonly hasReserve: boolean;
}

/** The path of the file in which the agent publishes a pool's `ReuseOrder`. */
export function reuseOrderPath(place: RunPlace, pool: string): string {
  return `${poolPath(place, pool)}/reuse`;
}

/** Formats the order as three lines. */
export function formatReuseOrder({ released, beforeBoot, hasReserve }: ReuseOrder): string {
  return `${released.join(' ')}\n${beforeBoot.join(' ')}\n${hasReserve ? 'reserve' : ''}\n`;
}

const maxReuseOrderBytes = 4 * 1024 * 1024;

/** Reads a pool's order. It is empty if the file cannot be read. */
export function readReuseOrder(files: Files, place: RunPlace, pool: string): ReuseOrder {
  const read = files.readText(reuseOrderPath(place, pool), maxReuseOrderBytes);
  const lines = typeof read === 'string' ? [] : read.text.split('\n');
  const [released = [], beforeBoot = []] = lines.map((line) => line.split(' ').filter(Boolean));
  return { released, beforeBoot, hasReserve: lines[2] === 'reserve' };
}
