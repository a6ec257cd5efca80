import { expect, it } from 'vitest';
import { checkLeave, checkRemoteLeave } from './leaveCheck.ts';
import type { OutageMembers } from './roster.ts';

/** Each letter is a member, `a` is this node, and a capital does not answer. From three up, all guard each other. */
function rosterOf(letters: string, more: object = {}): OutageMembers {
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
  return { status, members, unreachable } as unknown as OutageMembers;
}

const holdDown = { pools: [{ holdDownLeftMs: 86_400_000 }] };
const heldOn = (member: string): object => ({
  migrations: [{ members: [{ member, held: ['10.0.0.1'] }] }],
});

it.each([
  ['ab', heldOn('a'), '10.0.0.1', '10.0.0.1'],
  ['ab', heldOn('b'), 'may leave', 'may leave'],
  ['a', holdDown, 'may leave', 'may leave'],
  ['ab', {}, 'may leave', 'may leave'],
  ['aB', {}, 'from B.', 'hedgerow doctor'],
  ['aB', { state: 'leaving' }, 'may leave', 'from B.'],
  ['aB', { alarms: [{ code: 'forgotten' }] }, 'may leave', 'may leave'],
  ['abC', {}, 'from C.', 'from C.'],
  ['abCD', {}, 'from C, D.', 'from C, D.'],
  ['abcdE', {}, 'may leave', 'from E.'],
  ['ab', holdDown, 'in 24 h', 'in 24 h'],
  ['ab', { pools: [{ holdDownLeftMs: 0 }] }, 'must stay unused', 'must stay unused'],
  ['ab', { pools: [{ holdDownExtended: true }] }, 'must stay unused', 'must stay unused'],
  ['ab', { state: 'quarantined' }, 'may leave', 'quarantined'],
  ['a', { state: 'joining' }, 'joining', 'joining'],
])(
  'leave and down are allowed, or refused with a reason, in the cluster %s (capitals are unreachable) with %j',
  (letters, more, leave, down) => {
    const verdict = (command: 'leave' | 'down'): string => {
      const checked = checkLeave(rosterOf(letters, more), command);
      return checked.ok ? 'may leave' : checked.error.message;
    };
    expect(verdict('leave')).toContain(leave);
    expect(verdict('down')).toContain(down);
  },
);

it.each([
  ['ab', heldOn('a'), /may leave/],
  ['ab', heldOn('b'), /^b cannot leave.*10.0.0.1/],
  ['abC', {}, /^b cannot leave.*from C/],
  ['abCD', {}, /^b cannot leave.*from C, D/],
  ['abcdE', {}, /may leave/],
])(
  'a remote leave of b is allowed, or refused with a reason, in the cluster %s (capitals are unreachable) with %j',
  (letters, more, verdict) => {
    const checked = checkRemoteLeave(rosterOf(letters, more), 'b');
    expect(checked.ok ? 'may leave' : checked.error.message).toMatch(verdict);
  },
);
