import { recoveryStep } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { commandLineName, exemptAnsweringMembers } from './recovery.ts';

test.each([
  ['a unique name', 'birch.example-1', 'birch.example-1'],
  ['a host and port as its name', 'ipam-0:5710', 'ipam-0:5710'],
  ['a name that another member has too', 'alder', 'Kb'],
  ['a name that is the id of another member', 'Ka', 'Kb'],
  ['a name that a shell would run', 'x; reboot', 'Kb'],
  ['a name that looks like a flag', '--now', 'Kb'],
  ['no name', '', 'Kb'],
])(
  "a recovery command uses a member's name only if it is unique and safe, and otherwise its id: %s",
  (_, name, expected) => {
    const members = new Map([
      ['Ka', { name: 'alder' }],
      ['Kb', { name }],
    ]);
    expect(commandLineName(members, 'Kb')).toBe(expected);
  },
);

test('a recovery plan forgets no member that still answers', () => {
  const blocked = [
    { action: 'check-others', members: ['Kb', 'Kc'] },
    { action: 'reconnect', members: ['Kb', 'Kc'] },
    { action: 'forget', members: ['Kb'] },
    { action: 'force-forget', members: ['Kb', 'Kc'] },
  ] as const;
  expect(exemptAnsweringMembers(blocked, new Set(['Kd']))).toEqual(blocked);
  expect(exemptAnsweringMembers(blocked, new Set(['Kb']))).toEqual([
    { action: 'repair-connection', members: ['Kb'] },
    { action: 'check-others', members: ['Kc'] },
    { action: 'reconnect', members: ['Kc'] },
  ]);
  expect(
    exemptAnsweringMembers([{ action: 'forget', members: ['Kb', 'Kc'] }], new Set(['Kb'])),
  ).toEqual([
    { action: 'repair-connection', members: ['Kb'] },
    { action: 'forget', members: ['Kc'] },
  ]);
});

test.each(['rejoin', 'replace', 'synchronize', 'check-others'] as const)(
  'on a host that was set up with up, the recovery step %s advises up, and not join, rejoin or init',
  (action) => {
    const context = { nameOf: String, isOperator: true, holdDownMs: 1, hasUp: true };
    const { summary, commands } = recoveryStep({ action, members: ['birch'] }, context);
    expect(`${summary} ${commands}`).toContain('hedgerow up TOKEN');
    expect(`${summary} ${commands}`).not.toMatch(/rejoin|--peer|hedgerow (join|init)/);
  },
);
