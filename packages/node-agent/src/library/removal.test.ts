import { ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import type { Agent } from '../contract/agent.ts';
import { findLostReplica } from './removal.ts';

type Reaction = 'answers' | 'is silent' | 'disconnects';

/** Resolves the name c, which two members have. The connected one shows one reaction to each request for its status. */
function findAmongTwo(reactions: Reaction[], signal?: AbortSignal) {
  const connected = { member: 'connected', name: 'c', connected: true, isGone: false };
  const peers = [connected, { ...connected, member: 'unreachable', connected: false }];
  const agent = {
    members: () => peers,
    status: () => ({ peers }),
    aboutForget: (text: string) =>
      text === 'c' ? refuse('ambiguous', 'Pass one of the ids.') : ok({ member: text }),
    askNode: async () => {
      const reaction = reactions.shift();
      if (reaction === 'disconnects') connected.connected = false;
      return reaction === 'answers' ? {} : undefined;
    },
  };
  return findLostReplica(agent as unknown as Agent, 'c', signal);
}

it('a shared name means the unreachable member once the other one has answered', async () => {
  expect(await findAmongTwo(['is silent', 'answers'])).toEqual(ok({ member: 'unreachable' }));
});

it('a shared name is refused if the other member only seemed connected, as after a power cut', async () => {
  expect(await findAmongTwo(['is silent', 'disconnects'])).toMatchObject({
    error: { code: 'ambiguous', message: expect.stringContaining('connected, unreachable') },
  });
});

it('a signal ends the wait for the other member', async () => {
  expect(await findAmongTwo([], AbortSignal.abort())).toMatchObject({ error: { code: 'aborted' } });
});
