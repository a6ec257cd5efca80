import { expect, test } from 'vitest';
import type { RevocationPlan } from '../../contract/members.ts';
import type { TokenReport } from '../../contract/tokens.ts';
import { authoritiesText, votedText } from './authority.ts';
import { keyChangeText, membersText, revocationPlanText, revokedText } from './members.ts';
import { tokensText } from './tokens.ts';

const birch = { member: 'Kb', name: 'birch' };
const token: TokenReport = {
  id: 'Kt',
  role: 'member',
  expiresAt: '2026-01-01T00:00:00Z',
  state: 'open',
  joined: [birch],
  acceptedBy: ['Ka'],
};

test('tokens with how many joined, until when and for whom', () => {
  expect(tokensText([])).toMatch(/^no join tokens/);
  expect(tokensText([token, { ...token, state: 'used', uses: 1, member: 'Kb' }])).toBe(
    '  Kt  open  as member  1 joined       until 2026-01-01T00:00:00Z\n' +
      '  Kt  used  as member  1 of 1 joined  until 2026-01-01T00:00:00Z  for Kb',
  );
});

test('members with who admitted them, those that never started too', () => {
  const alder = { member: 'Ka', name: 'alder', role: 'operator', isGone: false } as const;
  const cedar = { member: 'Kc', name: '', role: 'member', connected: false } as const;
  expect(
    membersText([
      { ...alder, connected: true },
      { ...cedar, isGone: false, by: 'Ka', byName: 'alder' },
      { ...cedar, isGone: true, by: 'Kx', byName: '' },
    ]),
  ).toBe(
    '  NAME               ROLE      STATE          ADMITTED BY  ID\n' +
      '  alder              operator  connected      founder      Ka\n' +
      '  (not started yet)  member    not connected  alder        Kc\n' +
      '  (not started yet)  member    gone           Kx           Kc',
  );
});

test('a revocation names whom the member let in, and says what is left to do', () => {
  const revocation = { network: 'n', member: 'Kb', sequence: 1 };
  const plan: RevocationPlan = { ...birch, admitted: [], admissions: [], revocation };
  expect(revocationPlanText(plan)).not.toMatch(/admitted/);
  const admitted = [
    { member: 'Kc', name: 'cedar' },
    { member: 'Kd', name: '' },
  ];
  expect(revocationPlanText({ ...plan, admitted })).toMatch(/It admitted cedar, Kd/);
  expect(revokedText(plan)).toMatch(/hedgerow forget birch$/);
});

test('a new key: who lacks it, and that the old one has ended', () => {
  expect(keyChangeText({ keys: 2, lacking: [] })).toMatch(/hedgerow key rotate --end$/);
  expect(keyChangeText({ keys: 2, lacking: [birch] })).toMatch(/: birch$/);
  expect(keyChangeText({ keys: 1, lacking: [] })).toMatch(/^Only the current/);
});

test('authorities with how many members hang on their word, and what a vote has come to', () => {
  const authorities = [
    { key: 'Kx', admitted: 2 },
    { key: 'Ky', admitted: 0 },
  ];
  expect(authoritiesText({ sequence: 1, authorities })).toMatch(/Kx +2 admitted.*\n +Ky/);
  const vote = { network: 'n', sequence: 2, authorities: ['Ky'] };
  const said = { admissions: [], revocations: [], properties: [], rulings: [] };
  const plan = { vote, voted: ['Kx'], needed: 2, ...said };
  expect(votedText(plan, 'Kx')).toMatch(/1 more.*\n.*authority set Ky/);
  expect(votedText(plan, 'Ky')).toMatch(/now: Ky$/);
});
