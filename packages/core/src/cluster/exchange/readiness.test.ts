import { expect, it } from 'vitest';
import { maxHoldings } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { requestSpecificBlock } from './specificBlock.ts';

const grant = { type: 'grant', counter: 1, record: grantRecord('10.0.0.0/26', 'new') } as const;

function requests(said: readonly string[]): readonly string[] {
  return said.filter((text) => text.includes(': request'));
}

function thirdMember(): TestNode {
  const node = bootedNode({ member: 'new' });
  node.receiveGossip(...announcements('new', 'a', 'b'));
  return node;
}

/** Requests an address that `a` owns, and returns the reason that the plugin would print. */
function obstacleOf(node: TestNode): string | undefined {
  node.applyRaw({ type: 'wanted', pool: pool.name, requested: '10.0.0.9/32' });
  return [...node.turn().state.requests.values()][0]?.obstacle?.detail;
}

/** True if the node sends a request for a block that `a` owns. */
function requestsBlock(node: TestNode): boolean {
  const turn = node.turn();
  const piece = [...turn.env.replica.view.pieces(pool.name)].find(({ owner }) => owner === 'a');
  requestSpecificBlock(turn, pool, `${piece?.prefix.split('/')[0]}/${pool.blockLength}`);
  return requests(describeEffects(turn.effects)).length > 0;
}

it('a new member that has no guardians yet waits 3 s for them before it requests space', () => {
  const node = thirdMember();
  expect(requests([...node.connect('a'), ...node.advance(2_999)])).toEqual([]);
  expect(requestsBlock(node)).toBe(false);
  expect(node.wakeAtMs).toBe(node.clock.nowMs + 1);
  expect(requests(node.advance(1))).toHaveLength(1);
});

it('a new node that has waited 3 s for guardians accepts a deferred grant without them, and warns', () => {
  const node = thirdMember();
  node.connect('a');
  expect(node.receive('a', grant)).not.toContain('a: ack 1');
  expect(node.advance(3_000)).toContain('a: ack 1');
  expect(node.waiting).toContainEqual(
    expect.objectContaining({ code: 'guardians', args: { members: ['b'] } }),
  );
});

it('a new node without guardians neither requests nor accepts space while two other members are connected', () => {
  const node = thirdMember();
  const said = [...node.connect('a', 'b'), ...node.advance(10_000), ...node.receive('a', grant)];
  expect(requests(said)).toEqual([]);
  expect(node.holdings).toEqual([]);
});

it('a node requests nothing without a quorum', () => {
  const cluster = new TestCluster([...'abcd']);
  expect(requestsBlock(cluster.node('b'))).toBe(true);
  cluster.down('c', 'd');
  expect(requestsBlock(cluster.node('b'))).toBe(false);
});

it('a node requests nothing until a failed write has succeeded', () => {
  const node = bootedNode({ member: 'new' });
  node.connect('a');
  node.isDiskSlow = true;
  node.receive('a', grant);
  node.fail();
  expect(requestsBlock(node)).toBe(false);
  node.advance(1_000);
  expect(requestsBlock(node)).toBe(false);
  node.store();
  expect(requestsBlock(node)).toBe(true);
});

it('a node requests nothing while its register is full', () => {
  const node = bootedNode({ member: 'new' });
  node.connect('a');
  node.receive('a', grant);
  expect(requestsBlock(node)).toBe(true);
  Object.assign(node.estate, { holdings: new Array(maxHoldings).fill(node.estate.holdings[0]) });
  expect(requestsBlock(node)).toBe(false);
});

it('a donor grants a burst of blocks, and then no more until the recipient accepts the first', () => {
  const donor = bootedNode();
  donor.connect('b');
  const request = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
  const ask = (index: number, inCounter = 0): readonly string[] =>
    donor.receive('b', { ...request, inCounter, block: `10.0.${index}.0/26` });
  ask(1);
  ask(2);
  donor.advance(1_000);
  expect(ask(3)).toEqual(['b: refusal not-ready']);
  expect(donor.estate.out).toEqual({ b: 2 });
  ask(3, 1);
  expect(donor.estate.out).toEqual({ b: 3 });
});

it('a node explains in plain words that a fixed address waits for guardians', () => {
  const node = thirdMember();
  node.connect('a', 'b');
  expect(obstacleOf(node)).toBe('this host is still waiting for other hosts to back up its state');
});

it("a node explains the owner's refusal of a fixed address in plain words", () => {
  const node = bootedNode({ member: 'b' });
  node.connect('a');
  obstacleOf(node);
  const why = { reason: 'quota', cause: 'published', message: 'the donor …' } as const;
  const hint = { left: 0, better: [] };
  node.receive('a', { type: 'refusal', pool: pool.name, block: '10.0.0.0/26', hint, ...why });
  expect(obstacleOf(node)).toBe('that host has moved too many addresses recently');
});
