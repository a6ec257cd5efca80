import { expect, test } from 'vitest';
import { explainDialFailure, reasonOf } from './failures.ts';

class StreamResetError extends Error {
  override readonly name = 'StreamResetError';
}

test.each([
  [new Error('the stream broke'), 'the stream broke'],
  [new StreamResetError(), 'StreamResetError'],
  [new Error('', { cause: new Error('the host is off') }), 'the host is off'],
  [new Error(''), 'the connection ended without a reason'],
  [undefined, 'the connection ended without a reason'],
])('the connection error %s is reported with a readable reason', (error, reason) => {
  expect(reasonOf(error)).toBe(reason);
  expect(explainDialFailure(error, '/ip4/192.0.2.1/tcp/1').message).not.toContain('undefined');
});
