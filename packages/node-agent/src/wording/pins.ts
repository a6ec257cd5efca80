/** The text on the blocks that forgotten members pin, for `status`, `pool ls` and the live map. */
import type { PinStatus } from '../contract/status.ts';
import { formatList, shortId } from '../support/text.ts';

/** The most blocks to list for one member. */
const maxListedBlocks = 4;

/** Says which blocks the member pins, how to get them back, and the risk of that. */
export function pinAdvice({
  member,
  name,
  blocks,
}: PinStatus): Readonly<Record<'cause' | 'remedy' | 'risk', string>> {
  const prefixes = blocks.map(({ prefix }) => prefix);
  // A replacement can have the same name, and may be the host that prints this.
  const hostText = name
    ? `An earlier host named ${name} (${shortId(member)})`
    : `The host ${shortId(member)}`;
  return {
    cause: `${hostText} was forgotten, and these addresses stay unused in case it boots again: ${formatList(prefixes, maxListedBlocks)}`,
    remedy: 'If its disk will never boot again, reuse them with:',
    risk: 'If it boots after that, two containers can get the same address.',
  };
}

/** The advice and its command as three lines. */
export function pinLines(pin: PinStatus): readonly string[] {
  const { cause, remedy, risk } = pinAdvice(pin);
  return [cause, `${remedy} ${pin.command}`, `Risk: ${risk}`];
}

/** The paragraph of `status`. Empty if no forgotten member pins a block. */
export function pinsText(pins: readonly PinStatus[]): readonly string[] {
  if (pins.length === 0) return [];
  return [
    ['addresses of forgotten hosts', ...pins.flatMap(pinLines).map((line) => `  ${line}`)].join(
      '\n',
    ),
  ];
}
