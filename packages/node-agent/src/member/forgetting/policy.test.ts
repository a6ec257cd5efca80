// The safeguards are tested through their caller, in kubernetes/controller/decide.test.ts.
import { expect, test } from 'vitest';
import { decideForgets, type ForgetHistory } from './policy.ts';

test('without an inventory of machines, a member is due to be forgotten once it was unreachable for the given time', () => {
  const peers = [
    { member: 'id-of-a', name: 'a', connected: false, lastHeardMs: null },
    { member: 'id-of-b', name: 'b', connected: true, lastHeardMs: 0 },
  ];
  let memory: ForgetHistory = { gone: {}, forgotten: {} };
  const dueAfter = (elapsedMs: number): readonly string[] => {
    const seen = { status: { name: 'me', peers }, elapsedMs, forgetAfterMs: 60_000 };
    const verdict = decideForgets(memory, seen, () => 'absent');
    memory = verdict.memory;
    return verdict.forget.map(({ name }) => name);
  };
  // Time before the first observation of a member does not count.
  expect([90_000, 59_000, 1_000].map(dueAfter)).toEqual([[], [], ['a']]);
});
