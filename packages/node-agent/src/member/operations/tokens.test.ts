import { signRevocation } from '@hedgerow/core/internal/entries';
import { Admissions } from '@hedgerow/core/internal/membership';
import { expect, it } from 'vitest';
import { createKey, signerOf } from '../identity/keys/index.ts';
import { invite, type TokenOptions } from '../identity/token/index.ts';
import type { Parts } from '../runtime/parts.ts';
import { createToken } from './tokens.ts';

const network = `sha256:${'0'.repeat(64)}`;
const [founder, plain, authority, revoked] = [createKey(), createKey(), createKey(), createKey()];

/** Why a member that is not a sponsor refuses to create a token. With `isSigned`, `by` has signed the invitation. */
function refusal(
  request: TokenOptions,
  isSigned: boolean,
  gone: readonly string[] = [],
  by = authority,
): string {
  const admissions = new Admissions({
    nonce: '',
    founders: [{ member: founder.member }],
    authorities: [authority.member],
  });
  const revocation = { network, member: revoked.member, sequence: 1 };
  admissions.add(signRevocation(signerOf(authority), revocation));
  const registers = { isGone: (member: string) => gone.includes(member) };
  const members = new Map([[founder.member, { name: 'alder' }]]);
  const parts = {
    state: { key: plain },
    env: { replica: { admissions, registers, members } },
  } as unknown as Parts;
  const issuer = { network, signer: signerOf(by), counter: plain.member, nowMs: 0 };
  const signed = invite(issuer, createKey().member, request);
  const made = createToken(parts, request, isSigned ? { signed } : undefined);
  return made.ok ? '' : made.error.message;
}

it('createToken on a member without the right to invite names the hosts that have it, except departed ones', () => {
  expect(refusal({}, false)).toMatch(/Create the token on alder, or specify an authority key/);
  expect(refusal({}, false, [founder.member])).toMatch(/No remaining host may do so: .* `member`/);
});

it('createToken refuses a token that no sponsor could accept, although an authority signed it', () => {
  expect(refusal({ uses: 1 }, true)).toMatch(/count its uses, .* without a limit on uses/);
  expect(refusal({}, true, [founder.member])).toMatch(/no remaining host .* with `member`/);
});

it('createToken refuses a signer that is not an authority, and a token for a revoked member', () => {
  expect(refusal({}, true, [], createKey())).toMatch(
    /signed by .* which is not a current authority/,
  );
  for (const isSigned of [true, false]) {
    expect(refusal({ member: revoked.member }, isSigned)).toMatch(/was revoked/);
  }
});

it("createToken refuses a token that would replace an existing operator's role", () => {
  const { member } = founder;
  for (const isSigned of [true, false])
    expect(refusal({ member }, isSigned)).toMatch(/alder is already a member, as operator/);
});
