import { beforeEach, describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { type Change, type Estate, firstEstate } from '../../estate/index.ts';
import {
  type AcceptorState,
  type Answer,
  type Ask,
  seedBallot,
  silentHeartbeats,
} from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { markConnected, markDisconnected } from '../members/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode } from '../state/index.ts';
import { reportedContact, sealsReachableOwner, withOwnerContact } from './sealVeto.ts';

const [owner, guardian, heir] = ['x', 'g', 'h'];
const heartbeatMs = 1_000;
const set = { epoch: 2, members: [{ member: guardian, store: 's' }] };
const alive = firstEstate(owner, []);
const sealed: Estate = { ...alive, sealed: true };
const seal: Change = { kind: 'seal', to: heir, counter: 1, records: [] };
const ballot = { counter: 3, proposer: heir, bootNonce: 'n' };

type Kept = AcceptorState<Estate, Change>;
type Body = Extract<Ask<Estate, Change>, { type: 'accept' }>['body'];

let turn: Turn;
let nowMs: number;

function keptWith(value: Estate, heard?: Kept['heard']): Kept {
  const cell = { version: 1, mark: '', value };
  const accepted = { ballot: seedBallot, digest: 'd', signature: new Uint8Array(0), cell };
  const record = { owner, guardian: { member: guardian, store: 's' }, set, previous: set };
  const kept = { record: { ...record, ready: true, promised: seedBallot, accepted }, waiting: [] };
  return heard === undefined ? kept : { ...kept, heard };
}

function step(...changes: readonly Change[]): Body {
  return { kind: 'step', parent: 'd', step: { changes, mark: '' } };
}

function whole(value: Estate): Body {
  return { kind: 'whole', cell: { version: 2, mark: '', value } };
}

function isRefused(body: Body, { from = heir, kept = keptWith(alive) } = {}): boolean {
  const signature = new Uint8Array(64);
  const ask = { owner, epoch: 2, type: 'accept' as const, ballot, digest: 'd', signature, body };
  return sealsReachableOwner(turn, from, ask, kept);
}

beforeEach(() => {
  nowMs = 100_000;
  const authorities = [guardian];
  const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders: [], authorities };
  const register = { ballot: seedBallot, estate: firstEstate(guardian, []) };
  const verify = fakeVerify;
  const ledger = createLedger({ network: 'n', roots: [], verify, trust: genesis });
  const replica = createPlainReplica({
    network: 'n',
    member: guardian,
    storeId: 's',
    verify,
    ledger,
  });
  const env = {
    get nowMs() {
      return nowMs;
    },
    random: () => 0.5,
    signer: fakeSigner(guardian),
    verify,
    replica,
  };
  const tuning = { heartbeatMs };
  const state = createNode({ member: guardian, genesis, register, store: 's', tuning });
  turn = { state, env, effects: [], localMessages: [], emit: () => {} };
  markConnected(turn, owner);
});

describe('a guardian in contact with the owner', () => {
  it.each([
    ['a single change', step(seal)],
    ['one of several changes', step({ kind: 'prune', member: 'z' }, seal)],
    ['a whole sealed estate', whole(sealed)],
  ])('refuses a seal that another member proposes as %s', (_what, body) => {
    expect(isRefused(body)).toBe(true);
  });

  it.each([
    ['a change that drops a grant counter', step({ kind: 'prune', member: 'z' })],
    ['a whole unsealed estate', whole(alive)],
    ['the value that it has already accepted', { kind: 'keep' as const }],
  ])('votes for a proposal that does not seal: %s', (_what, body) => {
    expect(isRefused(body)).toBe(false);
  });

  it.each([step(seal), whole(sealed)])(
    'votes for a seal that the owner itself proposes',
    (body) => {
      expect(isRefused(body, { from: owner })).toBe(false);
    },
  );

  it('votes again for a seal that it has already accepted, so that the seal can be completed', () => {
    expect(isRefused(whole(sealed), { kept: keptWith(sealed) })).toBe(false);
  });

  it('votes for a seal that the replicated set already proves', () => {
    vi.spyOn(turn.env.replica.registers, 'isGone').mockReturnValue(true);
    expect(isRefused(whole(sealed))).toBe(false);
  });
});

describe('a guardian considers itself in contact with an owner', () => {
  it('for three heartbeats after the last message on an open connection', () => {
    nowMs += silentHeartbeats * heartbeatMs - 1;
    expect(isRefused(step(seal))).toBe(true);
    nowMs += 1;
    expect(isRefused(step(seal))).toBe(false);
  });

  it('only until the owner closes its last connection, however recent its last message', () => {
    markDisconnected(turn, owner);
    expect(isRefused(step(seal))).toBe(false);
  });

  it('for three heartbeats after the last message if the connection broke without being closed', () => {
    markDisconnected(turn, owner, true);
    nowMs += silentHeartbeats * heartbeatMs - 1;
    expect(isRefused(step(seal))).toBe(true);
    nowMs += 1;
    expect(isRefused(step(seal))).toBe(false);
  });

  it('while the acceptor counts fewer than three heartbeats of silence', () => {
    nowMs += 10 * heartbeatMs;
    const heard = (silent: number) => keptWith(alive, { bootNonce: 'n', silent });
    expect(isRefused(step(seal), { kept: heard(silentHeartbeats - 1) })).toBe(true);
    expect(isRefused(step(seal), { kept: heard(silentHeartbeats) })).toBe(false);
  });
});

describe('a proposer', () => {
  const about = { owner, epoch: 2, guardian: { member: guardian, store: 's' } };
  const accepted = { ballot: seedBallot, digest: 'd', signature: new Uint8Array(0) };
  const signature = new Uint8Array(64);
  const promise: Answer<Estate> = { ...about, type: 'promise', ballot, accepted, signature };
  const refusal = { ...about, type: 'refused' as const, of: 'accept' as const, ballot };

  it('learns from a promise whether the guardian is in contact with the owner, or is unsure', () => {
    const told = withOwnerContact(turn, heir, promise, keptWith(alive));
    expect(told).toEqual({ ...promise, heard: 'yes' });
    expect(reportedContact(guardian, told)).toBe('yes');
    markDisconnected(turn, owner);
    markConnected(turn, heir);
    const cutOff = withOwnerContact(turn, heir, promise, keptWith(alive));
    expect(reportedContact(guardian, cutOff)).toBe('unsure');
    nowMs += heartbeatMs;
    const silent = withOwnerContact(turn, heir, promise, keptWith(alive));
    expect(silent).toEqual(promise);
    expect(reportedContact(guardian, silent)).toBe('no');
  });

  it('that is itself the owner gets promises without a report of contact with the owner', () => {
    expect(withOwnerContact(turn, owner, promise, keptWith(alive))).toEqual(promise);
  });

  it('learns of contact with the owner from any refusal, but only if the guardian itself sent it', () => {
    const heard: Answer<Estate> = { ...refusal, because: 'heard', promised: seedBallot };
    expect(reportedContact(guardian, heard)).toBe('yes');
    expect(reportedContact('z', heard)).toBe(undefined);
    const outdone: Answer<Estate> = { ...heard, because: 'promised' };
    expect(reportedContact(guardian, outdone)).toBe('no');
    expect(reportedContact(guardian, withOwnerContact(turn, heir, outdone, keptWith(alive)))).toBe(
      'yes',
    );
  });
});
