import { describe, expect, test } from 'vitest';
import { checkAccess, securityHeaders } from './guard.ts';

const token = 'a-token-that-is-long-enough-12345';
const ask = (url: string, host = '127.0.0.1:4711', method = 'GET') =>
  checkAccess({ url, host, method }, token, ['alder.example']);

describe('a map request with the token', () => {
  test.each([
    [`/${token}/`, '/'],
    [`/${token}/page.js`, '/page.js'],
    [`/${token}/v1/block?block=10.0.0.0%2F26`, '/v1/block?block=10.0.0.0%2F26'],
  ])('is admitted for the URL %s, and passed on as %s', (url, inside) => {
    expect(ask(url)).toEqual({ url: inside });
  });

  test('is redirected to add the trailing slash, which relative links need', () => {
    expect(ask(`/${token}`)).toMatchObject({ status: 308, redirectTo: `/${token}/` });
  });
});

test.each([
  '/',
  '',
  '/v1/status',
  `/${token}x/`,
  `/${token.slice(1)}/`,
  '//v1/status',
  `/x/${token}/`,
])('the map refuses %j, which does not start with the token', (url) => {
  expect(ask(url)).toMatchObject({ status: 403, message: expect.stringMatching(/logs it/) });
});

test.each(['POST', 'PUT', 'DELETE', 'OPTIONS', 'HEAD'])(
  'the map refuses the method %s',
  (method) => {
    expect(ask(`/${token}/v1/leave`, undefined, method)).toMatchObject({ status: 405 });
  },
);

describe("the map's protection against DNS rebinding", () => {
  test.each([
    'evil.example',
    'evil.example:4711',
    '',
    'localhost.evil.example',
    '127.0.0.1.evil.example',
  ])('refuses the Host header %j, even with the token', (host) => {
    expect(ask(`/${token}/`, host)).toMatchObject({ status: 421 });
  });

  test.each(['localhost:4711', 'LOCALHOST', '[::1]:4711', '192.0.2.7', 'Alder.example:80'])(
    'accepts the Host header %j',
    (host) => {
      expect(ask(`/${token}/`, host)).toEqual({ url: '/' });
    },
  );
});

test("the map's headers forbid foreign scripts, framing and referrers", () => {
  const policy = securityHeaders['content-security-policy'] ?? '';
  expect(policy).toMatch(/default-src 'none'.*frame-ancestors 'none'/);
  expect(policy).not.toMatch(/unsafe|\*|http/);
  expect(securityHeaders['referrer-policy']).toBe('no-referrer');
});
