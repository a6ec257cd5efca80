import { expect, test } from 'vitest';
import { buildErrorAnswer } from './answer.ts';
import { cniError, errorCode } from './errors.ts';

test('cniError builds an error with the numeric code, the message and the details', () => {
  expect(cniError('tryAgain', 'no free address', 'add a node')).toEqual({
    ok: false,
    error: { code: 11, msg: 'no free address', details: 'add a node' },
  });
});

test("the plugin's own error codes are unique, and above the range that the CNI specification reserves", () => {
  const { version, environment, io, decode, config, tryAgain, notAvailable, limited, ...own } =
    errorCode;
  const known = { version, environment, io, decode, config, tryAgain, notAvailable, limited };
  expect(Object.values(known)).toEqual([1, 4, 5, 6, 7, 11, 50, 51]);
  expect(Object.values(own).filter((code) => code < 100)).toEqual([]);
  expect(new Set(Object.values(errorCode)).size).toBe(Object.keys(errorCode).length);
});

test('an error result has only the requested CNI version and the fields of the error', () => {
  const { error } = cniError('held', 'c1:eth0 already has 10.0.0.4', 'DEL first');
  expect(buildErrorAnswer('0.4.0', error)).toEqual({
    cniVersion: '0.4.0',
    code: 105,
    msg: 'c1:eth0 already has 10.0.0.4',
    details: 'DEL first',
  });
});
