import { ok } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { createMemberPoll } from '../admission/preSharedKeys.ts';
import type { Parts } from '../runtime/parts.ts';
import { changeKey } from './members.ts';

it('before a key rotation ends in a large cluster, the node asks each unconnected member once to confirm the new key', async () => {
  const called: string[] = [];
  const all = ['self', 'near', 'far', 'further'];
  const parts = {
    state: { key: { member: 'self' } },
    shell: { state: { stayConnectedTo: new Map([['near', 0]]) } },
    env: {
      replica: {
        members: new Map(all.map((name) => [name, { name }])),
        admissions: { members: () => all },
        registers: { isGone: () => false },
      },
    },
    preSharedKeys: {
      keys: ['new', 'old'],
      rotate: () => ok(undefined),
      isKnownTo: (member: string) => member === 'near' || called.includes(member),
    },
    pollMembers: createMemberPoll({ send: (to) => called.push(to) }, { mark: () => '' }),
  } as unknown as Parts;
  expect(changeKey(parts, true, false)).toMatchObject({
    error: { code: 'lacking', message: expect.stringContaining('try again in 6 s') },
  });
  await expect.poll(() => changeKey(parts, true, false).ok, { interval: 5 }).toBe(true);
  expect(called).toEqual(['far', 'further']);
});
