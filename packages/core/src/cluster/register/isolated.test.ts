import { expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { areBlocksConfirmed, waitingOf } from '../reducer/report.ts';
import { announcements, network, sealProof } from '../reducer/testEntries.ts';
import { TestNode } from '../reducer/testNode.ts';

function hello(hash: string): Message {
  const about = { epoch: 0, taken: 0, given: 0 };
  return { type: 'hello', network, bootNonce: 'n', hash, about };
}

/** One of two members without guardians, after a suspension of days. */
function awake(): TestNode {
  const node = new TestNode();
  node.start();
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  node.applyRaw({ type: 'stoodStill' });
  return node;
}

const isSure = (node: TestNode): boolean => areBlocksConfirmed(node.turn().state);

it("after a suspension, a node's blocks are unconfirmed until a peer's hello shows the same replicated set", () => {
  const node = awake();
  expect(isSure(node)).toBe(false);
  const { state, env } = node.turn();
  expect(waitingOf(state, env)[0]).toMatchObject({ code: 'start', cause: 'suspended' });
  // A peer that has force-forgotten the node also sends `hello`, before the proof arrives.
  node.receive('b', hello('another set'));
  expect(isSure(node)).toBe(false);
  expect(node.advance(60_000)).toContain('b: hello');
  node.receive('b', hello(node.replica.mark()));
  expect(isSure(node)).toBe(true);
});

it('after a suspension, a node confirms its blocks itself if no member remains that could have forgotten it', () => {
  const node = awake();
  node.receiveGossip(sealProof('b'));
  node.advance(60_000);
  expect(isSure(node)).toBe(true);
  node.applyRaw({ type: 'stoodStill' });
  expect(isSure(node)).toBe(true);
});
