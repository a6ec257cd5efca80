import { expect, test } from 'vitest';
import type { RevocationPlan } from '../../contract/members.ts';
import type { TokenReport } from '../../contract/tokens.ts';
import { authoritiesText, voteResultText } from './authority.ts';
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

test("the token list shows each token's uses, expiry and intended member", () => {
  expect(tokensText([])).toMatch(/^no join tokens/);
  expect(tokensText([token, { ...token, state: 'used', uses: 1, member: 'Kb' }])).toBe(
    '  Kt  open  as member  1 joined       until 2026-01-01T00:00:00Z\n' +
      '  Kt  used  as member  1 of 1 joined  until 2026-01-01T00:00:00Z  for Kb',
  );
});

test('the member list shows who admitted each member, including those that never started', () => {
  const alder = { member: 'Ka', name: 'alder', role: 'operator', isGone: false, dial: [] } as const;
  const cedar = { member: 'Kc', name: '', role: 'member', connected: false, dial: [] } as const;
  expect(
    membersText([
      { ...alder, connected: true },
      { ...cedar, isGone: false, by: 'Ka', byName: 'alder' },
      { ...cedar, isGone: true, by: 'Kx', byName: '' },
    ]),
  ).toBe(
    '  NAME               ROLE      STATE              ADMITTED BY  ID\n' +
      '  alder              operator  connected          founder      Ka\n' +
      '  (not started yet)  member    unreachable        alder        Kc\n' +
      '  (not started yet)  member    left or forgotten  Kx           Kc',
  );
});

test('the output of a revocation names the members that the revoked one admitted, and the next command', () => {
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

test('the output of a key rotation names the members without the new key, the next command, or that it has ended', () => {
  expect(keyChangeText({ keys: 2, lacking: [] })).toMatch(/hedgerow key rotate --end$/);
  expect(keyChangeText({ keys: 2, lacking: [birch] })).toMatch(/: birch$/);
  expect(keyChangeText({ keys: 1, lacking: [] })).toMatch(/^Only the current/);
});

test('the authority commands show how many members each key admitted, and the result of a vote', () => {
  const authorities = [
    { key: 'Kx', admitted: 2 },
    { key: 'Ky', admitted: 0 },
  ];
  expect(authoritiesText({ sequence: 1, authorities })).toMatch(/Kx +2 admitted.*\n +Ky/);
  const vote = { network: 'n', sequence: 2, authorities: ['Ky'] };
  const said = { admissions: [], revocations: [], properties: [], rulings: [] };
  const plan = { vote, voted: ['Kx'], needed: 2, ...said };
  expect(voteResultText(plan, 'Kx')).toMatch(/1 more.*\n.*authority set Ky/);
  expect(voteResultText(plan, 'Ky')).toMatch(/now: Ky$/);
});

test('the member list does not call a host unreachable if it needs no direct connection', () => {
  const cedar = {
    member: 'Kc',
    name: 'cedar',
    role: 'member',
    connected: false,
    isGone: false,
    dial: [],
  } as const;
  expect(membersText([cedar], [{ member: 'Kc', apart: true }])).toContain(
    'no direct connection needed',
  );
});
