import { ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { retryAcrossRestart } from './agentCalls.ts';

it('a command waits for a restarting agent until the timeout, but does not retry other failures', async () => {
  const [down, revoked] = [refuse('agent-down', ''), refuse('revoked', '')];
  const answers = [down, refuse('storage-busy', ''), revoked];
  expect(await retryAcrossRestart(async () => answers.shift() ?? ok(1), 60_000)).toBe(revoked);
  expect(await retryAcrossRestart(async () => down, 0)).toBe(down);
});
