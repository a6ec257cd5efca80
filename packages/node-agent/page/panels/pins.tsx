/** The pinned blocks of the shown pool, in the words of `hedgerow status`. */
import type { PinRow, Snapshot } from '../../src/map/snapshot.ts';
import { pinAdvice } from '../../src/member/wording/pins.ts';
import { formatList, plural } from '../../src/support/text.ts';
import { nameOf } from '../text/names.ts';

/** The pins of more other hosts than this are folded away at first. */
const maxExpandedPins = 4;

export function Pins({ snapshot, pool }: { readonly snapshot: Snapshot; readonly pool: string }) {
  const pins = Object.values(snapshot.pins)
    .map((pin) => ({ ...pin, blocks: pin.blocks.filter((block) => block.pool === pool) }))
    .filter(({ blocks }) => blocks.length > 0);
  if (pins.length === 0) return null;
  const isPeerPin = (pin: PinRow): boolean =>
    !('command' in pin) && snapshot.members[pin.member]?.health !== 'here';
  const peerPins = pins.filter(isPeerPin);
  return (
    <section class="pins">
      <h2>Pinned blocks</h2>
      {pins
        .filter((pin) => !isPeerPin(pin))
        .map((pin) => (
          <Pin key={pin.member} pin={pin} />
        ))}
      {peerPins.length > 0 && (
        <details open={peerPins.length <= maxExpandedPins}>
          <summary>Pinned by {plural(peerPins.length, 'other host')}</summary>
          {peerPins.map((pin) => (
            <p key={pin.member}>
              {nameOf(snapshot, pin.member)}: {prefixesOf(pin)}
            </p>
          ))}
        </details>
      )}
    </section>
  );
}

function Pin({ pin }: { readonly pin: PinRow }) {
  if (!('command' in pin))
    return <p>This host can use these addresses even if it boots alone: {prefixesOf(pin)}</p>;
  const { cause, remedy, risk } = pinAdvice(pin);
  return (
    <>
      <p>{cause}</p>
      <p>
        {remedy} <kbd>{pin.command}</kbd>
      </p>
      <p class="risk">Risk: {risk}</p>
    </>
  );
}

function prefixesOf({ blocks }: PinRow): string {
  return formatList(blocks.map(({ prefix }) => prefix));
}
