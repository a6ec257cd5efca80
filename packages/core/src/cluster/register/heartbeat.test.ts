import { describe, expect, it } from 'vitest';
import { quarantine } from '../blocks/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';

const intervalMs = 60_000;

/** Six members: `a`, its four guardians, and one other. */
function six(): {
  readonly cluster: TestCluster;
  readonly guardians: string[];
  readonly other: string;
} {
  const all = ['a', 'b', 'c', 'd', 'e', 'f'];
  const cluster = new TestCluster(all, { heartbeatMs: intervalMs });
  const guardians = cluster.node('a').estate.guardians.members.map(({ member }) => member);
  const other = all.find((member) => member !== 'a' && !guardians.includes(member)) as string;
  return { cluster, guardians, other };
}

function beats(said: readonly string[], what = 'heartbeat'): readonly string[] {
  return said.filter((text) => text.endsWith(`: ${what}`)).map((text) => text.slice(0, 1));
}

describe('a heartbeat', () => {
  it("is sent once per interval, and only to the node's guardians", () => {
    const { cluster, guardians } = six();
    const said = beats(cluster.advance(10 * intervalMs));
    expect(new Set(said)).toEqual(new Set(guardians));
    expect(said.length / guardians.length).toBeGreaterThanOrEqual(9);
    expect(said.length / guardians.length).toBeLessThanOrEqual(11);
  });

  it('is sent only to connected guardians', () => {
    const { cluster, guardians } = six();
    const [down = '', ...others] = guardians;
    cluster.down(down);
    expect(new Set(beats(cluster.advance(2 * intervalMs)))).toEqual(new Set(others));
  });

  it('is marked as the last when the agent stops, so that its next start is accepted at once', () => {
    const { cluster, guardians } = six();
    expect(beats(cluster.apply('a', { type: 'stopping' }), 'last heartbeat')).toEqual(guardians);
  });

  it('is not sent by a node that is quarantined after a rollback', () => {
    const { cluster } = six();
    quarantine(cluster.node('a').turn(), '', { code: 'rolled-back', message: 'old' });
    expect(beats(cluster.advance(3 * intervalMs))).toEqual([]);
  });

  it('is still sent after a wipe of the run directory', () => {
    const { cluster, guardians } = six();
    cluster.apply('a', { type: 'wiped', pool: 'default', prefix: '10.0.0.0/26', lost: 'notes' });
    expect(new Set(beats(cluster.advance(3 * intervalMs)))).toEqual(new Set(guardians));
  });
});

describe('a report of another start of this node', () => {
  it('from a guardian makes the node raise the clone alarm and disown that start', () => {
    const { cluster, guardians } = six();
    const reply = { type: 'heartbeatReply', bootNonce: 'other' } as const;
    expect(cluster.node('a').receive(guardians[0] as string, reply)).toEqual([
      'alarm clone',
      ...['b', 'c', 'd', 'e', 'f'].map((peer) => `${peer}: disowned`),
    ]);
  });

  it('is ignored if it names an earlier start of the same store', () => {
    const { cluster, guardians } = six();
    cluster.down('a');
    cluster.restart('a');
    const reply = { type: 'heartbeatReply', bootNonce: 'start1' } as const;
    expect(cluster.node('a').receive(guardians[0] as string, reply)).toEqual([]);
  });

  it('is ignored if the sender is not a guardian of the node', () => {
    const { cluster, other } = six();
    expect(cluster.node('a').receive(other, { type: 'heartbeatReply', bootNonce: 'x' })).toEqual(
      [],
    );
  });
});
