import { ok, type Result, refuse } from '@hedgerow/core';
import { expect, test } from 'vitest';
import { joinWithRetries } from './joining.ts';

/** Tries to join with these tokens. The join succeeds once `refusals` are used up. */
async function tried(
  tokens: readonly Result<string>[],
  refusals: readonly string[],
  isFile = true,
) {
  const [given, told, left] = [[...tokens], [] as string[], [...refusals]];
  const result = await joinWithRetries({
    token: async () => (given.length > 1 ? given.shift() : given[0]) as Result<string>,
    isFile,
    join: async (token) => {
      const code = left.shift();
      return code === undefined ? ok(token) : refuse(code, `${code} of ${token}`);
    },
    onFirstRetry: (why) => told.push(why),
    waitMs: 10_000,
    retryDelayMs: 1,
  });
  return { result, told, left };
}

test('join waits until the token file exists and a member answers, and prints one waiting message', async () => {
  const missing = refuse('token-file', 'no file');
  const { result, told } = await tried([missing, missing, ok('good')], ['refused', 'no-answer']);
  expect(result).toEqual(ok('good'));
  expect(told).toEqual(['no file']);
});

test('join rereads a token file after an expired token, but fails if the token was an argument', async () => {
  const tokens = [ok('old'), ok('new')];
  expect(await tried(tokens, ['token-expired'])).toMatchObject({ result: ok('new') });
  const refused = await tried(tokens, ['token-expired'], false);
  expect(refused.result).toMatchObject({ error: { code: 'token-expired' } });
});

test('join does not retry a permanent failure', async () => {
  const { result, told, left } = await tried([ok('good')], ['state-used', 'refused']);
  expect(result).toMatchObject({ error: { code: 'state-used' } });
  expect([told, left]).toEqual([[], ['refused']]);
});

test('join retries a member that is too busy to answer, even without a waiting time', async () => {
  const answers = ['no-answer', 'not-hedgerow', 'failed'];
  const join = async () => {
    const code = answers.shift();
    return code === undefined ? ok('joined') : refuse(code, code);
  };
  const rest = { isFile: false, join, onFirstRetry: () => undefined, waitMs: 0, retryDelayMs: 1 };
  expect(await joinWithRetries({ token: async () => ok('good'), ...rest })).toEqual(ok('joined'));
});

test('join returns the last refusal at its timeout', async () => {
  const join = async () => refuse('refused', 'nobody listens');
  const rest = { isFile: false, join, onFirstRetry: () => undefined, waitMs: 20, retryDelayMs: 5 };
  expect(await joinWithRetries({ token: async () => ok('good'), ...rest })).toMatchObject({
    error: { code: 'refused' },
  });
});
