import { expect, it } from 'vitest';
import { explainMissingToken } from './missedToken.ts';
import { FakeHost, hostThatIsUp, refusalOf, upPlan } from './testHost.ts';

it('up notices an empty or misnamed token variable', () => {
  expect(explainMissingToken({ HEDGEROW_TOKEN: '' })).toContain('empty');
  expect(explainMissingToken({ HEDGEROW_TOKEN_FILE: '/a' })).toContain('HEDGEROW_TOKEN_FILE');
  expect(explainMissingToken({ HEDGEROW_ZONE: 'a' })).toBeUndefined();
});

it('up notices a token variable that sudo dropped, even through a shell', () => {
  const files = new Map([
    ['/proc/self/status', 'Pid:\t9\nPPid:\t8\n'],
    ['/proc/8/status', 'PPid:\t7\n'],
    ['/proc/7/comm', 'sudo\n'],
  ]);
  const read = (path: string): string => files.get(path) ?? '';
  expect(explainMissingToken({ SUDO_USER: 'ann' }, read)).toBeUndefined();
  files.set('/proc/7/environ', 'A=b\0HEDGEROW_TOKEN=secret\0');
  expect(explainMissingToken({ SUDO_USER: 'ann' }, read)).toContain('sudo -E');
});

it('a token that did not reach up stops a new host from founding a cluster, and does not affect a member', async () => {
  const request = { missedToken: 'It is empty' };
  expect(refusalOf(await upPlan(new FakeHost(), request))).toMatch(/^usage: It is empty/);
  expect(refusalOf(await upPlan(await hostThatIsUp(), request))).toBe('no refusal');
});
