import { signAdmission, signRevocation } from '@hedgerow/core/internal/entries';
import { Admissions } from '@hedgerow/core/internal/membership';
import { beforeEach, expect, test } from 'vitest';
import type { TokenOptions } from '../../../contract/tokens.ts';
import { type AgentKey, keyFromSeed, signerOf, verify } from '../keys/index.ts';
import { signBearerProof } from './invitation.ts';
import { invite } from './issue.ts';
import { validateInvitation } from './validate.ts';

const [authority, founder, sponsor, newcomer, other, bearer] = [1, 2, 3, 4, 5, 6].map((n) =>
  keyFromSeed(new Uint8Array(32).fill(n)),
) as [AgentKey, AgentKey, AgentKey, AgentKey, AgentKey, AgentKey];
const network = `sha256:${'ab'.repeat(32)}`;
const madeAtMs = 1_700_000_000_000;
const hourMs = 3_600_000;

let admissions: Admissions;
beforeEach(() => {
  const founders = [{ member: founder.member }];
  admissions = new Admissions({ nonce: '', founders, authorities: [authority.member] });
  const body = { network, member: sponsor.member, sequence: 1, salt: '' };
  admissions.add(signAdmission(signerOf(founder), { ...body, role: 'sponsor' }));
});

function invitationBy(issuer: AgentKey, request: TokenOptions = {}): Uint8Array {
  const by = { network, signer: signerOf(issuer), counter: issuer.member, nowMs: madeAtMs };
  return invite(by, bearer.member, { ttlMs: hourMs, ...request });
}

function judged(
  signed: Uint8Array,
  { member = newcomer, named = newcomer, nowMs = madeAtMs, here = network } = {},
): string {
  const proof = signBearerProof(signerOf(bearer), named.member);
  const shown = { member: member.member, signed, proof };
  const result = validateInvitation(shown, { network: here, nowMs, admissions, verify });
  return result.ok ? `as ${result.value.role}` : result.error.code;
}

test('authorities and operators may invite an operator, sponsors only a member, and other keys no one', () => {
  for (const by of [authority, founder, sponsor])
    expect(judged(invitationBy(by))).toBe('as member');
  for (const by of [authority, founder]) {
    expect(judged(invitationBy(by, { role: 'operator' }))).toBe('as operator');
  }
  expect(judged(invitationBy(sponsor, { role: 'sponsor' }))).toBe('token-issuer');
  expect(judged(invitationBy(other))).toBe('token-issuer');
});

test('a token is refused if it or its sponsor was revoked', () => {
  const signed = invitationBy(sponsor);
  const revoke = (member: string) =>
    admissions.add(signRevocation(signerOf(authority), { network, member, sequence: 1 }));
  revoke(sponsor.member);
  expect(judged(signed)).toBe('token-issuer');
  revoke(bearer.member);
  expect(judged(invitationBy(founder))).toBe('token-revoked');
});

test("a token is valid until it expires by the sponsor's clock, which may be 5 minutes behind", () => {
  const signed = invitationBy(founder);
  expect(judged(signed, { nowMs: madeAtMs + hourMs })).toBe('as member');
  expect(judged(signed, { nowMs: madeAtMs + hourMs + 1 })).toBe('token-expired');
  expect(judged(signed, { nowMs: madeAtMs - 300_000 })).toBe('as member');
  expect(judged(signed, { nowMs: 0 })).toBe('clock');
});

test("an invitation admits only the token's bearer, or the one member that it names", () => {
  expect(judged(invitationBy(founder), { named: other })).toBe('token-member');
  const own = invitationBy(founder, { member: newcomer.member });
  expect(judged(own, { named: other })).toBe('as member');
  expect(judged(own, { member: other })).toBe('token-member');
});

test('an invitation is refused in another cluster, or if any byte was changed', () => {
  const signed = invitationBy(founder);
  expect(judged(signed, { here: `sha256:${'cd'.repeat(32)}` })).toBe('token-network');
  for (let at = 0; at < signed.length; at++) {
    const changed = signed.map((byte, index) => (index === at ? byte ^ 1 : byte));
    expect(judged(changed)).toMatch(/^token-(malformed|issuer)$/);
  }
});
