// The plugin's side of sticky names. The test writes the list of names in place of the agent.
import { expect, test } from 'vitest';
import { formatAddress, parseAddress, prefixOf } from '../../address/index.ts';
import { must } from '../../result.ts';
import { listObservedNames } from '../agent/observedNames.ts';
import { pod } from '../crash.fixture.ts';
import { type StickyNameLine, writeStickyNames } from '../messages/namesFile.ts';
import { type AddResult, createTestbed, smallPool } from '../testbed.ts';
import { nameKey } from './stickyLinks.ts';

const stickyMs = 600_000;
const vm = { stickyName: 'vm', isVm: true };
const key = nameKey(pod('any'), 'vm');

/** This node has .4 and .5 open. */
function node(line?: Partial<Omit<StickyNameLine, 'address'>> & { readonly at: string }) {
  const { pool, blocks } = smallPool('10.244.0.4/32', '10.244.0.5/32');
  const bed = createTestbed({
    pools: [{ pool: { ...pool, blockLength: 32, stickyMs }, blocks }],
    restMs: 30_000,
  });
  const usual = { key, untilMs: 0, state: 'used', node: 'birch' } as const;
  const lines = line ? [{ ...usual, ...line, address: must(parseAddress(line.at)) }] : [];
  writeStickyNames(bed.files, bed.place, pool.name, { seenAtMs: 0, lines });
  return { bed, seen: () => listObservedNames(bed.files, bed.place, pool.name) };
}

const text = (result: AddResult): string[] =>
  must(result).map(({ address }) => formatAddress(address));

test.each([
  [
    'used',
    'taken',
    'a container on host birch still uses it',
    'a live migration needs both agents',
  ],
  ['unreachable', 'not-here', 'host birch, is unreachable', 'forget it as `hedgerow doctor` says'],
  ['hold-down', 'not-here', 'the hold-down has not ended', 'hedgerow addr drop-name 10.244.0.9'],
  ['released', 'not-here', 'did not arrive from host birch', 'hedgerow status'],
] as const)(
  'a VM gets no other address while its sticky address on another node has the state %s',
  (state, code, why, advice) => {
    const { bed } = node({ at: '10.244.0.9', state });
    const error = {
      code,
      message: expect.stringContaining(why),
      advice: expect.stringContaining(advice),
    };
    expect(bed.add(pod('c1'), vm)).toMatchObject({ ok: false, error });
    expect(bed.add(pod('c2'), { stickyName: 'new' }).ok).toBe(true);
  },
);

test.each(['unreachable', 'hold-down'] as const)(
  'a sticky address with the state %s that is now excluded is replaced, unless a VM may still use it',
  (state) => {
    const add = (isVm: boolean, untilMs: number): AddResult => {
      const { bed } = node({ at: '10.244.0.9', state, untilMs });
      return bed.add(pod('c1'), { ...vm, isVm, excluded: [prefixOf('10.244.0.9/32')] });
    };
    expect(add(true, 0)).toMatchObject({ error: { code: 'not-here' } });
    expect(text(add(true, node().bed.nowMs() + stickyMs))).toEqual(['10.244.0.4']);
    expect(text(add(false, 0))).toEqual(['10.244.0.4']);
  },
);

test('a name whose sticky address has expired gets another free address', () => {
  const { bed } = node({ at: '10.244.0.9', state: 'released', untilMs: 1 });
  bed.advanceClock(2);
  expect(text(bed.add(pod('c1'), vm))).toEqual(['10.244.0.4']);
});

test('a sticky address that has moved to this node is allocated to other containers last', () => {
  const { bed } = node({ at: '10.244.0.4' });
  expect(text(bed.add(pod('c1')))).toEqual(['10.244.0.5']);
  expect(text(bed.add(pod('c2')))).toEqual(['10.244.0.4']);
});

test("a VM that is not yet in the agent's table gets its local address back, and its second pod is refused", () => {
  const { bed, seen } = node();
  bed.advanceClock(1);
  const first = text(bed.add(pod('c1'), vm));
  expect(seen()).toEqual([
    { pool: 'default', prefix: `${first}/32`, key, sinceMs: expect.any(Number) },
  ]);
  expect(bed.add(pod('c2'), vm)).toMatchObject({ error: { code: 'taken' } });
  bed.del(pod('c1'));
  expect(seen()).toMatchObject([{ key, releasedAtMs: expect.any(Number) }]);
  bed.advanceClock(31_000);
  expect(text(bed.add(pod('c3')))).not.toEqual(first);
  expect(text(bed.add(pod('c4'), vm))).toEqual(first);
});
