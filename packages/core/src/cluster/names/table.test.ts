import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { maxNames } from '../../claims/messages/namesFile.ts';
import { encodeMessage } from '../../codec/index.ts';
import type { NameBinding } from '../contract/index.ts';
import type { NameState } from '../state/index.ts';
import { hashOfNameTable, mergeBindings } from './table.ts';

function tableOf(bindings: readonly NameBinding[]): NameState {
  const names = { bindings: new Map() } as NameState;
  mergeBindings(names, bindings);
  return names;
}

const binding = fc.record(
  {
    pool: fc.constant('default'),
    prefix: fc.constantFrom('10.0.0.2/32', '10.0.0.3/32'),
    version: fc.integer({ min: 1, max: 3 }),
    key: fc.constantFrom('', 'a', 'b'),
    sinceMs: fc.nat(2),
    releasedAtMs: fc.nat(2),
  },
  { requiredKeys: ['pool', 'prefix', 'version', 'key', 'sinceMs'] },
);

test('the order in which bindings arrive does not matter', async () => {
  await fc.assert(
    fc.property(fc.array(binding), (all) => {
      expect(hashOfNameTable(tableOf(all.toReversed()))).toBe(
        hashOfNameTable(tableOf([...all, ...all])),
      );
    }),
  );
});

test('a full table drops the address that was released first, and fits into one message', () => {
  const most = Number.MAX_SAFE_INTEGER;
  const all = Array.from({ length: maxNames + 1 }, (_, at) => ({
    pool: 'p'.repeat(63),
    prefix: `fd00:1111:2222:3333:4444:5555:6666:${(0x1000 + at).toString(16)}/128`,
    version: most,
    key: 'ffffffff',
    sinceMs: most,
    ...(at === 0 ? {} : { releasedAtMs: 1e12 + at }),
  }));
  const bindings = [...tableOf(all).bindings.values()];
  expect(bindings).toEqual(all.toSpliced(1, 1));
  expect(() => encodeMessage({ type: 'names', bindings })).not.toThrow();
});
