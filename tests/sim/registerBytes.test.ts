// The cost of a register does not grow with the cluster, nor the size of a write with the register's history.
import type { Message, NodeState } from '@hedgerow/core/internal/cluster';
import { encodeMessage, maxFrameBytes } from '@hedgerow/core/internal/codec';
import { mostTraded } from '@hedgerow/core/internal/estate';
import { Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { registerBytes } from '../../bench/registerBytes.ts';

it('the messages of a register write are no larger after grants with 1,000 members than after none', () => {
  const [none, many] = [registerBytes(20, 0), registerBytes(20, 1000)];
  expect(many.ask).toBe(none.ask);
  expect(many.answer).toBe(none.answer);
  // Each member adds two grant counters, both with its id.
  expect((many.value - none.value) / 1000).toBeLessThan(120);
});

it('an estate with the maximum number of grant counters fits into one message', () => {
  expect(registerBytes(1000, mostTraded).seed).toBeLessThan(maxFrameBytes);
});

/** The messages about a node's register while it opens a block, in a cluster of this size. */
function opening(size: number): { readonly types: readonly string[]; readonly bytes: number } {
  const cluster = new Cluster(3, size, { tuning: { reclaimMs: 3_600_000, reserveBlocks: 1 } });
  cluster.runUntil(180_000);
  const owner = cluster.nodes[1] as SimNode;
  const said: Message[] = [];
  const { links } = cluster;
  const send = links.send.bind(links);
  links.send = (from, to, message) => {
    if (message.type === 'register' && message.ask.owner === owner.member) said.push(message);
    if (message.type === 'registerAnswer' && message.answer.owner === owner.member) {
      said.push(message);
    }
    send(from, to, message);
  };
  owner.take({ type: 'wanted', pool: 'default' });
  cluster.runUntil(cluster.nowMs + 2_000);
  expect(cluster.violation).toBe(undefined);
  const bytes = said.reduce((sum, message) => sum + encodeMessage(message).length, 0);
  return { types: said.map(({ type }) => type).sort(), bytes };
}

it('a register write sends the same messages in a cluster of 12 as in one of 9', () => {
  const [small, large] = [opening(9), opening(12)];
  const [asks, answers] = [Array(6).fill('register'), Array(6).fill('registerAnswer')];
  expect(small.types).toEqual([...asks, ...answers]);
  expect(large.types).toEqual(small.types);
  // Numbers that are larger take a byte more here and there.
  expect(large.bytes - small.bytes).toBeLessThan(12 * 8);
});

it('a register has grant counters only for members that its owner exchanged grants with', () => {
  const cluster = new Cluster(3, 10, { tuning: { reclaimMs: 3_600_000 } });
  cluster.runUntil(180_000);
  const dealtWith = cluster.nodes.map(({ state }) => {
    const { in: taken, out } = (state as NodeState).register.value.estate;
    return new Set([...Object.keys(taken), ...Object.keys(out)]).size;
  });
  // All nodes are connected, but most got their space from one donor.
  expect(Math.min(...dealtWith)).toBeLessThan(4);
  expect(cluster.nodes.every(({ state }) => (state as NodeState).peers.size >= 9)).toBe(true);
});
