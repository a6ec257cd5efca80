import { beforeEach, describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { firstEstate } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { minHoldDownMs } from '../blocks/index.ts';
import { markConnected, markDisconnected, recordNonMember } from '../members/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode, sliceOf } from '../state/index.ts';
import {
  onBlockStillUsed,
  onDepartedContact,
  reportBlocksInUse,
  reportDepartedContact,
} from './departedContact.ts';

const [owner, here, other, early, late] = ['x', 'h', 'z', 'early', 'late'];
const key = 'default 10.0.0.0/26';
const nowMs = 1_000_000;
/** All current and former guardians of the owner. */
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
  const state = createNode({ member: here, genesis, register, store: 's' });
  sliceOf(state, 'blocks').holdDownDeadlines.set(key, nowMs + 1);
  turn = { state, env, effects: [], localMessages: [], emit: () => {} };
});

function connect(...members: readonly string[]): void {
  for (const member of members) markConnected(turn, member);
}

describe("the hold-down of a departed member's block", () => {
  it.each([
    ['of the latest epoch', late],
    ['of an earlier epoch', early],
  ])('is extended when a guardian %s reports contact with that member', (_which, from) => {
    onDepartedContact(turn, from, owner);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + minHoldDownMs(turn.state));
  });

  it.each([
    ['a node that was never its guardian', 'stranger', owner],
    ['a guardian about a member that has not departed', late, other],
  ])('is not extended by a report from %s', (_whose, from, about) => {
    onDepartedContact(turn, from, about);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + 1);
  });

  it('is never shortened by a report of contact', () => {
    sliceOf(turn.state, 'blocks').holdDownDeadlines.set(key, nowMs + 1e9);
    onDepartedContact(turn, late, owner);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + 1e9);
  });

  it('is extended while the heir itself is connected to that member', () => {
    connect(other);
    reportDepartedContact(turn);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + 1);
    connect(owner);
    reportDepartedContact(turn);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + minHoldDownMs(turn.state));
  });
});

describe('a guardian of a departed member', () => {
  it('tells all its other peers while it is connected to that member', () => {
    kept.add(here);
    connect(owner, other, late);
    reportDepartedContact(turn);
    const message = { type: 'stillHeard', owner };
    expect(turn.effects).toEqual([
      { type: 'send', to: other, message },
      { type: 'send', to: late, message },
    ]);
  });

  it('sends nothing while it is not connected to that member', () => {
    kept.add(here);
    connect(other, late);
    reportDepartedContact(turn);
    expect(turn.effects).toEqual([]);
  });
});

it('a node that was never a guardian of a departed member does not report contact with it', () => {
  connect(owner, other);
  reportDepartedContact(turn);
  expect(turn.effects).toEqual([]);
});

describe('a revoked and forgotten member', () => {
  beforeEach(() => {
    vi.spyOn(turn.env.replica.admissions, 'isRevoked').mockImplementation(
      (member) => member === owner,
    );
  });

  it('extends the hold-down of its blocks by trying to connect', () => {
    recordNonMember(turn, owner);
    markDisconnected(turn, owner);
    reportDepartedContact(turn);
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + minHoldDownMs(turn.state));
  });

  it('no longer extends the hold-down some minutes after its last connection attempt', () => {
    recordNonMember(turn, owner);
    markDisconnected(turn, owner);
    reportDepartedContact({ ...turn, env: { ...turn.env, nowMs: nowMs + 300_000 } });
    expect(turn.state.holdDownDeadlines.get(key)).toBe(nowMs + 1);
  });
});

describe('a machine that rejoins as a new member while its old containers run', () => {
  const piece = { pool: 'default', prefix: '10.0.0.0/26' };

  it.each([
    [2, 'lost', [{ type: 'send', to: other, message: { type: 'stillUsed', ...piece } }]],
    [0, 'lost', []],
    [2, 'open', []],
  ] as const)(
    'with %i of them in a block in the phase "%s", sends these messages to the block\'s owner: %o',
    (used, phase, told) => {
      connect(other);
      const { view } = turn.env.replica;
      const owned = { ...piece, owner: other, version: 1, record: 'r', disputed: false };
      vi.spyOn(view, 'lookup').mockReturnValue(owned);
      const block = { ...piece, phase, used, openedAtMs: 0, isAwaited: true, usable: 0 };
      const counted = { ...block, isCounted: true, emptySinceMs: undefined };
      sliceOf(turn.state, 'blocks').blocks.set(key, counted);
      reportBlocksInUse(turn);
      expect(turn.effects).toEqual(told);
    },
  );

  it('extends the hold-down of only the block that they use', () => {
    const { holdDownDeadlines } = sliceOf(turn.state, 'blocks');
    holdDownDeadlines.set('default 10.0.0.64/26', nowMs + 1);
    const { estate } = turn.state.register.value;
    const holdings = ['10.0.0.0/26', '10.0.0.64/26'].map((prefix) => {
      return { pool: 'default', prefix, version: 1, record: 'r', use: 'resting' } as const;
    });
    Object.assign(sliceOf(turn.state, 'register').register.value, {
      estate: { ...estate, holdings },
    });
    onBlockStillUsed(turn, piece);
    expect([...holdDownDeadlines.values()]).toEqual([nowMs + minHoldDownMs(turn.state), nowMs + 1]);
  });
});
