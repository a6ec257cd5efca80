import type { Message } from '@hedgerow/core/internal/cluster';
import { expect, it } from 'vitest';
import { GuestTracker } from './access.ts';

function setUp() {
  const members = new Set(['member']);
  const reports = new Map<string, unknown>();
  const admissions = {
    isAdmitted: (peer: string) => members.has(peer),
    isRevoked: (peer: string) => peer === 'revoked',
  };
  const checkpoint = { id: 'own', base: { tombstones: new Set(['retired', 'revoked']) } };
  const env = { nowMs: 0, replica: { admissions, checkpoint } };
  const guests = new GuestTracker(env as never, { checkpoints: { reports } } as never);
  const greet = (peer: string, id?: string): void =>
    guests.onMessage(peer, { type: 'hello', checkpoint: id } as Message);
  return { guests, greet, env, members, reports };
}

it('a retired member may stay as a guest, and so may a peer with another checkpoint that proves its membership', () => {
  const { guests, greet, env, reports } = setUp();
  const all = ['member', 'revoked', 'retired', 'proves', 'silent', 'same', 'none'];
  for (const peer of ['member', 'revoked', 'proves', 'silent']) greet(peer, 'later');
  greet('same', 'own');
  greet('none');
  expect(all.filter((peer) => guests.has(peer))).toEqual(['retired', 'proves', 'silent']);
  reports.set('proves', {});
  env.nowMs = 5_000;
  greet('silent', 'later');
  expect(all.filter((peer) => guests.has(peer))).toEqual(['retired', 'proves']);
});

it('takeAdmitted returns each long-connected guest that has become a member, only once', () => {
  const { guests, greet, env, members } = setUp();
  for (const peer of ['early', 'gone', 'unknown']) greet(peer, 'later');
  guests.disconnected('gone');
  env.nowMs = 60_000;
  greet('late', 'later');
  for (const peer of ['early', 'gone', 'late']) members.add(peer);
  expect([guests.takeAdmitted(), guests.takeAdmitted()]).toEqual([['early'], []]);
});
