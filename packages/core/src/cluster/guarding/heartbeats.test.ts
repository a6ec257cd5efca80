import { assert, describe, expect, it } from 'vitest';
import { TestCluster } from '../reducer/testCluster.ts';
import { addAcceptor, latestAcceptor } from './acceptors.ts';
import { onHeartbeat } from './heartbeats.ts';

const members = ['a', 'b', 'c'];

function beat(bootNonce: string, isLast = false) {
  return { type: 'heartbeat', bootNonce, isLast } as const;
}

describe('a guardian that gets heartbeats from two starts of one owner', () => {
  it('reports both starts, because it cannot tell which one the connection reaches', () => {
    const guardian = new TestCluster(members).node('b');
    expect(guardian.receive('a', beat('start1'))).toEqual([]);
    expect(guardian.receive('a', beat('copy'))).toEqual(['a: heard start1', 'a: heard copy']);
  });

  it('accepts the second at once if the first announced that it was stopping', () => {
    const guardian = new TestCluster(members).node('b');
    guardian.receive('a', beat('start1', true));
    expect(guardian.receive('a', beat('start2'))).toEqual([]);
  });

  it('accepts the second at once if the first has disconnected', () => {
    const guardian = new TestCluster(members).node('b');
    guardian.applyRaw({ type: 'disconnected', peer: 'a' });
    expect(guardian.receive('a', beat('start2'))).toEqual([]);
  });
});

it('a node that is not a guardian of a member ignores the start ids in its heartbeats', () => {
  const other = new TestCluster(['a', 'b']).node('b');
  other.receive('a', beat('start1'));
  expect(other.receive('a', beat('copy'))).toEqual([]);
});

it("a guardian that has stopped voting says so in reply to the owner's heartbeat", () => {
  const turn = new TestCluster(members).node('b').turn();
  const kept = latestAcceptor(turn.state, 'a');
  assert(kept);
  addAcceptor(turn.state, { ...kept.record, abstains: 'rolled back' });
  onHeartbeat(turn, 'a', beat('start1'));
  expect(turn.effects).toMatchObject([{ to: 'a', message: { answer: { because: 'abstains' } } }]);
});
