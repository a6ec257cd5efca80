import { expect, test } from 'vitest';
import { commandLineName } from './recovery.ts';

test.each([
  ['a unique name', 'birch.example-1', 'birch.example-1'],
  ['a name that another member has too', 'alder', 'Kb'],
  ['a name that is the id of another member', 'Ka', 'Kb'],
  ['a name that a shell would run', 'x; reboot', 'Kb'],
  ['a name that looks like a flag', '--now', 'Kb'],
  ['no name', '', 'Kb'],
])('a recovery command identifies a member with %s', (_, name, expected) => {
  const members = new Map([
    ['Ka', { name: 'alder' }],
    ['Kb', { name }],
  ]);
  expect(commandLineName(members, 'Kb')).toBe(expected);
});
