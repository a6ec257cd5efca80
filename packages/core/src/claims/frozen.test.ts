// Pauses each command before each of its file operations, while others run to completion or are killed.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { undoAllClaims } from './allocation/undo.ts';
import {
  createSmallOracle,
  initialSequences,
  interrupt,
  Killed,
  kill,
  names,
  type Oracle,
  pod,
  type Verb,
  verbs,
} from './crash.fixture.ts';
import { isHeld } from './layout/entry.ts';
import { claimsOf } from './layout/list.ts';
import type { AddResult } from './testbed.ts';

/** An ADD concurrent with an ADD or DEL of the same attachment, which the CNI specification forbids. */
function isForbidden(outer: Verb, inner: Verb): boolean {
  const [kind, name] = outer.split(' ');
  return name !== undefined && inner === `add ${name}` && (kind === 'del' || kind === 'add');
}

test('a command that pauses at any point while another runs never duplicates, wrongly releases or leaks an address', () => {
  let cases = 0;
  for (const first of initialSequences) {
    for (const outer of verbs) {
      for (const inner of verbs.filter((verb) => !isForbidden(outer, verb))) {
        for (let index = 0; ; index++) {
          const oracle = createSmallOracle(first);
          const reached = interrupt(oracle, outer, index, () => oracle.run(inner));
          oracle.repair();
          if (!reached) break;
          cases++;
        }
      }
    }
  }
  expect(cases).toBeGreaterThan(1000);
});

test('of two concurrent ADDs for one container, exactly one succeeds, and its addresses stay allocated until DEL', () => {
  for (let index = 0; ; index++) {
    const { bed } = createSmallOracle([]);
    const answers: AddResult[] = [];
    let count = 0;
    const files = bed.withHook(() => {
      if (count++ === index) answers.push(bed.add(pod('a')));
    });
    answers.push(bed.add(pod('a'), { files }));
    const given = answers.flatMap((answer) => (answer.ok ? [answer.value] : []));
    expect(given, `frozen before operation ${index}`).toHaveLength(1);
    for (const held of given.flat()) expect(isHeld(bed.files, bed.place, held)).toBe(true);
    expect(bed.del(pod('a'))).toBeUndefined();
    bed.sweep();
    expect(bed.leftoverPaths()).toEqual([]);
    if (count <= index) break;
  }
});

test('the addresses that a repeated ADD returns stay allocated, even if a killed DEL left a stale link', () => {
  for (let index = 0; ; index++) {
    const { bed } = createSmallOracle(['add a']);
    const claims = claimsOf(bed.files, bed.place, pod('a')) as readonly string[];
    undoAllClaims(bed.files, bed.place, pod('a'), claims);
    const answers: AddResult[] = [];
    let count = 0;
    const files = bed.withHook(() => {
      if (count++ === index) answers.push(bed.add(pod('a'), { repeat: 'answer' }));
    });
    answers.push(bed.add(pod('a'), { files }));
    const given = answers.flatMap((answer) => (answer.ok ? answer.value : []));
    const areHeld = given.map((held) => isHeld(bed.files, bed.place, held));
    expect([...new Set(areHeld)], `frozen before operation ${index}`).toEqual([true]);
    if (count <= index) break;
  }
});

test('an ADD that pauses while its attachment is deleted returns an address that it holds, or an error', () => {
  for (let index = 0; ; index++) {
    const oracle = createSmallOracle(['add b']);
    const reached = interrupt(oracle, 'add a', index, () => {
      oracle.run('del a');
      oracle.run('sweep');
      oracle.run('add c');
    });
    oracle.repair();
    if (!reached) break;
  }
});

test('an ADD that pauses while a DEL of its attachment is killed neither duplicates nor leaks an address', () => {
  for (let index = 0; ; index++) {
    let reached = false;
    for (let died = 0; ; died++) {
      let killed = false;
      const oracle = createSmallOracle([]);
      reached = interrupt(oracle, 'add a', index, () => {
        killed = kill(oracle, 'del a', died);
      });
      oracle.repair();
      if (!killed) break;
    }
    if (!reached) break;
  }
});

const verb = fc.constantFrom<Verb>(
  ...names.flatMap((name): Verb[] => [`add ${name}`, `del ${name}`]),
  'sweep',
);

interface Frozen {
  readonly verb: Verb;
  readonly index: number;
  readonly inner: readonly Frozen[];
  readonly killed: boolean;
}

/** Commands that pause at some operation, let others run (which may pause too), and then continue or are killed. */
function frozen(depth: number): fc.Arbitrary<Frozen> {
  return fc.record({
    verb,
    index: fc.nat(60),
    inner: depth === 0 ? fc.constant([]) : fc.array(frozen(depth - 1), { maxLength: 2 }),
    killed: fc.boolean(),
  });
}

function play(
  oracle: Oracle,
  { verb, index, inner, killed }: Frozen,
  busy: readonly string[],
): void {
  const name = verb.split(' ')[1];
  if (name !== undefined && busy.includes(name)) return;
  const now = name === undefined ? busy : [...busy, name];
  try {
    interrupt(oracle, verb, index, () => {
      for (const one of inner) play(oracle, one, now);
      if (killed) throw new Killed();
    });
  } catch (error) {
    if (!(error instanceof Killed)) throw error;
  }
  oracle.check();
}

test('no address is duplicated or leaked when commands pause inside one another or are killed', async () => {
  await fc.assert(
    fc.property(
      fc.array(frozen(2), { minLength: 1, maxLength: 6 }),
      fc.boolean(),
      (runs, counts) => {
        const oracle = createSmallOracle([], counts);
        for (const run of runs) play(oracle, run, []);
        oracle.repair();
      },
    ),
    { numRuns: 1000 },
  );
});
