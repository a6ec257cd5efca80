import { ok } from '@hedgerow/core';
import { Admissions, highestLevel } from '@hedgerow/core/internal/membership';
import { expect, it } from 'vitest';
import { createKey, signerOf } from '../identity/keys/index.ts';
import { invite, signBearerProof } from '../identity/token/index.ts';
import { answerJoin, type JoinContext } from './answerJoin.ts';

const network = `sha256:${'0'.repeat(64)}`;
const nowMs = 1_000_000_000;

/** The sponsor's answer to a token without a use limit, after `count` members have joined with it. */
function afterJoins(count: number): string {
  const [sponsor, bearer, newcomer] = [createKey(), createKey(), createKey()];
  const issuer = { network, signer: signerOf(sponsor), counter: sponsor.member, nowMs };
  const invitation = invite(issuer, bearer.member, {});
  const members = Array.from({ length: count }, (_, at) => `m${at}`);
  const token = { id: bearer.member, invitation, isRevoked: false, members };
  const store = {
    identity: { network, genesis: new Uint8Array() },
    tokens: () => ok([token]),
    recordToken: () => ok(undefined),
  };
  const founders = [{ member: sponsor.member }];
  const admissions = new Admissions({ nonce: '', founders, authorities: [] });
  const entrance = {
    state: { store, key: sponsor },
    env: { replica: { admissions, members: new Map(), levels: { wanted: highestLevel } } },
    shell: { state: {}, dispatch: () => {} },
    features: [],
    log: { info: () => {} },
  } as unknown as JoinContext;
  const proof = signBearerProof(signerOf(bearer), newcomer.member);
  const answer = answerJoin(
    entrance,
    newcomer.member,
    { network, invitation, proof, level: highestLevel },
    '',
    { nowMs },
  );
  return answer.kind === 'refused' ? answer.message : answer.kind;
}

it('a token without a use limit admits at most 1024 members', () => {
  expect(afterJoins(1023)).toBe('welcome');
  expect(afterJoins(1024)).toMatch(
    /^The token was valid for 1024 members, and as many joined with it/,
  );
});
