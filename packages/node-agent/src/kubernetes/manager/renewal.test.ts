import { expect, test } from 'vitest';
import { allSponsorsUnreachable, hasMovedSponsor, isRenewalDue } from './renewal.ts';

const dayMs = 86_400_000;
const token = (...named: readonly string[]) => ({
  dial: named.map((member) => `/ip4/192.0.2.1/tcp/4710/p2p/${member}`),
  invitation: { expiresAtMs: 30 * dayMs },
});
const operator = (member: string) =>
  ({ member, name: member, role: 'operator', connected: true, isGone: false }) as const;

test('a token is renewed after an hour, or after half of its lifetime if that is sooner', () => {
  expect(isRenewalDue(token(), [], 30 * dayMs, 3_599_000)).toBe(false);
  expect(isRenewalDue(token(), [], 30 * dayMs, 3_601_000)).toBe(true);
  expect(isRenewalDue(token(), [], 60_000, 30 * dayMs - 31_000)).toBe(false);
  expect(isRenewalDue(token(), [], 60_000, 30 * dayMs - 29_000)).toBe(true);
});

test('a token is renewed only if a new one would name more reachable sponsors', () => {
  const isDue = (named: readonly string[], others: Parameters<typeof isRenewalDue>[1]): boolean =>
    isRenewalDue(token(...named), others, 30 * dayMs, 0);
  const [a, b, c, d] = [operator('A'), operator('B'), operator('C'), operator('D')];
  expect(isDue([], [a])).toBe(true);
  expect(isDue(['A', 'B', 'C'], [a, b, c, d])).toBe(false);
  expect(isDue(['A', 'B', 'C'], [{ ...a, connected: false }, b, c, d])).toBe(true);
  expect(isDue(['A', 'B'], [{ ...a, connected: false }, b])).toBe(false);
  expect(
    isDue(
      [],
      [
        { ...a, role: 'member' },
        { ...b, isGone: true },
        { ...c, name: '' },
      ],
    ),
  ).toBe(false);
});

test('a token counts as stale only if every member that it names is unreachable', () => {
  const members = [{ ...operator('A'), connected: false }, operator('B')];
  expect(allSponsorsUnreachable(token('A'), members)).toBe(true);
  expect(allSponsorsUnreachable(token('A', 'B'), members)).toBe(false);
});

test('a token is outdated once a reachable sponsor no longer has any of the addresses that the token lists', () => {
  const at = (...hosts: readonly string[]) => ({
    ...operator('A'),
    dial: hosts.map((host) => `/ip4/${host}/tcp/4710`),
  });
  expect(hasMovedSponsor(token('A'), [at('192.0.2.9')])).toBe(true);
  expect(hasMovedSponsor(token('A'), [at('192.0.2.9', '192.0.2.1')])).toBe(false);
  expect(hasMovedSponsor(token('A'), [{ ...at('192.0.2.9'), connected: false }])).toBe(false);
  expect(hasMovedSponsor(token('B'), [at('192.0.2.9')])).toBe(false);
});
