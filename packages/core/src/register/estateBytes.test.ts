import { encode } from 'cborg';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { equalBytes, toHex } from '../crypto/bytes.ts';
import type { Estate, Holding } from '../estate/types.ts';
import { estateBytes } from './estateBytes.ts';

const text = fc.string({ maxLength: 80 });
const counters = fc.dictionary(fc.string({ minLength: 1, maxLength: 12 }), fc.nat());

const holding = fc.record({
  pool: text,
  prefix: fc.nat(1 << 20).map((at) => `2001:db8::${at.toString(16)}/128`),
  version: fc.nat(),
  record: text,
  use: fc.constantFrom<Holding['use']>('reserve', 'committed', 'resting'),
});

const estate: fc.Arbitrary<Estate> = fc.record(
  {
    member: text,
    holdings: fc.array(holding, { maxLength: 300, size: 'max' }),
    out: counters,
    in: counters,
    outbox: fc.constant([]),
    guardians: fc.record({ epoch: fc.nat(), members: fc.constant([]) }),
    bootNonce: text,
    sealed: fc.constant<true>(true),
  },
  { requiredKeys: ['member', 'holdings', 'out', 'in', 'outbox', 'guardians', 'bootNonce'] },
);

it('estateBytes equals canonical CBOR, also when it reuses cached holdings', async () => {
  await fc.assert(
    fc.property(estate, (value) => {
      const whole = toHex(encode(['hedgerow/estate/1', value]));
      expect(toHex(estateBytes(value))).toBe(whole);
      // This time, each holding comes from the cache.
      expect(toHex(estateBytes({ ...value }))).toBe(whole);
    }),
    { numRuns: 60 },
  );
});

it('estateBytes reflects changes of the outbox and the guardians', () => {
  const [first, second] = [1, 2].map((at) => ({ record: { signature: Uint8Array.of(at) } }));
  for (const [epoch, outbox] of [[first], [first, second], [second], []].entries()) {
    const value = { outbox, guardians: { epoch, members: [] } } as unknown as Estate;
    expect(toHex(estateBytes(value))).toBe(toHex(encode(['hedgerow/estate/1', value])));
  }
});

it('estateBytes writes the right CBOR array header for 0 to 65,536 holdings', () => {
  for (const count of [0, 1, 23, 24, 255, 256, 65_535, 65_536]) {
    const piece: Holding = { pool: 'p', prefix: '::/0', version: 1, record: 'r', use: 'reserve' };
    const holdings = Array.from({ length: count }, () => piece);
    const value = { member: 'm', holdings } as unknown as Estate;
    const whole = encode(['hedgerow/estate/1', value]);
    expect(equalBytes(estateBytes(value), whole)).toBe(true);
  }
});
