import { beforeEach, describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { firstEstate } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { leastRestMs } from '../blocks/index.ts';
import { connected, disconnected, estranged } from '../members/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode, sliceOf, stateOf } from '../state/index.ts';
import { onStillHeard, onStillUsed, tellStillHeard, tellStillUsed } from './stillHeard.ts';

const [owner, here, other, early, late] = ['x', 'h', 'z', 'early', 'late'];
const key = 'default 10.0.0.0/26';
const nowMs = 1_000_000;
/** Who ever kept the register of the owner. */
let kept = new Set<string>();
let turn: Turn;

beforeEach(() => {
  const authorities = [here];
  const founders = [{ member: owner, prefixes: [] }];
  const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders, authorities };
  const register = { ballot: seedBallot, estate: firstEstate(here, []) };
  const verify = fakeVerify;
  const ledger = createLedger({ network: 'n', roots: [], verify, trust: genesis });
  const replica = createPlainReplica({ network: 'n', member: here, storeId: 's', verify, ledger });
  const { registers } = replica;
  vi.spyOn(registers, 'isGone').mockImplementation((member) => member === owner);
  kept = new Set([early, late, other]);
  vi.spyOn(registers, 'hasKept').mockImplementation((by, of) => of === owner && kept.has(by));
  const env = { nowMs, random: () => 0.5, signer: fakeSigner(here), verify, replica };
  const state = stateOf(createNode({ member: here, genesis, register, store: 's' }));
  sliceOf(state, 'blocks').rests.set(key, nowMs + 1);
  turn = { state, env, effects: [], local: [], happens: () => {} };
});

function connect(...members: readonly string[]): void {
  for (const member of members) connected(turn, member);
}

describe('a block goes on resting', () => {
  it.each([
    ['of its latest set', late],
    ['of a set before', early],
  ])('when a guardian %s still hears the member that it came from', (_which, from) => {
    onStillHeard(turn, from, owner);
    expect(turn.state.rests.get(key)).toBe(nowMs + leastRestMs(turn.state));
  });

  it.each([
    ['somebody who never kept its register', 'stranger', owner],
    ['a guardian of a member that is not gone', late, other],
  ])('not for the word of %s', (_whose, from, about) => {
    onStillHeard(turn, from, about);
    expect(turn.state.rests.get(key)).toBe(nowMs + 1);
  });

  it('and is never called shorter: a rest that lasts longer is left as it is', () => {
    sliceOf(turn.state, 'blocks').rests.set(key, nowMs + 1e9);
    onStillHeard(turn, late, owner);
    expect(turn.state.rests.get(key)).toBe(nowMs + 1e9);
  });

  it('while this node itself is connected to a member that is gone', () => {
    connect(other);
    tellStillHeard(turn);
    expect(turn.state.rests.get(key)).toBe(nowMs + 1);
    connect(owner);
    tellStillHeard(turn);
    expect(turn.state.rests.get(key)).toBe(nowMs + leastRestMs(turn.state));
  });
});

describe('a guardian of a member that is gone', () => {
  it('tells all whom it is connected to that it is connected to that one', () => {
    kept.add(here);
    connect(owner, other, late);
    tellStillHeard(turn);
    const message = { type: 'stillHeard', owner };
    expect(turn.effects).toEqual([
      { type: 'send', to: other, message },
      { type: 'send', to: late, message },
    ]);
  });

  it('says nothing when it is not connected to it', () => {
    kept.add(here);
    connect(other, late);
    tellStillHeard(turn);
    expect(turn.effects).toEqual([]);
  });
});

it('whoever keeps no register of a member that is gone tells nobody that it is heard', () => {
  connect(owner, other);
  tellStillHeard(turn);
  expect(turn.effects).toEqual([]);
});

describe('a member that was taken out, and is gone', () => {
  beforeEach(() => {
    vi.spyOn(turn.env.replica.admissions, 'isRevoked').mockImplementation(
      (member) => member === owner,
    );
  });

  it('is heard while it comes to the door: nothing that was its is used', () => {
    estranged(turn, owner);
    disconnected(turn, owner);
    tellStillHeard(turn);
    expect(turn.state.rests.get(key)).toBe(nowMs + leastRestMs(turn.state));
  });

  it('is not heard any more once it has not come for some minutes', () => {
    estranged(turn, owner);
    disconnected(turn, owner);
    tellStillHeard({ ...turn, env: { ...turn.env, nowMs: nowMs + 300_000 } });
    expect(turn.state.rests.get(key)).toBe(nowMs + 1);
  });
});

describe('a machine that comes back as another member, with containers of the old one', () => {
  const piece = { pool: 'default', prefix: '10.0.0.0/26' };

  it.each([
    [2, 'lost', [{ type: 'send', to: other, message: { type: 'stillUsed', ...piece } }]],
    [0, 'lost', []],
    [2, 'open', []],
  ] as const)('with %i of them in a block that is %s tells its owner %o', (used, phase, told) => {
    connect(other);
    const { view } = turn.env.replica;
    const owned = { ...piece, owner: other, version: 1, record: 'r', disputed: false };
    vi.spyOn(view, 'lookup').mockReturnValue(owned);
    const block = { ...piece, phase, used, openedAtMs: 0, isAwaited: true, usable: 0 };
    const counted = { ...block, isCounted: true, emptySinceMs: undefined };
    sliceOf(turn.state, 'blocks').blocks.set(key, counted);
    tellStillUsed(turn);
    expect(turn.effects).toEqual(told);
  });

  it('keeps that block resting, and no other', () => {
    const { rests } = sliceOf(turn.state, 'blocks');
    rests.set('default 10.0.0.64/26', nowMs + 1);
    const { estate } = turn.state.register.value;
    const holdings = ['10.0.0.0/26', '10.0.0.64/26'].map((prefix) => {
      return { pool: 'default', prefix, version: 1, record: 'r', use: 'resting' } as const;
    });
    Object.assign(sliceOf(turn.state, 'register').register.value, {
      estate: { ...estate, holdings },
    });
    onStillUsed(turn, piece);
    expect([...rests.values()]).toEqual([nowMs + leastRestMs(turn.state), nowMs + 1]);
  });
});
