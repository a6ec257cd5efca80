/**
 * Decides which messages suffer network faults. The decision depends only on the seed, the sender, the receiver and the
 * message's number between them, so removing other events from a run does not change it.
 */
import type { Fates, Faults, NetFault, NetFaultKind } from '../contract/index.ts';
import { mixed } from './random.ts';

const kinds: readonly NetFaultKind[] = [
  'lose',
  'duplicate',
  'reorder',
  'delay',
  'delayHours',
  'staleReplay',
];
const maxDelayMs: Readonly<Record<NetFaultKind, number>> = {
  lose: 0,
  duplicate: 10_000,
  reorder: 5_000,
  delay: 60_000,
  delayHours: 3 * 3_600_000,
  staleReplay: 3 * 3_600_000,
};

/** Draws message faults at random, at the given rates. */
export function randomFates(seed: number, faults: Faults): Fates {
  const cumulativeRates: number[] = [];
  let sum = 0;
  for (const kind of kinds) {
    sum += (faults[kind] ?? 0) * 0x1_0000_0000;
    cumulativeRates.push(sum);
  }
  if (sum === 0) return { of: () => undefined };
  return {
    of(from, to, n) {
      const draw = mixed(seed, from, to, n);
      if (draw >= sum) return undefined;
      const kind = kinds[cumulativeRates.findIndex((bound) => draw < bound)] as NetFaultKind;
      const delayExponent = mixed(seed + 1, from, to, n) / 0x1_0000_0000;
      return { from, to, n, kind, byMs: Math.ceil(maxDelayMs[kind] ** delayExponent) };
    },
  };
}

/** Injects exactly the listed message faults. */
export function listedFates(list: readonly NetFault[]): Fates {
  const byKey = new Map(list.map((each) => [`${each.from} ${each.to} ${each.n}`, each]));
  if (list.length === 0) return { of: () => undefined };
  return { of: (from, to, n) => byKey.get(`${from} ${to} ${n}`) };
}
