// Tokens that a sponsor rejects, by the code of its refusal.

import { must } from '@hedgerow/core';
import { createKey } from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { decodeToken } from '../../packages/node-agent/src/member/identity/token/index.ts';
import { mustRun } from '../support/run.ts';
import { hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { joinWithToken } from './attacks/identity.ts';

async function token({ place }: TestNode, ...options: readonly string[]): Promise<string> {
  const directoryFlags = ['--state', place.stateDir, '--run', place.runDir];
  return (
    await mustRun(hedgerow, ['token', 'create', ...options, ...directoryFlags])
  ).stdout.trim();
}

/** Makes each of them on a sponsor. */
export const invalidTokens: Readonly<Record<string, (sponsor: TestNode) => Promise<string>>> = {
  'token-expired': async (sponsor) => {
    const shortLived = await token(sponsor, '--ttl', '1s');
    const { expiresAtMs } = must(decodeToken(shortLived)).invitation;
    await until('it has expired', () => Date.now() > expiresAtMs);
    return shortLived;
  },
  'token-used': async (sponsor) => {
    const singleUse = await token(sponsor, '--uses', '1');
    must(await joinWithToken(singleUse));
    return singleUse;
  },
  'token-revoked': async (sponsor) => {
    const revoked = await token(sponsor);
    const { stateDir, runDir } = sponsor.place;
    const { id } = must(decodeToken(revoked)).invitation;
    await mustRun(hedgerow, ['token', 'revoke', id, '--state', stateDir, '--run', runDir]);
    return revoked;
  },
  'token-member': (sponsor) => token(sponsor, '--for', createKey().member),
};
