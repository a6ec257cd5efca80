// One real agent votes on a checkpoint.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  baseId,
  type CheckpointBase,
  signCut,
  signSupport,
  signVote,
} from '../../packages/core/src/checkpoint/index.ts';
import { computeBaseAt, currentCut } from '../../packages/core/src/replica/checkpoints.ts';
import type { Replica } from '../../packages/core/src/replica/index.ts';
import { encodeVector } from '../../packages/core/src/replica/wire.ts';
import { until } from '../../tests/support/until.ts';
import type { SyntheticMember } from '../synthetic.ts';
import {
  type Cost,
  type JoinedNode,
  type MeasuredAgent,
  startMeasuredAgent,
  waitTimeoutMs,
} from './subject.ts';
import { encodeLogUpdate, loadReplica, logLengthAfterJoin, type Voters } from './voters.ts';

/** How many votes are on their way at a time. */
const voteBatchSize = 20;

/** Starts an agent that has all logs, and waits for its announcement. The returned replica follows its log. */
async function startMember(
  node: JoinedNode,
  voters: Voters,
  flags: readonly string[],
): Promise<{ subject: MeasuredAgent; replica: Replica }> {
  node.store(voters.updates);
  const replica = loadReplica(voters);
  const subject = await startMeasuredAgent(node, voters, flags, (message) => {
    if (message.type === 'syncUpdate') replica.receive(message.update);
  });
  await subject.ping();
  await syncUntil(subject, replica, () => replica.members.has(node.member));
  await settle(subject);
  return { subject, replica };
}

/** Waits for an entry of the agent. It usually arrives by gossip, so the costly request is rare. */
async function syncUntil(
  subject: MeasuredAgent,
  replica: Replica,
  isDone: () => boolean,
): Promise<void> {
  let nextSyncAtMs = performance.now() + 3_000;
  await until(
    'the agent publishes',
    async () => {
      if (isDone()) return true;
      if (performance.now() < nextSyncAtMs) return false;
      await subject.ping();
      subject.send({
        type: 'syncVector',
        vector: replica.vector(),
        hash: replica.mark(),
        reply: false,
      });
      nextSyncAtMs = performance.now() + 20_000;
      return false;
    },
    waitTimeoutMs,
  );
}

/** Waits until the agent has finished its current step, and the work that it defers by a moment. */
async function settle(subject: MeasuredAgent): Promise<void> {
  await subject.ping();
  await sleep(2_000);
  await subject.ping();
}

async function gossip(subject: MeasuredAgent, updates: readonly Uint8Array[]): Promise<void> {
  for (let at = 0; at < updates.length; at += voteBatchSize) {
    for (const update of updates.slice(at, at + voteBatchSize)) subject.transport.gossip(update);
    await sleep(20);
    await subject.ping();
  }
}

/** The agent checks a proposal, receives every member's support and vote, and takes the checkpoint. */
export async function measureVoter(node: JoinedNode, voters: Voters): Promise<Cost> {
  const { network, members } = voters;
  // With so high a threshold, the agent proposes nothing itself.
  const flags = ['--checkpoint-interval', '1s', '--checkpoint-entries', '1000000'];
  const { subject, replica } = await startMember(node, voters, flags);
  const base = computeBaseAt(replica, currentCut(replica)) as CheckpointBase;
  const choice = { generation: 1, round: 1, id: baseId(base) };
  const [proposer, ...others] = members as [SyntheticMember, ...SyntheticMember[]];
  const cut = signCut(proposer.signer, network, choice, encodeVector(currentCut(replica)));
  const supports = others.map((each) =>
    encodeLogUpdate(each, logLengthAfterJoin, [signSupport(each.signer, network, choice)]),
  );
  const votes = others.map((each) =>
    encodeLogUpdate(each, logLengthAfterJoin + 1, [signVote(each.signer, network, choice)]),
  );
  await settle(subject);
  const cost = await subject.measure(async () => {
    subject.send({
      type: 'syncUpdate',
      update: encodeLogUpdate(proposer, logLengthAfterJoin, cut),
      more: false,
    });
    await syncUntil(subject, replica, () => replica.proposals.roundOf(node.member) === 1);
    await gossip(subject, [...supports, ...votes]);
    await subject.untilLogged('took a checkpoint');
    await settle(subject);
  });
  const { checkpoint: taken } = await subject.agent.status();
  const { entries = 0 } = taken as { entries?: number };
  // A stall that ends the connection loses the votes that are on their way.
  if (taken?.id !== choice.id || entries < 2 * others.length - 5 * voteBatchSize)
    throw new Error(`the agent missed votes: ${JSON.stringify(taken)}`);
  return cost;
}
