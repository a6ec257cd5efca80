import { assert, describe, expect, it } from 'vitest';
import { TestCluster } from '../reducer/testCluster.ts';
import { latestKept, takeUp } from './acceptors.ts';
import { onHeartbeat } from './signs.ts';

const members = ['a', 'b', 'c'];

function beat(bootNonce: string, isLast = false) {
  return { type: 'heartbeat', bootNonce, isLast } as const;
}

describe('a guardian that hears two starts of one owner', () => {
  it('tells both of each other: where the connection leads, nobody knows', () => {
    const guardian = new TestCluster(members).of('b');
    expect(guardian.hears('a', beat('start1'))).toEqual([]);
    expect(guardian.hears('a', beat('copy'))).toEqual(['a: heard start1', 'a: heard copy']);
  });

  it('believes the second at once when the first said that it ends', () => {
    const guardian = new TestCluster(members).of('b');
    guardian.hears('a', beat('start1', true));
    expect(guardian.hears('a', beat('start2'))).toEqual([]);
  });

  it('believes the second at once when the last connection to the first is gone', () => {
    const guardian = new TestCluster(members).of('b');
    guardian.take({ type: 'disconnected', peer: 'a' });
    expect(guardian.hears('a', beat('start2'))).toEqual([]);
  });
});

it('whoever keeps no register of a member does not count its starts', () => {
  const other = new TestCluster(['a', 'b']).of('b');
  other.hears('a', beat('start1'));
  expect(other.hears('a', beat('copy'))).toEqual([]);
});

it('a guardian that has stopped voting tells an owner that never writes', () => {
  const turn = new TestCluster(members).of('b').turn();
  const kept = latestKept(turn.state, 'a');
  assert(kept);
  takeUp(turn.state, { ...kept.record, abstains: 'rolled back' });
  onHeartbeat(turn, 'a', beat('start1'));
  expect(turn.effects).toMatchObject([{ to: 'a', message: { answer: { because: 'abstains' } } }]);
});
