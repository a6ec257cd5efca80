// What a seed draws: each property of the pools and each caller on its own, and the order of the events.

import { Random } from '../../../packages/core/src/testing/chance/index.ts';

export const properties = [
  'range',
  'static',
  'sticky',
  'fallback',
  'quota',
  'disabled',
  'grown',
  'dualStack',
  'imported',
] as const;
type Property = (typeof properties)[number];

export const callers = ['plugin', 'library', 'docker'] as const;
export type CallerName = (typeof callers)[number];

export const nodeCount = 3;

/** `pick` is a fraction that selects among the containers or addresses that there are by then. */
export type Event =
  | {
      readonly kind: 'start';
      readonly caller: CallerName;
      readonly node: number;
      readonly name?: string;
      /** Requests an address. */
      readonly pick?: number;
    }
  | { readonly kind: 'end'; readonly pick: number }
  | { readonly kind: 'disable' | 'enable' | 'grow' };

export interface Scenario {
  readonly seed: number;
  readonly has: ReadonlySet<Property>;
  readonly events: readonly Event[];
}

const length = 30;

export function drawScenario(seed: number): Scenario {
  const random = new Random(seed);
  const randomBelow = (count: number) => random.below(count);
  const has = new Set(properties.filter(() => randomBelow(2) === 0));
  const events = Array.from({ length }, (): Event => {
    if (randomBelow(5) < 2) return { kind: 'end', pick: random.next() };
    const caller = callers[randomBelow(callers.length)] as CallerName;
    return {
      kind: 'start',
      caller,
      node: randomBelow(nodeCount),
      ...(randomBelow(3) > 0 && { name: `${caller}-${randomBelow(2)}` }),
      ...(randomBelow(5) === 0 && { pick: random.next() }),
    };
  });
  if (has.has('grown')) events.splice(randomBelow(length - 5), 0, { kind: 'grow' });
  if (has.has('disabled')) {
    const at = randomBelow(length - 10);
    events.splice(at + 6, 0, { kind: 'enable' });
    events.splice(at, 0, { kind: 'disable' });
  }
  return { seed, has, events };
}
