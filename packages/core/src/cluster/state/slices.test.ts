import { describe, expect, expectTypeOf, it } from 'vitest';
import { firstEstate } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
import { createNode, type NodeState, type StateSlices, sliceOf } from './index.ts';

/** True for two types between which the compiler sees no difference, `readonly` included. */
type IsSame<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/** Fields that an assignment may change. */
type Assignable<T> = {
  [Key in keyof T]-?: IsSame<Pick<T, Key>, Readonly<Pick<T, Key>>> extends true ? never : Key;
}[keyof T];

type Each<T> = T extends ReadonlyMap<string, infer Value> ? Value : never;

describe("a node's state", () => {
  it('is read-only at every depth for the compiler', () => {
    expectTypeOf<Assignable<NodeState>>().toBeNever();
    expectTypeOf<Assignable<NodeState['register']>>().toBeNever();
    expectTypeOf<Assignable<Each<NodeState['blocks']>>>().toBeNever();
    expectTypeOf<Assignable<Each<NodeState['recoveries']>>>().toBeNever();
    expectTypeOf<NodeState['blocks']>().not.toHaveProperty('set');
    expectTypeOf<NodeState['queue']>().not.toHaveProperty('push');
  });

  it('is writable through sliceOf, for the fields of that slice', () => {
    expectTypeOf<Assignable<StateSlices['blocks']>>().toEqualTypeOf<
      | 'quarantined'
      | 'isInDoubt'
      | 'withheld'
      | 'held'
      | 'cooldowns'
      | 'nextBlockRequest'
      | 'probesHoldDowns'
      | 'requestedInHoldDown'
    >();
    const genesis = {
      cluster: 't',
      nonce: '0'.repeat(32),
      pools: [],
      founders: [],
      authorities: [],
    };
    const register = { ballot: seedBallot, estate: firstEstate('a', []) };
    const state = createNode({ member: 'a', genesis, register, store: 's' });
    sliceOf(state, 'blocks').quarantined = true;
    expect(state.quarantined).toBe(true);
  });
});
