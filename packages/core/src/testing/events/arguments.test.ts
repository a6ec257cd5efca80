// Events draw their arguments within the documented bounds, and `action` maps named arguments to positions.
import { describe, expect, it } from 'vitest';
import { Random } from '../chance/index.ts';
import { action, actionText, allFaultEvents, survivableFaultEvents } from './index.ts';

const events = [
  ...allFaultEvents.map((event) => ['all', event.name, event] as const),
  ...survivableFaultEvents.map((event) => ['survivable', event.name, event] as const),
];

describe('the arguments of simulator events', () => {
  it.each(events)(
    'in the list "%s", are drawn by the event %s within its documented bounds',
    (_, __, { args = [], draw }) => {
      const random = new Random(1);
      const most = args.map(() => 0);
      for (let each = 0; each < 500; each += 1) {
        const drawn = draw(random);
        expect(drawn.length).toBeLessThanOrEqual(args.length);
        for (const [at, value] of drawn.entries()) {
          const { least = 0, most: bound = 0 } = args[at] ?? {};
          if (value < least || value > bound) expect(`${value}`).toBe(`${least} to ${bound}`);
          most[at] = Math.max(most[at] ?? 0, value);
        }
      }
      // No bound is far from what is drawn.
      for (const [at, { most: bound }] of args.entries())
        expect(most[at]).toBeGreaterThanOrEqual(bound * 0.7);
    },
  );
});

describe('a scripted action with named arguments', () => {
  it('puts each in its position, and defaults omitted ones to their minimum', () => {
    expect(action(5, 'crash', { node: 2, losesUnflushed: true })).toEqual({
      atMs: 5,
      name: 'crash',
      args: [2, 0, 10, 1],
    });
    expect(action(0, 'partition', { apart: [0, 2], lastsMs: 9 }).args).toEqual([0, 9, 0, 5]);
  });

  it('is refused with an explanation if a name or a value is invalid', () => {
    expect(() => action(0, 'crush' as 'crash')).toThrow(
      /no event is named crush: add, del, .*crash/,
    );
    expect(() => action(0, 'crash', { lastsMs: 1 })).toThrow(
      'crash has no argument lastsMs: it has node, downMs, losesUnflushed',
    );
    expect(() => action(0, 'crash', { downMs: 0.5 })).toThrow('downMs of crash is 0.5');
    expect(() => action(0, 'partition', { apart: [60] })).toThrow('60 is not the number of a node');
  });

  it('is printed with its argument names', () => {
    const text = actionText(action(12_000, 'crash', { node: 1, downMs: 500 }));
    expect(text).toBe('12.000s crash node=1 downMs=500 losesUnflushed=0');
    expect(actionText({ atMs: 0, name: 'deploy', args: [4] })).toBe('0.000s deploy 4');
  });
});
