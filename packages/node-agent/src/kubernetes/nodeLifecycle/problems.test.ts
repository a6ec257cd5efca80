import { expect, test } from 'vitest';
import { removalStep } from '../../api/testAgent.ts';
import type { RemovalStep } from '../../contract/departures.ts';
import { lostMemberProblems } from './problems.ts';
import { silent, threeNodes, viewOf } from './testCluster.ts';

const plain = removalStep('forget', ['b']);
const force = removalStep('force-forget', ['b', 'c']);

function problemOf(steps: RemovalStep[], stranding: string[], withoutQuorum: string[] = []) {
  const view = viewOf([silent('b'), silent('c')], ['a'], threeNodes);
  const plan = { steps, withoutQuorum, unknown: [] };
  return lostMemberProblems(
    view,
    plan,
    stranding,
    ({ action, members }) => `${action} ${members}`,
  ).get('a');
}

test('a member whose Node was deleted is reported to the operator only while it owns addresses', () => {
  expect(problemOf([plain], [])).toBeUndefined();
  expect(problemOf([plain], ['b'])).toEqual({
    code: 'node-deleted',
    message: expect.stringContaining('`forget b`'),
  });
});

test('one command forgets all deleted members that own addresses', () => {
  const steps = [plain, removalStep('forget', ['c'])];
  expect(problemOf(steps, ['b', 'c'])?.message).toContain('`forget b,c`');
  expect(problemOf(steps, ['c'])?.message).toContain('`forget c`');
});

test('without a quorum, the operator is advised one force-forget command for all missing members, with its risk', () => {
  expect(problemOf([force], ['b'], ['a'])).toEqual({
    code: 'no-quorum',
    message: expect.stringMatching(/`force-forget b,c`.*Risk: /),
  });
});

test('if recovery needs an ordinary forget before a force-forget, the operator is advised the ordinary one first', () => {
  expect(problemOf([plain, force], ['c'])?.message).toContain('`forget b`');
});

test('a deleted member that never started is reported with its revocation', () => {
  expect(problemOf([removalStep('revoke', ['b'])], [])?.message).toContain('`revoke b`');
});
