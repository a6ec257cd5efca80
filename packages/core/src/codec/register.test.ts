import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Change } from '../estate/changes.ts';
import type { Estate } from '../estate/types.ts';
import type { Accepted, Ask, Body, Cell } from '../register/index.ts';
import { headOf, seedBallot } from '../register/index.ts';
import { must } from '../result.ts';
import {
  ballot,
  cell,
  changes,
  estate,
  guardian,
  guardianSet,
  hash,
  member,
} from './estates.fixture.ts';
import { checkAcceptorRecord, checkVersioned, decodeMessage, encodeMessage } from './index.ts';
import { headFields, justification, message, messages, proof } from './messages.fixture.ts';

function sentAsWhole(sent: Cell<Estate>): Cell<Estate> {
  const ask: Ask<Estate, Change> = {
    type: 'accept',
    owner: sent.value.member,
    epoch: 1,
    ballot: seedBallot,
    digest: 'ab'.repeat(32),
    signature: new Uint8Array(64),
    body: { kind: 'whole', cell: sent },
  };
  const got = must(decodeMessage(encodeMessage({ type: 'register', ask })));
  if (got.type !== 'register' || got.ask.type !== 'accept' || got.ask.body.kind !== 'whole') {
    throw new Error('another message came back');
  }
  return got.ask.body.cell;
}

describe('a message about a register', () => {
  it.each(messages)('round-trips through the codec: %s', async (_name, arbitrary) => {
    await fc.assert(
      fc.property(arbitrary, (sent) => {
        expect(must(decodeMessage(encodeMessage(sent)))).toEqual(sent);
      }),
      { numRuns: 40 },
    );
  });

  it.each(Object.entries(changes))(
    'round-trips through the codec with a change of kind %s',
    async (_kind, arbitrary) => {
      await fc.assert(
        fc.property(arbitrary, hash, (sent, parent) => {
          const step = { changes: [sent], mark: '' };
          const body: Body<Estate, Change> = { kind: 'step', parent, step };
          const ask: Ask<Estate, Change> = {
            type: 'accept',
            owner: '12D3',
            epoch: 1,
            ballot: seedBallot,
            digest: parent,
            signature: new Uint8Array(64),
            body,
          };
          const got = must(decodeMessage(encodeMessage({ type: 'register', ask })));
          expect(got).toEqual({ type: 'register', ask });
        }),
        { numRuns: 30 },
      );
    },
  );

  it('preserves the head of the cell that it carries', async () => {
    await fc.assert(
      fc.property(cell, (sent) => {
        const got = sentAsWhole(sent);
        expect(headOf(got)).toEqual(headOf(sent));
        expect(headOf(sentAsWhole(got))).toEqual(headOf(sent));
      }),
      { numRuns: 200 },
    );
  });

  it('with corrupted bytes is refused or decodes to a valid message, and never throws', async () => {
    const mutated = fc
      .tuple(message, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 }))
      .map(([sent, edits]) => {
        const frame = Uint8Array.from(encodeMessage(sent));
        for (const [at, value] of edits) frame[at % frame.length] = value;
        return frame;
      });
    const truncated = fc.tuple(message, fc.nat()).map(([sent, at]) => {
      const frame = encodeMessage(sent);
      return frame.subarray(0, at % frame.length);
    });
    let passed = 0;
    await fc.assert(
      fc.property(fc.oneof(mutated, truncated), (frame) => {
        const decoded = decodeMessage(frame);
        if (decoded.ok) {
          passed += 1;
          expect(must(decodeMessage(encodeMessage(decoded.value)))).toEqual(decoded.value);
        } else expect(decoded.error.message).toMatch(/^a (malformed )?message/);
      }),
      { numRuns: 1000 },
    );
    expect(passed).toBeGreaterThan(0);
  });
});

describe('a stored register', () => {
  const accepted: fc.Arbitrary<Accepted<Estate>> = fc.record(
    { ...headFields, cell, grounds: justification },
    { requiredKeys: ['ballot', 'digest', 'signature', 'cell'] },
  );
  const stored = fc.record(
    {
      owner: member,
      guardian,
      set: guardianSet,
      previous: guardianSet,
      ready: fc.boolean(),
      promised: ballot,
      accepted,
      abstains: fc.string(),
      frozen: proof,
    },
    { requiredKeys: ['owner', 'guardian', 'set', 'previous', 'ready', 'promised'] },
  );

  it('passes validation unchanged', async () => {
    await fc.assert(
      fc.property(stored, ballot, estate, (record, at, own) => {
        expect(must(checkAcceptorRecord(structuredClone(record)))).toEqual(record);
        const value = { ballot: at, estate: own };
        expect(must(checkVersioned(structuredClone(value)))).toEqual(value);
      }),
      { numRuns: 100 },
    );
  });

  it('that is malformed is refused with the name of the invalid field', async () => {
    const [record] = await fc.sample(stored, { numRuns: 1, seed: 1 });
    expect(checkAcceptorRecord({ ...record, promised: 7 })).toMatchObject({
      error: { code: 'register-malformed', message: expect.stringMatching(/^promised: /) },
    });
    expect(checkVersioned({ ballot: seedBallot })).toMatchObject({
      error: { code: 'register-malformed', message: expect.stringMatching(/^estate: /) },
    });
  });
});
