/** The text on the blocks that forgotten members pin, for `status`, `pool ls` and the live map. */
import type { PinStatus } from '../../contract/status.ts';
import { formatList, shortId } from '../../support/text.ts';

/** The most blocks to list for one member. */
const maxListedBlocks = 4;

/** Names a forgotten member. A replacement can have the same name, and may be the host that prints this. */
export function forgottenHostText({
  member,
  name,
}: {
  readonly member: string;
  readonly name?: string | undefined;
}): string {
  return name
    ? `an earlier host named ${name} (${shortId(member)})`
    : `the host ${shortId(member)}`;
}

/** Says which blocks the member pins, how to get them back, and the risk of that. */
export function pinAdvice({
  member,
  name,
  blocks,
}: PinStatus): Readonly<Record<'cause' | 'remedy' | 'risk', string>> {
  const prefixes = blocks.map(({ prefix }) => prefix);
  const hostText = forgottenHostText({ member, name }).replace(/^./, (first) =>
    first.toUpperCase(),
  );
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
