/** Finds out whether an agent of a token's cluster still runs, without joining it. */
import { ok } from '@hedgerow/core';
import { createKey } from '../../member/identity/keys/index.ts';
import type { DecodedToken } from '../../member/identity/token/index.ts';

const maxProbes = 16;

/** The first of these multiaddrs at which a member of the token's cluster answers. */
export async function findReachableSponsor(
  { psk, invitation: { network } }: DecodedToken,
  multiaddrs: readonly string[],
): Promise<string | undefined> {
  const { requestJoin } = await import('../../member/transport/index.ts');
  // Without an id, a member that has taken over the address counts too.
  const targets = [...new Set(multiaddrs.map((multiaddr) => multiaddr.replace(/\/p2p\/\w+$/, '')))];
  const answers = await Promise.all(
    targets.slice(0, maxProbes).map(async (multiaddr) => {
      // A member refuses a request without an invitation, and stores nothing.
      const request = { dial: [multiaddr], psk, key: createKey(), question: { network } };
      const answer = await requestJoin({ ...request, beforeRequest: () => ok(undefined) });
      return answer.ok || (!answer.error.isUnheard && answer.error.code !== 'other-network');
    }),
  );
  return targets[answers.indexOf(true)];
}
