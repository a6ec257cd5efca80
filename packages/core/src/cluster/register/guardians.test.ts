import { describe, expect, it } from 'vitest';
import type { Estate } from '../../estate/index.ts';
import { type Answer, seedBallot } from '../../register/index.ts';
import type { Input, Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

const tuning = { heartbeatMs: 10_000, reclaimMs: 300_000 };
const minute = 60_000;

function guardiansOf(cluster: TestCluster, member = 'a'): string {
  const { epoch, members } = cluster.node(member).estate.guardians;
  return `${epoch}: ${members.map((each) => each.member).join(' ')}`;
}

function answered(from: string, answer: Answer<Estate>): Input {
  return { type: 'message', from, message: { type: 'registerAnswer', answer } };
}

/** This member's confirmation that it is ready to be a guardian of `a` in epoch 2. */
function ready(member: string): Message {
  const guardian = { member, store: `s${member}` };
  return { type: 'registerAnswer', answer: { owner: 'a', epoch: 2, guardian, type: 'ready' } };
}

describe('the guardians of a register', () => {
  it.each([
    ['a', '1: '],
    ['a b', '1: '],
    ['a b c', '2: a b c'],
    ['a b c d', '3: a b c d'],
    ['a b c d e', '4: b c d e'],
  ])(
    'in a cluster of %s are "%s" (epoch: guardians, or none if only the owner stores it)',
    (members, expected) => {
      expect(guardiansOf(new TestCluster(members.split(' ')))).toBe(expected);
    },
  );

  it('change only after one of them has been unreachable for three heartbeats', () => {
    const cluster = new TestCluster(['a', 'b', 'c', 'd', 'e', 'f'], tuning);
    const before = guardiansOf(cluster);
    const [away = ''] = cluster.node('a').estate.guardians.members.map(({ member }) => member);
    cluster.down(away);
    cluster.advance(29_000);
    expect(guardiansOf(cluster)).toBe(before);
    cluster.advance(15_000);
    expect(guardiansOf(cluster)).not.toBe(before);
    expect(guardiansOf(cluster)).not.toContain(away);
  });

  it('shrink from four to three only after the lost one has been unreachable for the reclaim delay', () => {
    const cluster = new TestCluster([...'abcd'], tuning);
    cluster.down('d');
    cluster.advance(4 * minute);
    expect(guardiansOf(cluster)).toBe('3: a b c d');
    cluster.advance(2 * minute);
    expect(guardiansOf(cluster)).toBe('4: a b c');
  });

  it('remain three if one is unreachable and no member can replace it', () => {
    const cluster = new TestCluster(['a', 'b', 'c'], tuning);
    cluster.down('c');
    cluster.advance(10 * minute);
    expect(guardiansOf(cluster)).toBe('2: a b c');
  });

  it('are enlisted only once all of them are reachable', () => {
    const node = bootedNode();
    node.receiveGossip(...announcements('a', 'b', 'c'));
    expect(node.connect('b')).toEqual(['b: hello']);
    expect(node.connect('c').slice(0, 3)).toEqual(['c: hello', 'b: enlist', 'c: enlist']);
  });

  it('do not change while one that would remain is unreachable', () => {
    const cluster = new TestCluster(['a', 'b', 'c'], tuning);
    cluster.down('c');
    cluster.join('d');
    expect(cluster.advance(20_000).filter((text) => text.endsWith('enlist'))).toEqual([]);
    expect(guardiansOf(cluster)).toBe('2: a b c');
    cluster.up('c');
    cluster.advance(minute);
    expect(guardiansOf(cluster)).toBe('3: a b c d');
  });

  it('stay unchanged, and writes resume, if the new guardians do not answer', () => {
    const node = bootedNode();
    node.receiveGossip(...announcements('a', 'b', 'c'));
    node.connect('b', 'c');
    node.advance(1_000);
    expect(node.apply({ type: 'wanted', pool: pool.name })).toEqual([]);
    const did = Array.from({ length: 12 }, () => node.advance(10_000)).flat();
    expect(did).toContain('publishBlock 10.0.0.64/26');
    expect(node.estate.guardians.members).toEqual([]);
  });

  it('are redrawn if a new guardian never confirms that it is ready', () => {
    const node = bootedNode({ tuning });
    const others = [...'bcdefgh'];
    node.receiveGossip(...announcements('a', ...others));
    let silent: string | undefined;
    let did = node.connect(...others);
    for (let round = 0; round < 30 && !did.some((text) => text.endsWith('seed')); round += 1) {
      const asked = others.filter((member) => did.includes(`${member}: enlist`));
      silent ??= asked[0];
      did = asked
        .filter((each) => each !== silent)
        .flatMap((each) => node.receive(each, ready(each)));
      did = [...did, ...node.advance(3_000)];
    }
    const next = new Set(did.filter((text) => text.endsWith('seed')));
    expect(next.size).toBe(4);
    expect(next).not.toContain(`${silent}: seed`);
  });

  it('do not change because of refusals that another member forges in their name', () => {
    const cluster = new TestCluster([...'abcdef'], tuning);
    const before = guardiansOf(cluster);
    const { epoch, members } = cluster.node('a').estate.guardians;
    for (let round = 0; round < 5; round += 1) {
      for (const guardian of members) {
        const refused = { type: 'refused', of: 'accept', because: 'abstains' } as const;
        const about = { owner: 'a', epoch, guardian, ballot: seedBallot, promised: seedBallot };
        cluster.apply('a', answered('f', { ...about, ...refused }));
      }
      cluster.advance(10_000);
    }
    expect(guardiansOf(cluster)).toBe(before);
  });

  it.each([24, 5])('are spread over three zones once three exist, with meshUpTo %i', (meshUpTo) => {
    const cluster = new TestCluster([...'abcdef'], { ...tuning, meshUpTo });
    const settle = (members: string, zone: string): void => {
      for (const member of members) {
        const about = { name: member, zone, store: `s${member}`, nodeAddresses: [], dial: [] };
        cluster.apply(member, { type: 'announce', body: about });
      }
    };
    settle('abcdef', 'x');
    for (const member of 'ghijkl') cluster.join(member);
    settle('ghi', 'y');
    settle('jkl', 'z');
    cluster.advance(2 * minute);
    expect(guardiansOf(cluster)).toMatch(/^\d+: [b-f] [b-f] [g-i] [g-i] [j-l] [j-l]$/);
  });
});
