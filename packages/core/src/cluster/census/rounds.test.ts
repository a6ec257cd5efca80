import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { signStuck } from '../../register/index.ts';
import type { CensusAnswer, CensusScope } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, network } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import type { Census } from '../state/index.ts';
import {
  advanceCensus,
  censusWakeMs,
  onCensusAnswer,
  recordOwnAnswer,
  startCensus,
} from './heir.ts';
import { ownershipHash } from './participant.ts';

const owners = ['x'];
const orders = [signGiveUp(network, fakeSigner('a'), { member: 'x', heir: 'a' })] as const;

/** An heir that has asked itself and `b`. */
function asking(): TestNode {
  const node = bootedNode();
  node.receiveGossip(...announcements('a', 'b', 'x'));
  startCensus(node.turn(), { named: owners, owners, orders, now: false });
  advanceCensus(node.turn());
  return node;
}

/** The answer of a member that can write to its register. */
function answer(node: TestNode, stuck: CensusScope['stuck'] = []): CensusAnswer {
  const owned = ownershipHash(node.turn(), { owners, stuck });
  return { owners, stuck, owned, isShut: true, held: [], leaving: [], additions: [], dealings: [] };
}

it("a census continues without a pause when the last missing answer is the heir's own", () => {
  const node = asking();
  onCensusAnswer(node.turn(), 'b', answer(node));
  expect(censusWakeMs(node.turn().state)).toBeGreaterThan(node.clock.nowMs);
  recordOwnAnswer(node.turn(), answer(node));
  expect(censusWakeMs(node.turn().state)).toBe(node.clock.nowMs);
});

it('a census returns no register to a member that has regained its quorum, and starts a new round', () => {
  const node = asking();
  const census = node.turn().state.censuses.taken as Census;
  census.stuck = [signStuck(network, fakeSigner('b'), { epoch: 2, store: 'sb' })];
  for (const member of 'ab') onCensusAnswer(node.turn(), member, answer(node, census.stuck));
  advanceCensus(node.turn());
  expect([census.stuck, node.queue]).toEqual([[], []]);
});

it('a guardian with a full disk pauses before it retries the write that a census requires', () => {
  const cluster = new TestCluster([...'abx']);
  cluster.down('x');
  const node = cluster.node('b');
  node.isDiskSlow = true;
  expect(node.receive('a', { type: 'census', owners, stuck: [], orders })).toContain(
    'persistAcceptor',
  );
  expect([...node.fail(), ...node.advance(1)]).not.toContain('persistAcceptor');
  expect(node.advance(node.turn().state.tuning.persistRetryMs)).toContain('persistAcceptor');
});
