// A partial mesh, as in a large cluster. `meshUpTo: 3` enables it from four members on.
import { must } from '@hedgerow/core';
import { type Agent, joinCluster } from '@hedgerow/node-agent';
import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import {
  fastTuning,
  foundAndStart,
  quickOptions,
  serializedView,
  start,
} from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

const tuning = { ...fastTuning, meshUpTo: 3, neighbours: 1, heartbeatMs: 500 };
const others = Array.from({ length: 7 }, (_, at) => `n${at + 1}`);

async function form(): Promise<readonly Agent[]> {
  const home = createHome(cleanup);
  const optionsOf = (name: string) => ({ ...quickOptions(home, name), tuning });
  const agents = [await foundAndStart(cleanup, optionsOf('n0'), 'default=10.80.0.0/16,block=28')];
  for (const name of others) {
    const token = must((agents[0] as Agent).createToken({ role: 'operator' }));
    const options = optionsOf(name);
    // All agents share one process, which may be busy for longer than a joining node waits for an answer.
    await until(`${name} is let in`, async () => {
      const joined = await joinCluster({ stateDir: options.stateDir, token });
      return joined.ok;
    });
    agents.push(await start(cleanup, options));
  }
  return agents;
}

describe('eight members in a partial mesh', () => {
  it('allocate distinct addresses, agree on ownership, and forget a stopped member', async () => {
    const agents = await form();
    const held = await Promise.all(
      agents.map(async (agent, at) =>
        must(await agent.allocate({ pool: 'default', attachment: `c${at}`, waitMs: 100_000 })),
      ),
    );
    expect(new Set(held.map(({ address }) => address)).size).toBe(agents.length);
    await until('all know the same', () => new Set(agents.map(serializedView)).size === 1);
    await until('each has guardians', () =>
      agents.every((agent) => agent.status().guardians.members.length >= 4),
    );
    const gone = agents.at(-1) as Agent;
    const { member } = gone;
    await gone.stop();
    const asked = agents[1] as Agent;
    await until('it is forgotten', () => {
      const { state } = must(asked.aboutForget(member));
      if (state === 'none' || state === 'refused') asked.forget(member, true);
      return state === 'done';
    });
    await until('all know who has its addresses', () =>
      agents.slice(0, -1).every((agent) => {
        const pieces = agent.map().pools.flatMap((pool) => pool.pieces);
        return pieces.every(({ owner }) => owner !== member);
      }),
    );
  }, 240_000);
});
