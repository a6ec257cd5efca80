import { describe, expect, it } from 'vitest';
import { type Estate, firstEstate, type Holding } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
import { type BlockPhase, blockKey, createNode, type NodeState, sliceOf } from '../state/index.ts';
import { assertInvariants } from './applyIntents.ts';

const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' as const };

function holding(prefix: string, use: Holding['use'] = 'reserve'): Holding {
  return { pool: pool.name, prefix, version: 1, record: prefix, use };
}

function owning(...holdings: readonly Holding[]): Estate {
  return { ...firstEstate('a', []), holdings };
}

/** A node with this estate, and with one block in its run directory when a phase is given. */
function nodeWith(estate: Estate, phase?: BlockPhase): NodeState {
  const genesis = {
    cluster: 't',
    nonce: '0'.repeat(32),
    pools: [pool],
    founders: [],
    authorities: ['a'],
  };
  const register = { ballot: seedBallot, estate };
  const state = createNode({ member: 'a', genesis, register, store: 's' });
  const prefix = '10.0.0.0/26';
  if (phase === undefined) return state;
  sliceOf(state, 'blocks').blocks.set(blockKey(pool.name, prefix), {
    pool: pool.name,
    prefix,
    phase,
    openedAtMs: 0,
    isAwaited: false,
    usable: 62,
    used: 0,
    isCounted: true,
    emptySinceMs: undefined,
  });
  return state;
}

const sound = owning(holding('10.0.0.0/26', 'committed'), holding('10.0.1.0/24'));

describe('an estate', () => {
  it('with one open block and a reserve passes the invariant check', () => {
    expect(() => assertInvariants(nodeWith(sound, 'open'), sound)).not.toThrow();
  });

  it.each([
    ['of another member', { ...sound, member: 'b' }, 'another member'],
    ['in another family than its pool', owning(holding('fd00::/24')), 'in no pool'],
    ['with less than a block', owning(holding('10.0.1.0/27')), 'less than a block'],
    ['with a committed piece of two blocks', owning(holding('10.0.1.0/25', 'committed')), 'S4'],
    ['with overlaps', owning(holding('10.0.0.0/24'), holding('10.0.0.64/26')), 'overlap'],
  ])('%s fails the invariant check', (_what, estate, why) => {
    expect(() => assertInvariants(nodeWith(sound), estate)).toThrow(why);
    expect(() => assertInvariants(nodeWith(sound), estate)).toThrow('after a change');
    expect(() => assertInvariants(nodeWith(estate), sound)).toThrow('before a change');
  });
});

describe('a block in the run directory', () => {
  const without = owning(holding('10.0.1.0/24'));

  it.each<BlockPhase>(['opening', 'late', 'open', 'withdrawing'])(
    'must be committed in the phase %s',
    (phase) => {
      expect(() => assertInvariants(nodeWith(sound, phase), without)).toThrow('not committed');
    },
  );

  it.each<BlockPhase>(['found', 'closed', 'lost', 'withdrawn'])(
    'need not be committed in the phase %s',
    (phase) => {
      expect(() => assertInvariants(nodeWith(sound, phase), without)).not.toThrow();
    },
  );
});
