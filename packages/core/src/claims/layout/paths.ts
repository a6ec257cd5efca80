/**
 * Every path of the run directory, and how its names are written and read.
 *
 * Names are checked before they become part of a path: nothing made here leaves its directory. The parsers return
 * undefined for any name that this module would not have written.
 *
 * IPv4 addresses are written unchanged. IPv6 addresses are written in their RFC 5952 text with `-` for each `:` and a
 * `0` before a leading one (`fd00::40` is `fd00--40`, `::1` is `0--1`), as in UNC names: no colon, which separates
 * container id and interface, and no leading hyphen, which a shell takes for an option.
 */

import { readAddress } from '../../address/address.ts';
import { formatAddress, parsePrefix } from '../../address/index.ts';
import type { Address, Prefix } from '../../address/types.ts';
import { memoized } from '../../memoized.ts';

/** The version of the run directory's layout. A program allocates only in a directory of its own version. */
export const layoutVersion = 3;

/** Longest file name on Linux, in bytes. */
export const maxNameBytes = 255;

/** Where claims of one boot of one node are kept. `boot` is the path `<run>/<boot id>`. */
export interface RunPlace {
  readonly root: string;
  readonly boot: string;
}

/** The directory that a block is in: `blocks` while it is open, and `draining` once it is closed to new allocations. */
export type Area = 'blocks' | 'draining';

const bootIdPattern = /^[0-9a-f][0-9a-f-]{7,63}$/;
const poolNamePattern = /^[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?$/;
const claimIdPattern = /^[0-9a-f]{16,64}$/;

/** The run directory's paths for one boot. Undefined if `bootId` (`/proc/sys/kernel/random/boot_id`) is malformed. */
export function runPlace(root: string, bootId: string): RunPlace | undefined {
  return bootIdPattern.test(bootId) ? { root, boot: `${root}/${bootId}` } : undefined;
}

/** True for a name that a pool may have; it is safe as part of a path. */
export function isPoolName(name: string): boolean {
  return poolNamePattern.test(name);
}

/** True for a claim id: 16 to 64 hex digits. */
export function isClaimId(name: string): boolean {
  return claimIdPattern.test(name);
}

/** An address as a file name. */
export function addressName(address: Address): string {
  const text = formatAddress(address);
  if (address.family === 4) return text;
  return (text.startsWith(':') ? `0${text}` : text).replaceAll(':', '-');
}

/** The address of a file name written by `addressName`. */
export function parseAddressName(name: string): Address | undefined {
  const address = readAddress(name.includes('-') ? name.replaceAll('-', ':') : name, name.length);
  return address && addressName(address) === name ? address : undefined;
}

/** A block as a file name: `<start>_<length>`. */
export function blockName(block: Prefix): string {
  if (lastBlockName?.block !== block)
    lastBlockName = { block, name: `${addressName(block)}_${block.length}` };
  return lastBlockName.name;
}

/** Caches the last result of `blockName`, which one claim needs about six times. */
let lastBlockName: { readonly block: Prefix; readonly name: string } | undefined;

/** The block of a file name written by `blockName`. */
export function parseBlockName(name: string): Prefix | undefined {
  return readBlockName(name);
}

const readBlockName = memoized(1024, (name): Prefix | undefined => {
  const parsed = parsePrefix(name.replaceAll('-', ':').replace('_', '/'));
  return parsed.ok && blockName(parsed.value) === name ? parsed.value : undefined;
});

/** The path of the agent's heartbeat file. It is outside the directory of any one boot. */
export function agentPath(root: string): string {
  return `${root}/agent.json`;
}

/** The path of a symlink whose target repeats the times in `agent.json`. */
export function heartbeatPath(place: RunPlace): string {
  return `${place.boot}/heartbeat`;
}

/** The directory with one subdirectory per pool. */
export function poolsPath(place: RunPlace): string {
  return `${place.boot}/pools`;
}

/** The directory of one pool. */
export function poolPath(place: RunPlace, pool: string): string {
  return `${place.boot}/pools/${pool}`;
}

/** Each directory on the path to a pool's open blocks, below this boot's directory. */
export function wayToBlocks(place: RunPlace, pool: string): readonly string[] {
  return [poolsPath(place), poolPath(place, pool), areaPath(place, pool, 'blocks')];
}

/** The path of the pool's definition. Without this file, the plugin allocates nothing from the pool. */
export function poolFilePath(place: RunPlace, pool: string): string {
  return `${poolPath(place, pool)}/pool.json`;
}

export function cursorPath(place: RunPlace, pool: string): string {
  return `${place.boot}/pools/${pool}/cursor`;
}

/** The directory of a pool's open blocks, or that of its closed ones, depending on `area`. */
export function areaPath(place: RunPlace, pool: string, area: Area): string {
  return `${place.boot}/pools/${pool}/${area}`;
}

/** The directory of a block, which has one subdirectory per allocated address. */
export function blockPath(place: RunPlace, pool: string, area: Area, block: Prefix): string {
  return `${place.boot}/pools/${pool}/${area}/${blockName(block)}`;
}

/** The directory with the markers of a pool's blocks: see `blockMarkers.ts`. */
export function markersPath(place: RunPlace, pool: string): string {
  return `${place.boot}/pools/${pool}/marks`;
}

/** The path of a block's marker, whether the block is open or closing: see `blockMarkers.ts`. */
export function markerPath(place: RunPlace, pool: string, block: Prefix): string {
  return `${markersPath(place, pool)}/${blockName(block)}`;
}

/** The path of a symlink whose target counts the block journal entries that the agent has written on this boot. */
export function notesPath(place: RunPlace): string {
  return `${place.boot}/notes`;
}

/** The directory of an allocated address. It contains one link, named after the claim. */
export function addressPath(
  place: RunPlace,
  pool: string,
  area: Area,
  block: Prefix,
  address: Address,
): string {
  return `${blockPath(place, pool, area, block)}/${addressName(address)}`;
}

/** The path of an address's cooldown marker, whose mtime is the time of the release. */
export function cooldownPath(place: RunPlace, pool: string, address: Address): string {
  return `${place.boot}/pools/${pool}/resting/${addressName(address)}`;
}

/** The directory with one subdirectory of attachments per network. */
export function attachmentsPath(place: RunPlace): string {
  return `${place.boot}/attachments`;
}

/**
 * The path of a sticky pool's `kept/` directory, or of one link in it. The links bind addresses to names: see
 * `stickyLinks.ts`.
 */
export function stickyPath(place: RunPlace, pool: string, name: string = ''): string {
  const path = `${place.boot}/pools/${pool}/kept`;
  return name === '' ? path : `${path}/${name}`;
}

/**
 * The path of the marker that no claim records were deleted, created with this boot's directory. If it is missing, an
 * entry without a record may belong to a running container. Its name is not a valid network name.
 */
export function recordsMarkerPath(place: RunPlace): string {
  return `${attachmentsPath(place)}/_complete`;
}

/**
 * The path of the marker that a network has had a directory. Networks with the longest names have no such marker,
 * because its file name would be too long.
 */
export function knownNetworkPath(place: RunPlace, network: string): string {
  return `${attachmentsPath(place)}/_.${network}`;
}

/** The file to which plugins append the duration of each ADD, if the agent has created it: see `AddNote`. */
export function addsPath(place: RunPlace): string {
  return `${place.boot}/adds`;
}

/** The directory in which plugins request blocks from the agent. */
export function wantedPath(place: RunPlace): string {
  return `${place.boot}/wanted`;
}

/** The default run directory of the agent and the plugin. */
export const defaultRunDir: string = '/run/hedgerow';

/** The 32-bit FNV-1a hash of a string, in hex. Use it only where a collision is harmless. */
export function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++)
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193) >>> 0;
  return hash.toString(16);
}
