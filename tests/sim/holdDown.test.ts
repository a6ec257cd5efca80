// The hold-down of a forgotten member's blocks when its heirs die too.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { guardiansOf, kill } from './mutants/replacing.ts';
import { at, clusterOf, forget, minute, tuning, wait } from './mutants/stage.ts';

const forgetRestMs = 20 * minute;

/** A member with a container is forgotten. The operator's node is not the heir, so it survives. */
function afterForget(): { cluster: testing.Cluster; prefix: string; sinceMs: number } {
  const cluster = clusterOf(testing, 1, 11, { tuning: { ...tuning, forgetRestMs } });
  const victim = cluster.nodes.find(
    (node) => node.index > 0 && !guardiansOf(node).includes(at(cluster, 0)),
  ) as testing.SimNode;
  const [prefix = ''] = openBlocks(victim);
  const sinceMs = cluster.nowMs + minute;
  remove(victim);
  return { cluster, prefix, sinceMs };
}

function openBlocks({ disk }: testing.SimNode): readonly string[] {
  const { holdings } = disk.register.estate;
  return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
}

function remove(node: testing.SimNode): void {
  kill(testing, node);
  wait(node.cluster, minute);
  forget(node.cluster, node, false);
  wait(node.cluster, minute);
}

/** The running node that has this block in hold-down. */
function heirOf({ nodes }: testing.Cluster, block: string): testing.SimNode | undefined {
  return nodes.find(
    ({ isUp, disk }) =>
      isUp &&
      disk.register.estate.holdings.some(
        ({ use, prefix }) => use === 'resting' && prefix === block,
      ),
  );
}

function expectEnd(cluster: testing.Cluster, prefix: string, endMs: number): void {
  cluster.runUntil(endMs - 1_000);
  expect(heirOf(cluster, prefix)).toBeDefined();
  cluster.runUntil(endMs + 30_000);
  expect(heirOf(cluster, prefix)).toBeUndefined();
  expect(cluster.violation).toBeUndefined();
}

it("ends on time at the next heir, while the first heir's own blocks wait in full", () => {
  const { cluster, prefix, sinceMs } = afterForget();
  wait(cluster, 5 * minute);
  const heir = heirOf(cluster, prefix) as testing.SimNode;
  const [own = ''] = openBlocks(heir);
  const ownSinceMs = cluster.nowMs + minute;
  remove(heir);
  expectEnd(cluster, prefix, sinceMs + forgetRestMs);
  expectEnd(cluster, own, ownSinceMs + forgetRestMs);
});

it('is known to guardians that were added after the heir died', () => {
  const { cluster, prefix } = afterForget();
  const heir = heirOf(cluster, prefix) as testing.SimNode;
  const before = guardiansOf(heir);
  for (const node of [heir, ...before.slice(-2)]) kill(testing, node);
  wait(cluster, 3 * minute);
  const added = guardiansOf(heir).filter((node) => !before.includes(node));
  const reports = added.map(({ state }) => state?.holdDowns?.get(heir.member)?.untilMs.size ?? 0);
  expect(reports.map((size) => size > 0)).toEqual([true, true]);
});

it('starts again at an heir that has restarted since the last report', () => {
  const { cluster, prefix } = afterForget();
  wait(cluster, 5 * minute);
  const heir = heirOf(cluster, prefix) as testing.SimNode;
  kill(testing, heir);
  for (const node of guardiansOf(heir)) {
    node.crash('test', false);
    node.start();
  }
  const sinceMs = cluster.nowMs + minute;
  remove(heir);
  expectEnd(cluster, prefix, sinceMs + forgetRestMs);
});

it('starts again if it was about to end, because it may have been extended', () => {
  const { cluster, prefix, sinceMs } = afterForget();
  cluster.runUntil(sinceMs + forgetRestMs - 5_000);
  const againMs = cluster.nowMs + minute;
  remove(heirOf(cluster, prefix) as testing.SimNode);
  expectEnd(cluster, prefix, againMs + forgetRestMs);
});
