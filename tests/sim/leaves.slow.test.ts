// A leave ends, or says what ends it.
import { remediesOf, waitingOf } from '@hedgerow/core/internal/cluster';
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { checkAfterAdvice, kill } from './mutants/deadEnds.ts';
import { dropInputs } from './mutants/grantHelpers.ts';
import { forget, minute, nodeAt, startCluster, wait } from './mutants/helpers.ts';
import { heirDies, leave, leaveSituations } from './mutants/leaves.ts';

function knowledgeOf({ state, replica, clock, cluster }: testing.SimNode) {
  if (state === undefined || replica === undefined) throw new Error('the node is down');
  return [state, { replica, nowMs: clock.localMs(cluster.nowMs) }] as const;
}

function whyStaying(node: testing.SimNode): unknown {
  return waitingOf(...knowledgeOf(node)).find(({ code }) => code === 'leaving');
}

it.each(Object.entries(leaveSituations))('a leave completes in the situation %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});

it('a leaving guardian reports the dead member that it waits for, and finishes once that member is forgotten', () => {
  const cluster = startCluster(testing, 1, 4);
  const [leaver, dead] = [nodeAt(cluster, 1), nodeAt(cluster, 3)];
  kill(testing, [dead]);
  wait(cluster, minute);
  leave(leaver);
  wait(cluster, 3 * minute);
  expect(whyStaying(leaver)).toMatchObject({ cause: 'unreachable', args: { member: dead.member } });
  const advice = remediesOf(...knowledgeOf(nodeAt(cluster, 0)));
  expect(advice.at(-1)).toEqual({ action: 'forget', members: [dead.member] });
  forget(cluster, dead, false);
  wait(cluster, minute);
  expect([leaver.buriedBy, cluster.violation]).toEqual(['left', undefined]);
});

it('a leaving guardian reports a running member that does not replace it', () => {
  const cluster = startCluster(testing, 1, 4);
  const [leaver, stuck] = [nodeAt(cluster, 1), nodeAt(cluster, 3)];
  dropInputs(stuck, (input) => {
    const isAnswer = input.type === 'message' && input.message.type === 'registerAnswer';
    return isAnswer && leaver.disk.register.estate.sealed === true;
  });
  leave(leaver);
  wait(cluster, 3 * minute);
  expect(whyStaying(leaver)).toMatchObject({ cause: 'needed', args: { member: stuck.member } });
});

it("a leaving node reports a forgotten member whose heir died, and finishes once another node's advice is followed", () => {
  const { cluster, leaver, forgotten } = heirDies(testing, (heir, { member }) =>
    heir.cluster.nodes.slice(1).some(({ replica }) => replica?.registers.isGone(member)),
  );
  leave(leaver);
  wait(cluster, 3 * minute);
  const args = { member: forgotten.member };
  expect(whyStaying(leaver)).toMatchObject({ cause: 'stranded', args });
  expect(checkAfterAdvice(testing, cluster)).toBe(undefined);
  expect(leaver.buriedBy).toBe('left');
});
