import { expect, it } from 'vitest';
import { lostMemberNamed, resolveMemberName } from './memberNames.ts';

/** Members that all have the name c. An id says whether its member is gone, off or running. */
const named = (ids: readonly string[]) =>
  ids.map((member) => ({ member, name: 'c', isGone: member.startsWith('gone') }));

it.each([
  [[], { kind: 'unknown' }],
  [['off'], { kind: 'unique', member: 'off' }],
  [['gone'], { kind: 'unique', member: 'gone' }],
  [['off', 'running'], { kind: 'shared', members: ['off', 'running'] }],
  [['gone1', 'gone2'], { kind: 'shared', members: ['gone1', 'gone2'] }],
  [['off', 'gone'], { kind: 'reused', departed: ['gone'], current: ['off'] }],
])('a name of %j means %j', (ids, meaning) => {
  const other = { member: 'other', name: 'd', isGone: true };
  expect(resolveMemberName('c', [other, ...named(ids)])).toEqual(meaning);
});

it('the empty name means no member', () => {
  expect(resolveMemberName('', [{ member: 'new', name: '', isGone: false }]).kind).toBe('unknown');
});

it.each([
  [['off', 'running'], 'off'],
  [['off1', 'off2', 'running'], undefined],
  [['gone', 'off'], undefined],
  [['gone', 'off', 'running'], undefined],
  [['gone1', 'gone2'], undefined],
])('the lost one of %j is %s', (ids, lost) => {
  expect(lostMemberNamed('c', named(ids), (member) => member !== 'running')).toBe(lost);
});
