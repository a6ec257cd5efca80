import { prefixOf } from '@hedgerow/core/address';
import type { Fence } from '@hedgerow/core/internal/fence';
import type { Ownership } from '@hedgerow/core/internal/ownership';
import { expect, it } from 'vitest';
import { desiredState } from '../desiredState.ts';
import { testInputs } from '../testKernel.ts';

/** The routes of alder. birch owns 10.0.128.0/17, and its old subnet is 10.0.129.0/24. */
function routed(imported: string[], changes: object = {}, other: string[] = []) {
  const statement = { generation: 1, stage: 'imported', own: [prefixOf('10.0.129.0/24')] };
  const fence = {
    state: 'open',
    generation: 1,
    isOpenToAll: true,
    range: [prefixOf('10.0.0.0/16')],
    statements: new Map(imported.map((member) => [member, statement])),
    ...changes,
  } as unknown as Fence;
  const otherRoutes = other.map((prefix) => ({ prefix: prefixOf(prefix) }));
  const inputs = testInputs({ takeovers: new Map([['a', fence]]), otherRoutes });
  return desiredState(inputs).routes.map(({ prefix }) => prefix);
}

it("in a migration, a node routes a peer's former subnet only once both nodes have imported their addresses", () => {
  expect([[], ['alder'], ['birch']].flatMap((imported) => routed(imported))).toEqual([]);
  expect(routed(['alder', 'birch'])).toEqual(['10.0.129.0/24']);
});

it("before any import, a node already routes the space outside the migration's range", () => {
  expect(routed([], { range: [prefixOf('10.0.128.0/18')] })).toEqual(['10.0.192.0/18']);
});

it('in the migration of a pool that is in use, a node routes all space that the old network does not', () => {
  const other = ['10.0.192.0/18', '10.0.0.0/8'];
  expect(routed([], { isOpenToAll: false }, other)).toEqual(['10.0.128.0/18']);
});

it('a node does not route a pool that is in the view but serves no containers', () => {
  const pieces = (pool: string) => [
    { prefix: pool === 'vpn' ? '10.8.0.0/24' : '10.0.128.0/17', owner: 'birch' } as Ownership,
  ];
  const { routes } = desiredState(testInputs({ view: { pools: ['a', 'vpn'], pieces } }));
  expect(routes.map(({ prefix }) => prefix)).toEqual(['10.0.128.0/17']);
});
