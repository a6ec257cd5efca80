import { assert, expect, test } from 'vitest';
import {
  destroyMachines,
  forceForget,
  ownershipProblems,
  settledCluster,
} from '../../testing/run/lossFixtures.ts';
import { guardiansOf } from '../register/index.ts';

test('a recipient gets a lost record from the guardians of its force-forgotten donor', () => {
  const cluster = settledCluster(6);
  const [donor, ...others] = cluster.nodes;
  assert(donor?.state);
  const { members } = guardiansOf(donor.state);
  const recipient = others.find(({ member }) => !members.includes(member));
  assert(recipient);

  // The recipient's guardians accept the grant, but it crashes before it learns that.
  const take = recipient.take.bind(recipient);
  recipient.take = (input) =>
    input.type === 'message' && input.message.type === 'registerAnswer' ? undefined : take(input);
  const inCounter = recipient.disk.register.estate.in[donor.member] ?? 0;
  const ask = { type: 'request', pool: 'default', length: 26, needed: true, inCounter } as const;
  donor.take({ type: 'message', from: recipient.member, message: ask });
  cluster.runUntil(cluster.nowMs + 500);
  recipient.crash('crash', false);
  recipient.take = take;
  destroyMachines(cluster, [donor]);
  recipient.start();
  cluster.runUntil(cluster.nowMs + 1_000);
  expect(recipient.disk.register.estate.in[donor.member]).toBe(inCounter + 1);

  const lost = others.filter(({ member }) => members.includes(member)).slice(0, 2);
  destroyMachines(cluster, lost);
  forceForget(recipient, [donor, ...lost]);
  const living = others.filter((node) => !lost.includes(node));
  expect(ownershipProblems(cluster, living)).toEqual([]);
});
