import { expect, it } from 'vitest';
import type { PeerStatus } from '../../contract/status.ts';
import { createAlarmPoll } from './alarms.ts';

function peer(member: string, more: Partial<PeerStatus>): PeerStatus {
  return { member, name: member, connected: false, lastHeardMs: null, ...more };
}

it('the alarm poll omits members that do not answer, and adds an alarm for a revoked one unless it was replaced', async () => {
  const poll = createAlarmPoll(async (member) => (member === 'old' ? undefined : []));
  const peers = [
    peer('old', { connected: true }),
    peer('silent', {}),
    peer('revoked', { revoked: true }),
    peer('before', { revoked: true, name: 'well' }),
    peer('well', { connected: true }),
  ];
  const found = await poll({ name: 'me', peers, alarms: [{ code: 'wiped', message: '' }] });
  const codes = [...found].map(([name, alarms]) => [name, alarms.map(({ code }) => code)]);
  expect(Object.fromEntries(codes)).toEqual({ me: ['wiped'], revoked: ['revoked'], well: [] });
});

it('in a large cluster, the alarm poll queries a few unconnected members in each round, until it has covered all', async () => {
  const asked: string[] = [];
  const poll = createAlarmPoll(async (member) => void asked.push(member));
  const peers = Array.from({ length: 20 }, (_, at) => peer(`m${at + 10}`, { apart: true }));
  for (let round = 0; round < 3; round += 1) await poll({ name: 'me', peers, alarms: [] });
  expect([asked.length, new Set(asked).size]).toEqual([24, 20]);
});
