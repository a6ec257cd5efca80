// The example for other people's programs works, and a promise of their own can be broken and shortened.
import { ViolationError } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { trial } from '../../examples/simulate.ts';

it('examples/simulate.ts finds and shortens what breaks a promise of its own', () => {
  let error: unknown;
  try {
    trial(-1);
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toBeInstanceOf(ViolationError);
  expect(error).toMatchObject({
    violation: { invariant: 'P1' },
    script: { nodes: 1, events: { actions: [], net: [], writeErrors: 0 } },
  });
});
