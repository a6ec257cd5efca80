import { expect, test } from 'vitest';
import { type ForgetCommand, lossProblems } from './problems.ts';
import { member, silent, threeNodes, viewOf } from './testCluster.ts';

const command: ForgetCommand = (members, isForced) => `${isForced ? 'force' : 'forget'} ${members}`;

test('a deleted member needs an operator only while it owns addresses', () => {
  const view = viewOf([silent('b'), member('c')], ['a', 'c'], threeNodes);
  expect(lossProblems(view, [], command).size).toBe(0);
  expect(Object.fromEntries(lossProblems(view, ['b'], command))).toEqual({
    a: {
      code: 'node-deleted',
      message: expect.stringContaining('`forget b`'),
    },
  });
});

test('a node without a quorum gets one force-forget for all silent members', () => {
  const view = viewOf([silent('b'), silent('c')], ['a', 'c'], threeNodes);
  expect(Object.fromEntries(lossProblems(view, ['b'], command))).toEqual({
    a: { code: 'no-quorum', message: expect.stringContaining('`force b,c`') },
  });
});

test('a force-forget for a deleted member names the owner, the lost quorum and the risk', () => {
  const view = viewOf([silent('b'), silent('c')], ['a'], threeNodes);
  const alone = member('a', { guardians: { members: ['a'], quorum: 1 } });
  const members = [alone, silent('b'), silent('c')];
  expect(lossProblems({ ...view, members }, ['c'], command).get('a')).toEqual({
    code: 'node-deleted',
    message: expect.stringMatching(/^no answer from c\. A quorum is lost.*`force b,c`.*Risk: /),
  });
});
