import { expect, it } from 'vitest';
import { checkLeave } from './leaveCheck.ts';
import type { Roster } from './roster.ts';

/** Each letter is a member, `a` is this node, and a capital does not answer. From three up, all guard each other. */
function rosterOf(letters: string, more: object = {}): Roster {
  const ids = letters.length < 3 ? [] : [...letters];
  const connections = ids.map((name) => ({ member: name, name, connected: true }));
  const guardians = { members: ids, quorum: Math.floor(ids.length / 2) + 1, connections };
  const members = [...letters].map((name) => ({ member: name, name, guardians }));
  const status = {
    member: 'a',
    state: 'ready',
    alarms: [],
    waiting: [],
    pools: [],
    guardians,
    ...more,
  };
  const unreachable = members.filter(({ name }) => /[A-Z]/.test(name));
  return { status, members, unreachable } as unknown as Roster;
}

const holdDown = { pools: [{ holdDownLeftMs: 86_400_000 }] };

it.each([
  ['a', holdDown, 'may leave', 'may leave'],
  ['ab', {}, 'may leave', 'may leave'],
  ['aB', {}, 'answers: B.', 'answers: B.'],
  ['aB', { state: 'leaving' }, 'may leave', 'answers: B.'],
  ['aB', { alarms: [{ code: 'forgotten' }] }, 'may leave', 'may leave'],
  ['abC', {}, 'members: C.', 'members: C.'],
  ['abCD', {}, 'guardians: C, D.', 'guardians: C, D.'],
  ['abcdE', {}, 'may leave', 'members: E.'],
  ['ab', holdDown, 'in 24 h', 'in 24 h'],
  ['ab', { pools: [{ holdDownExtended: true }] }, 'extended', 'extended'],
  ['ab', { state: 'quarantined' }, 'may leave', 'quarantined'],
  ['a', { state: 'joining' }, 'joining', 'joining'],
])('judges the cluster %s with %j', (letters, more, leave, down) => {
  const verdict = (command: 'leave' | 'down'): string => {
    const checked = checkLeave(rosterOf(letters, more), command);
    return checked.ok ? 'may leave' : checked.error.message;
  };
  expect(verdict('leave')).toContain(leave);
  expect(verdict('down')).toContain(down);
});
