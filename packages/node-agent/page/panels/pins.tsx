/** The pinned blocks of the shown pool, in the words of `hedgerow status`. */
import type { PinRow, Snapshot } from '../../src/api/map/snapshot.ts';
import { listed } from '../../src/support/text.ts';
import { pinLines } from '../../src/wording/pins.ts';

export function Pins({ snapshot, pool }: { readonly snapshot: Snapshot; readonly pool: string }) {
  const pins = Object.values(snapshot.pins)
    .map((pin) => ({ ...pin, blocks: pin.blocks.filter((block) => block.pool === pool) }))
    .filter(({ blocks }) => blocks.length > 0);
  if (pins.length === 0) return null;
  return (
    <section class="pins">
      <h2>Pinned blocks</h2>
      {pins.flatMap((pin) => linesOf(pin).map((line) => <p key={pin.member + line}>{line}</p>))}
    </section>
  );
}

function linesOf(pin: PinRow): readonly string[] {
  if ('command' in pin) return pinLines(pin);
  const prefixes = listed(pin.blocks.map(({ prefix }) => prefix));
  return [`This host can use these addresses even if it boots alone: ${prefixes}`];
}
