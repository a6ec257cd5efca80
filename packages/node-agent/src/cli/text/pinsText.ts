/** The text on the blocks that forgotten members pin, for `status` and `pool ls`. */
import type { PinStatus } from '../../contract/status.ts';
import { listed, plural, shortId } from '../../support/text.ts';

/** The most blocks to list for one member. */
const maxListed = 4;

/** Two lines: which blocks the member pins, and how to get them back. */
export function pinLines({ member, name, blocks, command }: PinStatus): readonly string[] {
  const prefixes = blocks.map(({ prefix }) => prefix);
  const who = name || shortId(member);
  return [
    `${who} was forgotten and still pins ${plural(blocks.length, 'block')}: ${listed(prefixes, maxListed)}`,
    `If its disk will never boot again, reuse them with: ${command}`,
  ];
}

/** The paragraph of `status`. Empty if no forgotten member pins a block. */
export function pinsText(pins: readonly PinStatus[]): readonly string[] {
  if (pins.length === 0) return [];
  return [['pinned blocks', ...pins.flatMap(pinLines).map((line) => `  ${line}`)].join('\n')];
}
