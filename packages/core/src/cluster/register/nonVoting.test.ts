import { beforeEach, describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { type Estate, firstEstate, type GuardianSet } from '../../estate/index.ts';
import { type Answer, seedBallot, silentHeartbeats } from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { dispatchEvent } from '../reducer/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode } from '../state/index.ts';
import { hasNonVoter, recordVotingStatus } from './nonVoting.ts';

const owner = 'x';
const heartbeatMs = 1_000;
const patienceMs = silentHeartbeats * heartbeatMs;
const [a, b] = [
  { member: 'a', store: 'sa' },
  { member: 'b', store: 'sb' },
];
const set: GuardianSet = { epoch: 4, members: [a, b, { member: 'c', store: 'sc' }] };
const ballot = { counter: 3, proposer: owner, bootNonce: 'n' };

type Because = Extract<Answer<Estate>, { type: 'refused' }>['because'];

function refusal(because: Because, guardian = a, epoch = 4): Answer<Estate> {
  const about = { owner, epoch, guardian };
  return { ...about, type: 'refused', of: 'accept', ballot, because, promised: seedBallot };
}

const vote: Answer<Estate> = {
  owner,
  epoch: 4,
  guardian: a,
  type: 'accepted',
  ballot,
  digest: 'd',
  signature: new Uint8Array(64),
};

let nowMs: number;
let turn: Turn;

beforeEach(() => {
  nowMs = 100_000;
  const genesis = {
    cluster: 't',
    nonce: '0'.repeat(32),
    pools: [],
    founders: [],
    authorities: [owner],
  };
  const register = { ballot: seedBallot, estate: firstEstate(owner, []) };
  const verify = fakeVerify;
  const ledger = createLedger({ network: 'n', roots: [], verify, trust: genesis });
  const replica = createPlainReplica({ network: 'n', member: owner, storeId: 's', verify, ledger });
  const env = {
    get nowMs() {
      return nowMs;
    },
    random: () => 0.5,
    signer: fakeSigner(owner),
    verify,
    replica,
  };
  const tuning = { heartbeatMs };
  const state = createNode({ member: owner, genesis, register, store: 's', tuning });
  turn = { state, env, effects: [], localMessages: [], emit: dispatchEvent };
});

describe.each(['abstains', 'unseeded'] as const)('a guardian that says "%s"', (because) => {
  it('counts as having stopped voting after three heartbeats', () => {
    recordVotingStatus(turn, set, refusal(because));
    expect(hasNonVoter(turn, set)).toBe(false);
    nowMs += patienceMs - 1;
    expect(hasNonVoter(turn, set)).toBe(false);
    nowMs += 1;
    expect(hasNonVoter(turn, set)).toBe(true);
  });

  it('is timed from its first such answer, however often it repeats it', () => {
    recordVotingStatus(turn, set, refusal(because));
    nowMs += patienceMs - 1;
    recordVotingStatus(turn, set, refusal(because));
    nowMs += 1;
    expect(hasNonVoter(turn, set)).toBe(true);
  });

  it('counts as voting again after a vote, which resets the timer', () => {
    recordVotingStatus(turn, set, refusal(because));
    nowMs += patienceMs;
    recordVotingStatus(turn, set, vote);
    expect(hasNonVoter(turn, set)).toBe(false);
    recordVotingStatus(turn, set, refusal(because));
    nowMs += patienceMs - 1;
    expect(hasNonVoter(turn, set)).toBe(false);
  });

  it('is judged only by its answers for the current epoch', () => {
    recordVotingStatus(turn, set, refusal(because, a, 3));
    nowMs += patienceMs;
    expect(hasNonVoter(turn, set)).toBe(false);
    recordVotingStatus(turn, set, refusal(because));
    recordVotingStatus(turn, set, { ...vote, epoch: 3 });
    nowMs += patienceMs;
    expect(hasNonVoter(turn, set)).toBe(true);
  });
});

it.each(['promised', 'lacks', 'nonce', 'invalid'] as const)(
  'a guardian that refuses with "%s" still counts as voting',
  (because) => {
    recordVotingStatus(turn, set, refusal('abstains'));
    recordVotingStatus(turn, set, refusal(because));
    nowMs += patienceMs;
    expect(hasNonVoter(turn, set)).toBe(false);
  },
);

it('a guardian no longer counts as having stopped voting once the guardian set lists it with a new store id', () => {
  recordVotingStatus(turn, set, refusal('abstains'));
  recordVotingStatus(turn, set, { ...vote, guardian: b });
  nowMs += patienceMs;
  expect(hasNonVoter(turn, set)).toBe(true);
  const isNew = { ...set, members: [{ ...a, store: 'new' }, b] };
  expect(hasNonVoter(turn, isNew)).toBe(false);
});
