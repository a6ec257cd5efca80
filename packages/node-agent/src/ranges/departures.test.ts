import { ok } from '@hedgerow/core';
import { expect, it } from 'vitest';
import type { Agent } from '../contract/agent.ts';
import { checkRemovable } from './departures.ts';

/** Checks the removal of c, whose `forget` is in this state, while the plan advises force for `members`. */
function check(state: string, members: string[]) {
  const agent = {
    aboutForget: (member: string) => ok({ member, state }),
    planRemoval: () => ok({ steps: [{ action: 'force-forget', members, names: members }] }),
  };
  return checkRemovable(agent as unknown as Agent, ['c'], false);
}

it('a removal waits for its next round after a failed one, and does not ask for force', async () => {
  expect(await check('running', ['c'])).toEqual(ok(expect.stringContaining('slow to answer')));
});

it.each([
  ['has not begun', 'none', ['c']],
  ['has given up', 'refused', ['c']],
  ['has lost a guardian', 'running', ['b', 'c']],
])('a removal that %s asks for force', async (_, state, members) => {
  expect(await check(state, members)).toMatchObject({ error: { code: 'not-ready' } });
});
