// Draws the rows of the matrix, so that every pair of firewall, underlay and runtime occurs.

import { Random } from '@hedgerow/core/internal/testing/chance';
import { type FirewallName, firewalls } from '../packages/firewalls.ts';
import { shuffled } from '../support/shuffled.ts';
import { type BreakageName, breakages } from './breakages.ts';
import { type RuntimeName, runtimes } from './runtimes.ts';
import { type UnderlayName, underlays } from './underlays.ts';

/** One combination to test. */
export interface Row {
  readonly firewall: FirewallName;
  readonly underlay: UnderlayName;
  readonly runtime: RuntimeName;
  readonly breakage: BreakageName;
  /** Whether `doctor` looks for the breakage from the founder, or from the host that joined. */
  readonly isFounderLocal: boolean;
}

const cyclic = <T>(items: readonly T[], at: number): T => items[at % items.length] as T;

function draw(random: Random): readonly Row[] {
  const names = <Name extends string>(table: Record<Name, unknown>): Name[] =>
    shuffled(Object.keys(table) as Name[], random);
  const [underlayOrder, runtimeOrder] = [names(underlays), names(runtimes)];
  return names(firewalls).flatMap((firewall, round) => {
    const breakageOrder = names(breakages);
    // The runtimes shift one place further in each round than the underlays, so each underlay meets them all.
    return underlayOrder.map((_, at) => ({
      firewall,
      underlay: cyclic(underlayOrder, at + round),
      runtime: cyclic(runtimeOrder, at + 2 * round),
      breakage: cyclic(breakageOrder, at),
      isFounderLocal: random.chance(0.5),
    }));
  });
}

/**
 * On an IPv6-only host, Docker containers reach the server through a network of Docker's own. Hedgerow neither restores that
 * network's rules after a reload that flushes them, nor checks its way out.
 */
function dependsOnDockerRules({ firewall, underlay, runtime, breakage }: Row): boolean {
  if (underlay !== 'ipv6-only' || runtime !== 'docker') return false;
  return firewalls[firewall].flushes || breakage === 'way-out';
}

/** Returns one row for each firewall and underlay. Each breakage meets each firewall. */
export function drawRows(seed: number): readonly Row[] {
  if (!Number.isSafeInteger(seed)) throw new Error('MATRIX_SEED must be an integer');
  const random = new Random(seed);
  for (;;) {
    const rows = draw(random);
    if (!rows.some(dependsOnDockerRules)) return rows;
  }
}
