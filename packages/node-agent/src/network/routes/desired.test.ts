import type { Ownership } from '@hedgerow/core/internal/ownership';
import { expect, test } from 'vitest';
import { desiredRoutes, routeProblems } from './desired.ts';

function piece(prefix: string, owner: string): Ownership {
  return { pool: 'p', prefix, owner, version: 1, record: '', disputed: false };
}

function desired(pieces: readonly Ownership[]) {
  const members = new Map([
    ['a', { nodeAddresses: ['192.0.2.1', '2001:db8::1'] }],
    ['b', { nodeAddresses: ['192.0.2.2'] }],
  ]);
  return desiredRoutes({ pools: ['p'], pieces: () => pieces }, members, 'me');
}

test("routes merge the adjacent prefixes of one owner, and omit this node's own", () => {
  const pieces = [
    piece('10.0.0.0/26', 'a'),
    piece('10.0.0.64/26', 'a'),
    piece('10.0.0.128/25', 'a'),
    piece('10.0.1.0/24', 'me'),
    piece('10.0.2.0/24', 'b'),
    piece('10.0.3.0/24', 'a'),
  ];
  expect(desired(pieces)).toEqual({
    routes: [
      { prefix: '10.0.0.0/24', via: '192.0.2.1' },
      { prefix: '10.0.3.0/24', via: '192.0.2.1' },
      { prefix: '10.0.2.0/24', via: '192.0.2.2' },
    ],
    unroutable: [],
  });
});

test('adjacent prefixes that do not form a larger prefix get separate routes', () => {
  const routes = desired([piece('10.0.1.0/24', 'a'), piece('10.0.2.0/24', 'a')]).routes;
  expect(routes.map((route) => route.prefix)).toEqual(['10.0.1.0/24', '10.0.2.0/24']);
});

test('a route uses a next hop of its own family, or is reported as unroutable', () => {
  const result = desired([piece('fd00::/65', 'a'), piece('fd00::8000:0:0:0/65', 'b')]);
  expect(result.routes).toEqual([{ prefix: 'fd00::/65', via: '2001:db8::1' }]);
  expect(result.unroutable).toEqual([
    {
      prefix: 'fd00::8000:0:0:0/65',
      owner: 'b',
      reason: expect.stringMatching(/^b announced no IPv6 host address: .*routes=none/),
    },
  ]);
});

test('the space of a member without an announcement is unroutable', () => {
  const { unroutable } = desired([piece('10.0.0.0/24', 'x')]);
  expect(unroutable).toMatchObject([{ reason: 'x has not announced its host address yet' }]);
});

test('the space of a revoked member gets no route', () => {
  const members = new Map([['a', { nodeAddresses: ['192.0.2.1'] }]]);
  const view = { pools: ['p'], pieces: () => [piece('10.0.0.0/24', 'a')] };
  expect(desiredRoutes(view, members, 'me', undefined, () => false)).toEqual({
    routes: [],
    unroutable: [
      { prefix: '10.0.0.0/24', owner: 'a', reason: expect.stringContaining('no longer a member') },
    ],
  });
});

test('a member whose host address another host has is reported as a route problem only while it is reachable', () => {
  const members = new Map([['a', { nodeAddresses: ['192.0.2.1'] }]]);
  const view = { pools: ['p'], pieces: () => [piece('10.0.0.0/24', 'a'), piece('fd00::/64', 'a')] };
  const { unroutable } = desiredRoutes(view, members, 'me', () => undefined);
  expect(routeProblems(unroutable, () => false)).toHaveLength(2);
  expect(routeProblems(unroutable, () => true)).toMatchObject([{ prefix: 'fd00::/64' }]);
});
