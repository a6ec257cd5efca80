import { describe, expect, it } from 'vitest';
import { type Ballot, longestLeap, seedBallot } from './index.ts';
import {
  deliverAnswer,
  Guardians,
  newProposer,
  owner,
  type Reply,
  read,
  start,
  timeout,
} from './testGuardians.ts';

it('the seed ballot, which guardians have stored on disk, keeps its released value', () => {
  expect(seedBallot).toEqual({ counter: 0, proposer: '', bootNonce: '' });
});

describe('a refusal', () => {
  it("that reports a huge ballot counter raises the proposer's counter by at most half of the allowed jump", () => {
    const step = start(newProposer(), read);
    const promised: Ballot = { counter: 2 ** 47, proposer: 'y', bootNonce: 'm' };
    const ballot: Ballot = { counter: 1, proposer: owner, bootNonce: 'n' };
    const about = { owner, epoch: 1, guardian: { member: 'a', store: 'sa' }, ballot };
    const no: Reply = { ...about, type: 'refused', of: 'prepare', because: 'promised', promised };
    const [outbid, guardians] = [deliverAnswer(step.state, no), new Guardians()];
    expect(outbid.state.highest).toBe(1 + longestLeap / 2);
    const again = timeout(outbid.state);
    const next = { type: 'prepare', ballot: { counter: 2 + longestLeap / 2 } };
    expect(again.effects[0]?.message).toMatchObject(next);
    expect(guardians.run(again, 'b', 'c').outcome?.kind).toBe('decided');
  });
});
