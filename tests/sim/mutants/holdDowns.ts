// The hold-down of a forgotten member's blocks when its heirs die too. Each situation returns what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { forget, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';
import { guardiansOf, kill } from './replacing.ts';

const forgetRestMs = 20 * minute;

/** A member with a container is forgotten. The operator's node is not the heir, so it survives. */
function afterForget(sim: Simulator): { cluster: Cluster; prefix: string; sinceMs: number } {
  const cluster = startCluster(sim, 1, 11, { tuning: { ...tuning, forgetRestMs } });
  const victim = cluster.nodes.find(
    (node) => node.index > 0 && !guardiansOf(node).includes(nodeAt(cluster, 0)),
  ) as SimNode;
  const [prefix = ''] = openBlocks(victim);
  return { cluster, prefix, sinceMs: killAndForget(sim, victim) };
}

function openBlocks({ disk }: SimNode): readonly string[] {
  const { holdings } = disk.register.estate;
  return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
}

/** Kills and forgets a node. Returns the time of the forget. */
function killAndForget(sim: Simulator, node: SimNode): number {
  kill(sim, node);
  wait(node.cluster, minute);
  const sinceMs = node.cluster.nowMs;
  forget(node.cluster as Cluster, node, false);
  wait(node.cluster, minute);
  return sinceMs;
}

/** The running node that has this block in hold-down. */
function heirOf({ nodes }: Cluster, block: string): SimNode | undefined {
  return nodes.find(
    ({ isUp, disk }) =>
      isUp &&
      disk.register.estate.holdings.some(
        ({ use, prefix }) => use === 'resting' && prefix === block,
      ),
  );
}

/** The block must stay in hold-down for the full time from `sinceMs`, and no longer. */
function checkHoldDownEnd(cluster: Cluster, prefix: string, sinceMs: number): string | undefined {
  cluster.runUntil(sinceMs + forgetRestMs - 1_000);
  if (heirOf(cluster, prefix) === undefined) return `the hold-down of ${prefix} ends early`;
  cluster.runUntil(sinceMs + forgetRestMs + 30_000);
  if (heirOf(cluster, prefix) !== undefined) return `the hold-down of ${prefix} ends late`;
  return cluster.violation?.message;
}

/** The hold-down ends on time at the next heir, while the first heir's own blocks wait in full. */
function heirDies(sim: Simulator): string | undefined {
  const { cluster, prefix, sinceMs } = afterForget(sim);
  wait(cluster, 5 * minute);
  const heir = heirOf(cluster, prefix) as SimNode;
  const [own = ''] = openBlocks(heir);
  const ownSinceMs = killAndForget(sim, heir);
  return checkHoldDownEnd(cluster, prefix, sinceMs) ?? checkHoldDownEnd(cluster, own, ownSinceMs);
}

/** Guardians that were added after the heir died know the remaining time. */
function heirAndGuardiansDie(sim: Simulator): string | undefined {
  const { cluster, prefix } = afterForget(sim);
  const heir = heirOf(cluster, prefix) as SimNode;
  const before = guardiansOf(heir);
  for (const node of [heir, ...before.slice(-2)]) kill(sim, node);
  wait(cluster, 3 * minute);
  const added = guardiansOf(heir).filter((node) => !before.includes(node));
  if (added.length !== 2) return 'the situation does not come about: no guardian is replaced';
  const uninformed = added.find(({ state }) => !state?.holdDowns?.get(heir.member)?.untilMs.size);
  return uninformed && `${uninformed.name} does not know the remaining hold-down`;
}

/** The hold-down starts again at an heir that has restarted since the last report. */
function nextHeirRestarted(sim: Simulator): string | undefined {
  const { cluster, prefix } = afterForget(sim);
  wait(cluster, 5 * minute);
  const heir = heirOf(cluster, prefix);
  if (heir === undefined) return `the hold-down of ${prefix} ends early`;
  kill(sim, heir);
  for (const node of guardiansOf(heir)) {
    node.crash('test', false);
    node.start();
  }
  return checkHoldDownEnd(cluster, prefix, killAndForget(sim, heir));
}

/** A hold-down that was about to end starts again, because it may have been extended. */
function heirDiesLate(sim: Simulator): string | undefined {
  const { cluster, prefix, sinceMs } = afterForget(sim);
  cluster.runUntil(sinceMs + forgetRestMs - 5_000);
  return checkHoldDownEnd(cluster, prefix, killAndForget(sim, heirOf(cluster, prefix) as SimNode));
}

/** Leaves the verdict to S1. */
function holdDownRunsOut(sim: Simulator): string | undefined {
  const { cluster } = afterForget(sim);
  wait(cluster, forgetRestMs);
  return cluster.violation?.message;
}

/** By name. */
export const holdDowns = {
  heirDies,
  heirAndGuardiansDie,
  nextHeirRestarted,
  heirDiesLate,
  holdDownRunsOut,
};
