/** Reads which names use or have released sticky addresses on this node. Changes nothing. */
import { formatPrefix } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { isVmLauncher, stickyNameOf } from '../allocation/stickyNames.ts';
import { namesIn } from '../layout/access.ts';
import { addIdOf, outcomePath } from '../layout/addOutcome.ts';
import type { Attachment } from '../layout/attachment.ts';
import { blockAreas } from '../layout/entry.ts';
import { holderAt } from '../layout/list.ts';
import {
  addressName,
  areaPath,
  cooldownPath,
  parseBlockName,
  type RunPlace,
  stickyPath,
} from '../layout/paths.ts';
import { podOf } from '../layout/podName.ts';
import type { Files } from '../types.ts';

/** A single-address block that a container uses, or that a name has released. Times are wall-clock milliseconds. */
export interface ObservedBinding {
  readonly pool: string;
  readonly prefix: Cidr;
  /** The hash of the name; empty for a container without one. */
  readonly key: string;
  /** When the container got the address. */
  readonly sinceMs: number;
  /** When the address was released. Absent while the container uses it. */
  readonly releasedAtMs?: number;
  /** Identifies the VM whose pod uses the address. Absent if no VM's pod does. */
  readonly launcher?: { readonly vm: string; readonly network: string; readonly ifname: string };
}

/** Lists the names in a pool of single-address blocks. Ignores ADDs that have not been answered. */
export function listObservedNames(
  files: Files,
  place: RunPlace,
  pool: string,
): readonly ObservedBinding[] {
  const names = new Set(blockAreas.flatMap((area) => namesIn(files, areaPath(place, pool, area))));
  return [...names].sort().flatMap((name) => {
    const block = parseBlockName(name);
    return (block && readBlockBinding(files, place, pool, block)) ?? [];
  });
}

function readBlockBinding(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
): ObservedBinding | undefined {
  const address = { family: block.family, value: block.value };
  const holder = holderAt(files, place, { pool, block, address });
  // Read the ADD's outcome before the link in `kept/`. An ADD writes that link before it is marked as answered, so the
  // link then belongs to this container.
  const outcome =
    holder && files.readlink(outcomePath(place, holder.attachment, addIdOf(holder.claim)));
  const isUsed = typeof outcome === 'object' && outcome.target === 'answered';
  const path = stickyPath(place, pool, addressName(address));
  const [link, linkStat] = [files.readlink(path), files.lstat(path)];
  const launcher = holder && isUsed && launcherOf(files, place, holder.attachment);
  const location = { pool, prefix: formatPrefix(block), ...(launcher && { launcher }) };
  if (
    typeof link === 'string' ||
    typeof linkStat === 'string' ||
    !/^[0-9a-f]{1,8}$/.test(link.target)
  )
    return isUsed ? { ...location, key: '', sinceMs: 0 } : undefined;
  const binding = { ...location, key: link.target, sinceMs: wholeMs(linkStat.mtimeMs) };
  if (isUsed) return binding;
  const marker = files.lstat(cooldownPath(place, pool, address));
  return typeof marker === 'string'
    ? undefined
    : { ...binding, releasedAtMs: wholeMs(marker.mtimeMs) };
}

function launcherOf(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): ObservedBinding['launcher'] {
  const pod = podOf(files, place, attachment) ?? '';
  const vm = isVmLauncher(pod) ? stickyNameOf(pod) : undefined;
  return vm === undefined
    ? undefined
    : { vm, network: attachment.network, ifname: attachment.ifname };
}

function wholeMs(ms: number): number {
  return Math.max(0, Math.floor(ms));
}
