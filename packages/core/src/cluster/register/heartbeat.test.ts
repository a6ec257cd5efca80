import { describe, expect, it } from 'vitest';
import { quarantine } from '../blocks/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';

const intervalMs = 60_000;

/** Six members: four others keep the register of `a`, and one does not. */
function six(): {
  readonly cluster: TestCluster;
  readonly guardians: string[];
  readonly other: string;
} {
  const all = ['a', 'b', 'c', 'd', 'e', 'f'];
  const cluster = new TestCluster(all, { heartbeatMs: intervalMs });
  const guardians = cluster.of('a').estate.guardians.members.map(({ member }) => member);
  const other = all.find((member) => member !== 'a' && !guardians.includes(member)) as string;
  return { cluster, guardians, other };
}

function beats(said: readonly string[], what = 'heartbeat'): readonly string[] {
  return said.filter((text) => text.endsWith(`: ${what}`)).map((text) => text.slice(0, 1));
}

describe('a sign of life', () => {
  it('goes to the guardians of the register once an interval, and to nobody else', () => {
    const { cluster, guardians } = six();
    const said = beats(cluster.pass(10 * intervalMs));
    expect(new Set(said)).toEqual(new Set(guardians));
    expect(said.length / guardians.length).toBeGreaterThanOrEqual(9);
    expect(said.length / guardians.length).toBeLessThanOrEqual(11);
  });

  it('goes to those that are connected', () => {
    const { cluster, guardians } = six();
    const [down = '', ...others] = guardians;
    cluster.down(down);
    expect(new Set(beats(cluster.pass(2 * intervalMs)))).toEqual(new Set(others));
  });

  it('is the last one when the agent stops: its next start is believed at once', () => {
    const { cluster, guardians } = six();
    expect(beats(cluster.does('a', { type: 'stopping' }), 'last heartbeat')).toEqual(guardians);
  });

  it('is not given once its disk is proven to be old: a node that stopped must not count as alive', () => {
    const { cluster } = six();
    quarantine(cluster.of('a').turn(), '', { code: 'rolled-back', message: 'old' });
    expect(beats(cluster.pass(3 * intervalMs))).toEqual([]);
  });

  it('is given where only the run directory was wiped: what is open goes on serving', () => {
    const { cluster, guardians } = six();
    cluster.does('a', { type: 'wiped', pool: 'default', prefix: '10.0.0.0/26', lost: 'notes' });
    expect(new Set(beats(cluster.pass(3 * intervalMs)))).toEqual(new Set(guardians));
  });
});

describe('a guardian that hears another start of this node', () => {
  it('shows that a second process runs with its key', () => {
    const { cluster, guardians } = six();
    const reply = { type: 'heartbeatReply', bootNonce: 'other' } as const;
    expect(cluster.of('a').hears(guardians[0] as string, reply)).toEqual([
      'alarm clone',
      ...['b', 'c', 'd', 'e', 'f'].map((peer) => `${peer}: disowned`),
    ]);
  });

  it('shows nothing when that start was an earlier one of this store', () => {
    const { cluster, guardians } = six();
    cluster.down('a');
    cluster.restart('a');
    const reply = { type: 'heartbeatReply', bootNonce: 'start1' } as const;
    expect(cluster.of('a').hears(guardians[0] as string, reply)).toEqual([]);
  });

  it('is not believed when it keeps no register of this node', () => {
    const { cluster, other } = six();
    expect(cluster.of('a').hears(other, { type: 'heartbeatReply', bootNonce: 'x' })).toEqual([]);
  });
});
