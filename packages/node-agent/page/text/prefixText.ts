/** Says in one line what a place of the map is. Pure. */
import { bitsOf, covers, formatAddress, formatPrefix, type Prefix } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Snapshot } from '../../src/map/snapshot.ts';
import { plural } from '../../src/support/text.ts';
import { areasAt, type Block, type Scene, spareUseAt } from '../map/scene.ts';
import { nameOf } from './names.ts';

/** Formats a prefix, and omits the length for a single address. */
export function prefixText(place: Prefix): string {
  return place.length === bitsOf(place.family) ? formatAddress(place) : formatPrefix(place);
}

/** The owners of a place, each once. */
export function ownersAt(scene: Scene, place: Prefix): readonly MemberId[] {
  return [...new Set(areasAt(scene, place).map(({ owner }) => owner))];
}

/** The block that contains `place`. Undefined if `place` is larger than a block, or no usage was reported for it. */
export function blockAt({ blocks }: Scene, place: Prefix): Block | undefined {
  return blocks.find(({ prefix }) => covers(prefix, place));
}

/** True if a number of addresses is worth showing as a capacity. No host fills more, such as an IPv6 /64. */
export function canFill(usable: number): boolean {
  return usable <= 2 ** 32;
}

/** How a block is used. */
export function usageText({ use, isClosed, used, usable }: Block): string {
  if (use === 'reserve') return 'in reserve';
  if (use === 'resting') return 'in hold-down';
  const count = canFill(usable) ? `${used} of ${usable}` : used;
  return `${isClosed ? 'closed' : 'open'}, ${count} in use`;
}

/** `40 of 192 addresses in use, in 3 blocks`, or '' if none of the blocks is open. */
export function totalUsageText(blocks: readonly Block[]): string {
  const inUse = blocks.filter(({ use }) => use === 'committed');
  if (inUse.length === 0) return '';
  const used = inUse.reduce((sum, block) => sum + block.used, 0);
  const usable = inUse.reduce((sum, block) => sum + block.usable, 0);
  const count = canFill(usable) ? `${used} of ${usable} addresses` : plural(used, 'address');
  return `${count} in use, in ${plural(inUse.length, 'block')}`;
}

/** The blocks inside a place. */
export function blocksIn({ blocks }: Scene, place: Prefix): readonly Block[] {
  return blocks.filter(({ prefix }) => covers(place, prefix));
}

/** Describes a prefix in one line, such as `10.244.3.0/26 alder open, 12 of 64 in use`. */
export function describePlace(scene: Scene, snapshot: Snapshot, place: Prefix): string {
  const spareUse = spareUseAt(scene, place);
  if (spareUse !== undefined) return `${prefixText(place)}  ${spareUse}`;
  const owners = ownersAt(scene, place);
  const names = owners.slice(0, 3).map((owner) => nameOf(snapshot, owner));
  if (owners.length > names.length) names.push(`${owners.length - names.length} more`);
  const block = blockAt(scene, place);
  const use = block === undefined ? totalUsageText(blocksIn(scene, place)) : usageText(block);
  const isDisputed = areasAt(scene, place).some((area) => area.isDisputed);
  return [
    prefixText(place),
    names.join(', ') || 'no owner',
    ...(isDisputed ? ['disputed'] : []),
    ...(use === '' ? [] : [use]),
  ].join('  ');
}
