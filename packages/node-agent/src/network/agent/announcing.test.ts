// A simulated cluster whose upgraded nodes announce what the agent's `prepareLevelAnnouncement` returns.

import { ok } from '@hedgerow/core';
import { allCheckers, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import type { Parts } from '../../member/runtime/parts.ts';
import { prepareLevelAnnouncement } from '../../member/tasks/optionalLevels.ts';
import { tunnelAnnouncing } from './announcing.ts';
import type { Tunnel } from './types.ts';

const key = `${'a'.repeat(42)}A=`;

it('a node announces its tunnel key only once all members can read it, and keeps it through checkpoints and restarts', () => {
  const checkpoints = { entries: 20, everyMs: 5_000 };
  const cluster = new Cluster(1, 3, { checkers: allCheckers, checkpoints });
  const [first, second, last] = cluster.nodes as [SimNode, SimNode, SimNode];
  const upgraded = [first, second];
  const encrypting = new Set<SimNode>();
  const marked = new Set<string>();
  const announce = (node: SimNode): void => {
    const tunnel = { key: encrypting.has(node) ? key : undefined } as Tunnel;
    const { level, ...offered } = prepareLevelAnnouncement({
      env: { replica: node.replica },
      features: [{ announcing: tunnelAnnouncing(tunnel) }],
      shell: { state: node.state },
      state: { store: { markLevel: () => ok(marked.add(node.name)) } },
    } as unknown as Parts);
    // The changing address of one node makes checkpoints due.
    const dial = node === second ? [`/dns/host${cluster.nowMs}`] : [];
    node.take({ type: 'announce', body: { ...node.announcement(), dial, ...offered }, level });
  };
  const expectSoon = (levels: readonly number[], tunnelKey?: string): void => {
    const generation = first.replica?.checkpoint?.generation ?? 0;
    for (let round = 0; round < 60; round++) {
      for (const node of upgraded) announce(node);
      cluster.runUntil(cluster.nowMs + 2_000);
    }
    expect(cluster.violation).toBe(undefined);
    for (const { replica } of cluster.nodes) {
      expect(replica?.checkpoint?.generation).toBeGreaterThan(generation);
      expect(cluster.nodes.map(({ member }) => replica?.levels?.of(member))).toEqual(levels);
      expect(replica?.members.get(first.member)?.tunnelKey).toBe(tunnelKey);
      expect(replica?.levels?.needed === 6).toBe(tunnelKey !== undefined);
    }
    expect(cluster.nodes.map(({ name }) => (marked.has(name) ? 6 : 5))).toEqual(levels);
  };

  expectSoon([5, 5, 5]);
  encrypting.add(first);
  expectSoon([6, 6, 5]);
  upgraded.push(last);
  expectSoon([6, 6, 6], key);
  const announced = first.replica?.members.get(first.member);
  for (const node of cluster.nodes) {
    node.crash('test', true);
    node.start();
  }
  expectSoon([6, 6, 6], key);
  expect(last.replica?.members.get(first.member)).toEqual(announced);
});
