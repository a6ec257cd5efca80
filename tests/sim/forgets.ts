// What operators and machines do in the tests about forgetting, in words.
import {
  allCheckers,
  bury,
  Cluster,
  type ClusterOptions,
  type SimNode,
  tellForget,
} from '@hedgerow/core/testing';
import { expect } from 'vitest';

export const minute = 60_000;
export const reclaimMs = 10 * minute;
export const forgetRestMs = 5 * minute;
export const tuning = { heartbeatMs: 10_000, reclaimMs, forgetRestMs, reserveBlocks: 1 };

export function startCluster(seed: number, size: number, options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(seed, size, { checkers: allCheckers, tuning, ...options });
  cluster.runUntil(2 * minute);
  return cluster;
}

export function nodeAt(cluster: Cluster, index: number): SimNode {
  return cluster.nodes[index] as SimNode;
}

/** Only the link between these two is cut, and both notice. */
export function cutLink({ links }: Cluster, one: SimNode, other: SimNode): void {
  links.cut(one, other);
  links.cut(other, one);
  links.disconnect(one, other);
}

export function die(node: SimNode): void {
  bury(node, 'die');
  node.cluster.tried.add('die');
}

export function forget(operator: SimNode, target: SimNode, now: boolean): void {
  operator.forgotten.length = 0;
  tellForget(operator, target.member, now);
  operator.cluster.tried.add('forget');
}

/** Who has what a member had that was forgotten by the word typed here: this node, or a guardian that was asked to do it. */
export function heirOf({ cluster, forgotten }: SimNode): SimNode {
  expect(forgotten).toMatchObject([{ outcome: 'done' }]);
  const [{ heir } = { heir: undefined }] = forgotten;
  return cluster.nodes.find(({ member }) => member === heir) as SimNode;
}

export function isSealed({ cluster, member }: SimNode): boolean {
  return cluster.registers.of(member).some(({ sealed }) => sealed === true);
}

export function committedPrefixes({ disk }: SimNode): readonly string[] {
  const { holdings } = disk.register.estate;
  return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
}

/** How a node holds each of these blocks; '' where it does not. */
export function blockUses({ disk }: SimNode, blocks: readonly string[]): readonly string[] {
  const { holdings } = disk.register.estate;
  return blocks.map((block) => holdings.find(({ prefix }) => prefix === block)?.use ?? '');
}

/** The owner writes to its register: it opens one more block. */
export function triggerWrite(owner: SimNode): void {
  owner.take({ type: 'wanted', pool: 'default' });
  owner.cluster.runUntil(owner.cluster.nowMs + minute);
}
