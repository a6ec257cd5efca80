// The limit on the number of members that a register exchanges grants with.
import { expect, it } from 'vitest';
import { type Estate, firstEstate, isTradedOut, mayTrade, mostTraded } from './index.ts';

/** Grant counters for `count` members, numbered from `from`. */
function dealings(from: number, count: number): Readonly<Record<string, number>> {
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [`m${from + at}`, 1]));
}

function dealt(taken: Estate['in'], given: Estate['out']): Estate {
  return { ...firstEstate('a', []), in: taken, out: given };
}

it.each([
  ['only donors', mostTraded, 0],
  ['only recipients', 0, mostTraded],
  ['donors and recipients', 1_000, mostTraded - 1_000],
])(
  'a register exchanges grants with a new member only while it is below its limit of partners, which are %s',
  (_, taken, given) => {
    const full = dealt(dealings(0, taken), dealings(taken, given));
    const less = dealt(
      dealings(1, Math.max(taken - 1, 0)),
      dealings(taken, taken === 0 ? given - 1 : given),
    );
    expect([isTradedOut(full), isTradedOut(less)]).toEqual([true, false]);
    expect([mayTrade(full, 'new'), mayTrade(less, 'new')]).toEqual([false, true]);
  },
);

it('a member that is both donor and recipient counts as one grant partner', () => {
  const half = mostTraded / 2;
  const both = dealt(dealings(0, half + 1), dealings(0, half + 1));
  expect(isTradedOut(both)).toBe(false);
  expect(isTradedOut(dealt(dealings(0, half + 1), dealings(1, mostTraded - 1)))).toBe(true);
});

it('a register at its partner limit still exchanges grants with existing donors and recipients', () => {
  const full = dealt(dealings(0, mostTraded), { old: 2 });
  expect([mayTrade(full, 'm0'), mayTrade(full, 'old'), mayTrade(full, 'new')]).toEqual([
    true,
    true,
    false,
  ]);
});
