// Sticky names, compared with a model of who had which address, and killed at each file operation.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatAddress, parseAddress, prefixOf } from '../../address/index.ts';
import { must } from '../../result.ts';
import { drainBlock } from '../agent/publish.ts';
import { interrupt, kill, Oracle, pod, verbs } from '../crash.fixture.ts';
import type { Attachment } from '../layout/attachment.ts';
import { type AddResult, createTestbed, smallPool, smallPool6, type Testbed } from '../testbed.ts';

const restMs = 30_000;
const stickyMs = 600_000;

/** Eight addresses, which are kept for ten minutes. */
function sticky(countsLinks = true): Testbed {
  const { pool, blocks } = smallPool('10.244.0.4/30', '10.244.0.8/30');
  return createTestbed({ pools: [{ pool: { ...pool, stickyMs }, blocks }], restMs, countsLinks });
}

function text(result: AddResult): string {
  return must(result).map(({ address }) => formatAddress(address))[0] ?? '';
}

const named = (stickyName: string): { readonly stickyName: string } => ({ stickyName });

describe('a sticky name', () => {
  test('gets its address back under a new container id in the same network, while others get other addresses', () => {
    const bed = sticky();
    const first = text(bed.add(pod('c1'), named('lab/db-0')));
    const second = text(bed.add(pod('c2')));
    bed.del(pod('c1'));
    bed.del(pod('c2'));
    bed.advanceClock(restMs + 1);
    const elsewhere: Attachment = { ...pod('c3'), network: 'other' };
    const others = ['c4', 'c5', 'c6', 'c7', 'c8', 'c9'].map((id) => text(bed.add(pod(id))));
    expect([...others, text(bed.add(elsewhere, named('lab/db-0')))]).toContain(second);
    expect(text(bed.add(pod('c10'), named('lab/db-0')))).toBe(first);
  });

  test('loses its address when the pool has no other free one, or when the name expires', () => {
    const bed = sticky();
    const ids = ['1', '2', '3', '4', '5', '6', '7', '8'];
    const given = ids.map((id) => text(bed.add(pod(id), named(`lab/db-${id}`))));
    for (const id of ['3', '4']) bed.del(pod(id));
    expect(text(bed.add(pod('x')))).toBe(given[2]);
    // The address now belongs to its last user, and no longer to the first name.
    bed.del(pod('x'));
    expect(text(bed.add(pod('y'), named('lab/db-4')))).toBe(given[3]);
    bed.advanceClock(stickyMs);
    bed.sweep();
    expect(bed.files.tree().filter((path) => path.includes('/kept/'))).toHaveLength(2 * 7);
    expect(text(bed.add(pod('z'), { wait: () => false }))).toBe(given[2]);
  });

  test('does not get its address back if that is excluded or its block is closing', () => {
    const bed = sticky();
    const first = text(bed.add(pod('a'), named('db')));
    bed.del(pod('a'));
    const excluded = [{ ...must(parseAddress(first)), length: 32 }];
    const other = text(bed.add(pod('b'), { ...named('db'), excluded }));
    expect(other).not.toBe(first);
    bed.del(pod('b'));
    drainBlock(bed.files, bed.place, 'default', prefixOf('10.244.0.4/30'));
    expect(text(bed.add(pod('c'), named('db')))).toBe('10.244.0.8');
  });

  test('has no effect and leaves no files in a pool without sticky addresses', () => {
    const bed = createTestbed({ pools: [smallPool('10.244.0.4/30')], restMs: 0 });
    const given = ['a', 'b'].map((id) => {
      const address = text(bed.add(pod(id), named('db')));
      bed.del(pod(id));
      return address;
    });
    expect(new Set(given).size).toBe(2);
    expect(bed.files.tree().some((path) => path.includes('/kept'))).toBe(false);
  });
});

/** A named or unnamed container starts or stops, time passes, or a sweep runs. */
type Step = readonly ['add' | 'del' | 'pass' | 'sweep', number];

const steps = fc.array(
  fc.tuple(fc.constantFrom<Step[0]>('add', 'add', 'del', 'pass', 'sweep'), fc.nat(5)),
  { maxLength: 60, size: 'max' },
);

/** Four containers with sticky names, and two without. */
const names: readonly (string | undefined)[] = ['a', 'b', 'c', 'd', undefined, undefined];

test('in any sequence of ADD and DEL, no address is duplicated, and a name gets its address back unless another container used it', async () => {
  await fc.assert(
    fc.property(steps, fc.boolean(), (all, countsLinks) => {
      const bed = sticky(countsLinks);
      const live = new Map<number, { readonly id: string; readonly address: string }>();
      /** The model knows only the last user of each address, and the last address of each name. */
      const lastOf = new Map<string, number>();
      const had = new Map<number, { readonly address: string; untilMs: number }>();
      let count = 0;
      for (const [what, who] of all) {
        const running = live.get(who);
        if (what === 'pass') bed.advanceClock(20_000);
        else if (what === 'sweep') bed.sweep();
        else if (what === 'del' && running !== undefined) {
          expect(bed.del(pod(running.id))).toBeUndefined();
          live.delete(who);
          const last = had.get(who);
          if (last !== undefined) last.untilMs = bed.nowMs() + stickyMs;
        } else if (what === 'add' && running === undefined) {
          const name = names[who];
          const id = `c${count++}`;
          const address = text(bed.add(pod(id), name === undefined ? {} : named(name)));
          expect([...live.values()].map((each) => each.address)).not.toContain(address);
          const before = had.get(who);
          const isKept = before !== undefined && bed.nowMs() < before.untilMs;
          if (name !== undefined && isKept && lastOf.get(before.address) === who)
            expect(address).toBe(before.address);
          live.set(who, { id, address });
          lastOf.set(address, who);
          had.set(who, { address, untilMs: 0 });
        }
      }
    }),
    { numRuns: 150 },
  );
});

describe('with sticky names, at each file operation', () => {
  const small = (first: readonly (typeof verbs)[number][]): Oracle => {
    const pools = [smallPool('10.244.0.4/30', '10.244.0.8/30'), smallPool6('fd00::4/126')];
    const kept = pools.map(({ pool, blocks }) => ({ pool: { ...pool, stickyMs }, blocks }));
    const oracle = new Oracle(createTestbed({ pools: kept, restMs: 0 }), true);
    for (const verb of first) oracle.run(verb);
    return oracle;
  };
  /** `a` had its addresses before: its next ADD finds them by its name. */
  const before = [[], ['add a', 'del a'], ['add a', 'add b', 'del a']] as const;

  test('a killed command costs no container its address, and leaks no files', () => {
    let cases = 0;
    for (const first of before) {
      for (const verb of verbs) {
        for (let index = 0; ; index++) {
          const oracle = small(first);
          const killed = kill(oracle, verb, index);
          oracle.check();
          oracle.run('add c');
          oracle.repair();
          oracle.bed.advanceClock(stickyMs);
          oracle.bed.sweep();
          expect(oracle.bed.files.tree().filter((path) => /kept\/./.test(path))).toEqual([]);
          if (!killed) break;
          cases++;
        }
      }
    }
    expect(cases).toBeGreaterThan(200);
  });

  test('an ADD that pauses while another command runs causes no duplicate', () => {
    for (const other of ['add b', 'add c', 'del b', 'sweep', 'drain'] as const) {
      for (let index = 0; ; index++) {
        const oracle = small(['add a', 'add b', 'del a']);
        const isLonger = interrupt(oracle, 'add a', index, () => oracle.run(other));
        oracle.check();
        if (!isLonger) break;
      }
    }
  });
});
