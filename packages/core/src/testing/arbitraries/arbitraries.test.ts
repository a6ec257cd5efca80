// The generated values are valid, and fast-check can shrink them.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { enclosingPrefix, formatPrefix, parseCidr } from '../../address/index.ts';
import { fakeVerify } from '../../crypto/index.ts';
import { verifyRecord } from '../../entries/index.ts';
import { createView } from '../../ownership/index.ts';
import { checkPools } from '../../pool/index.ts';
import { checkFaults } from '../chance/index.ts';
import type { Script } from '../contract/index.ts';
import { allFaultEvents } from '../events/index.ts';
import { check, simulate } from '../run/index.ts';
import { address, faults, history, pool, pools, prefix, script } from './index.ts';

/** The smallest script that fast-check finds for a property that must fail. */
async function shrunkFailure(property: fc.Property<[Script]>, seed: number) {
  let smallest: Script | undefined;
  const recorder = () => ({
    onAllRunsComplete({ counterexample }: fc.RunDetails<[Script]>) {
      smallest = counterexample?.[0];
    },
  });
  const run = async () => await fc.assert(property, { seed, plugins: [recorder] });
  await expect(run).rejects.toThrow('Property failed');
  return smallest;
}

describe('generated', () => {
  it('addresses lie in the requested prefix, and prefixes are canonical', async () => {
    await fc.assert(
      fc.property(address({ within: ['10.1.0.0/24'] }), prefix(), (inside, any) => {
        expect(formatPrefix(enclosingPrefix(inside, 24))).toBe('10.1.0.0/24');
        expect(parseCidr(formatPrefix(any))).toEqual({ ok: true, value: any });
      }),
    );
  });

  it('pools are valid alone and together, and no larger than requested', async () => {
    await fc.assert(
      fc.property(pools({ blocks: 8 }), pool(), (together, alone) => {
        expect(checkPools(together)).toMatchObject({ ok: true });
        expect(checkPools([alone])).toMatchObject({ ok: true });
        for (const { blockLength, prefix: whole } of together) {
          expect(blockLength - Number(whole.split('/')[1])).toBeLessThanOrEqual(3);
        }
      }),
    );
  });

  it('histories contain active, disputed, pending and void records', async () => {
    const seen = new Set<string | undefined>();
    await fc.assert(
      fc.property(history({ pools: { a: '10.0.0.0/30' } }), ({ network, roots, records }) => {
        const view = createView({ network, roots });
        for (const record of records) {
          expect(verifyRecord(record, fakeVerify)).toBe(true);
          seen.add(view.assess(record));
          view.add(record);
        }
      }),
      { seed: 1 },
    );
    expect([...seen].sort()).toEqual(['active', 'disputed', 'pending', 'void']);
  });

  it('rates of faults stay within their bounds', async () => {
    await fc.assert(fc.property(faults(), (rates) => checkFaults(rates) === rates));
  });
});

describe('generated scripts', () => {
  it('run with generated pools without violating an invariant', async () => {
    const parts = [
      script({ nodes: 3, lastsMs: 60_000, actions: 8 }),
      pools({ blocks: 16 }),
    ] as const;
    await fc.assert(
      fc.property(...parts, (drawn, some) => {
        check({ script: drawn, pools: some, shrink: false });
      }),
      { numRuns: 6, seed: 3 },
    );
  });

  it('shrink to one event on one node when an invariant is violated', async () => {
    const never = () => [
      {
        invariant: 'P1',
        says: 'no agent is started twice',
        stepped: ({ life }: { readonly life: number }) => (life > 1 ? 'it was' : undefined),
      },
    ];
    const counterexample = await shrunkFailure(
      fc.property(script({ lastsMs: 60_000 }), (drawn) => {
        check({ script: drawn, checkers: never, shrink: false });
      }),
      5,
    );
    expect(counterexample).toMatchObject({
      nodes: 1,
      events: { actions: [{ atMs: 0, args: expect.arrayContaining([0]) }], net: [] },
    });
  });
});

describe('the workload of scripts', () => {
  const lastsMs = 20_000;
  const faultEvents = allFaultEvents.filter(({ name }) => name === 'partition');

  function allocatingNodes(drawn: Script, events = allFaultEvents): number {
    const names = new Set<string>();
    simulate(drawn, {
      pools: ['default=10.244.0.0/20'],
      faultEvents: events,
      untilMs: lastsMs - 1,
      checkers: () => [
        { invariant: 'P1', says: 'counts nodes', claimed: ({ name }) => void names.add(name) },
      ],
    });
    return names.size;
  }

  it('makes at least two nodes allocate in most runs with more than one node', async () => {
    const several = script({ nodes: 3, lastsMs }).filter(({ nodes }) => nodes > 1);
    const drawn = await fc.sample(several, { numRuns: 10, seed: 1 });
    expect(drawn.filter((each) => allocatingNodes(each) > 1).length).toBeGreaterThan(5);
  });

  it('runs beside chosen faults, and shrinks to one container on each of two nodes', async () => {
    const counterexample = await shrunkFailure(
      fc.property(
        script({ nodes: 2, actions: 12, lastsMs, faultEvents }),
        (drawn) => allocatingNodes(drawn, faultEvents) < 2,
      ),
      1,
    );
    const start = { name: 'add', args: [expect.any(Number), 1] };
    expect(counterexample?.events).toMatchObject({ actions: [start, start], net: [] });
  });

  it('counts towards the limit of actions, and can be turned off', async () => {
    const lists = async (workload: boolean) =>
      (await fc.sample(script({ actions: 5, faultEvents, workload }), { seed: 1 })).map(
        ({ events }) => events.actions ?? [],
      );
    expect(Math.max(...(await lists(true)).map(({ length }) => length))).toBe(5);
    expect(new Set((await lists(false)).flat().map(({ name }) => name))).toEqual(
      new Set(['partition']),
    );
  });
});
