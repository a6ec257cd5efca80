// Commands that need the authority key, for agents in the test's own process. Each waits for its result.

import type { Signer } from '@hedgerow/core/internal/crypto';
import { encodeEntry, signAddition, signGiveUp } from '@hedgerow/core/internal/entries';
import { type Agent, must } from '@hedgerow/node-agent';
import { until } from './until.ts';

export async function addPool(agent: Agent, authority: Signer, spec: string): Promise<void> {
  const { addition } = await until('the pool is allowed', () =>
    must(agent.planAddition(spec, authority.member)),
  );
  must(agent.publishMembership([encodeEntry(signAddition(authority, addition))]));
  await until('the pool exists', () =>
    agent.pools().some(({ name }) => name === addition.pool.name),
  );
}

export async function forceForget(
  heir: Agent,
  authority: Signer,
  dead: readonly [Agent, ...Agent[]],
): Promise<void> {
  const orders = dead.map(({ member }) =>
    signGiveUp(heir.network, authority, { member, heir: heir.member }),
  );
  await until('they are forgotten', () => {
    const { state } = must(heir.aboutForget(dead[0].member));
    if (state === 'none' || state === 'refused')
      must(heir.forget(dead[0].member, { unsafe: { orders } }));
    return state === 'done';
  });
}
