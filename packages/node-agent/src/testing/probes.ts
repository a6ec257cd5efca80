/**
 * Forgets a running node on purpose, so that hold-down probes get an answer. Random faults seldom keep a forgotten node
 * running until its hold-down ends.
 */
import { covers, prefixOf } from '@hedgerow/core/address';
import {
  type Action,
  action,
  allFaultEvents,
  type Checker,
  type FaultEvent,
  type Machine,
  type World,
} from '@hedgerow/core/testing';

/** The hold-down in runs that forget a running node. It is short enough to end before the faults do. */
export const shortHoldDownMs: number = 90_000;

const forgetRetryMs = 10_000;
const partitionMs = 400_000;
/** Only this many nodes, from index 0, can be cut off, because a partition stores its nodes as bits of one number. */
const maxPartitionNodes = 52;

/** Waits for a node with containers that the cluster can lose, cuts it off from the other agents, and forgets it. */
export const forgetRunningNode: FaultEvent = {
  name: 'forgetRunning',
  args: [{ name: 'node', says: 'which of the nodes with containers', least: 0, most: 1023 }],
  hourly: () => 0,
  draw: (random) => [random.below(1024)],
  play(cluster, [pick = 0]) {
    cutOffAndForget(cluster, pick);
    return 'an operator is going to forget a node that runs containers';
  },
};

function cutOffAndForget(cluster: World, pick: number): void {
  if (cluster.healedAtMs !== undefined) return;
  const working = cluster.nodes.slice(0, maxPartitionNodes).filter(isWorking);
  const nodesWithContainers = working.filter(({ containers }) => containers.running.length > 0);
  const victim = nodesWithContainers[pick % nodesWithContainers.length];
  if (victim === undefined) working[pick % working.length]?.containers.add();
  if (victim === undefined || working.length < 4)
    return cluster.after(forgetRetryMs, () => cutOffAndForget(cluster, pick + 1));
  playAction(cluster, action(0, 'partition', { apart: [victim.index], lastsMs: partitionMs }));
  // Try several times, because other faults often make a `forget` fail.
  for (let attempt = 1; attempt <= 12; attempt += 1) {
    cluster.after(attempt * forgetRetryMs, () =>
      playAction(cluster, action(0, 'wrongForget', { node: pick + attempt, other: victim.index })),
    );
  }
}

/** True for a node that has started, and is neither quarantined nor leaving. */
export function isWorking({ state, isGone, isLeaving }: Machine): boolean {
  return state?.booted === true && !state.quarantined && !isGone && !isLeaving;
}

/** Plays a built-in action now, unless the faults have ended. */
export function playAction(cluster: World, { name, args }: Action): void {
  if (cluster.healedAtMs !== undefined) return;
  cluster.tried.add(name);
  const description = allFaultEvents.find((event) => event.name === name)?.play(cluster, args);
  if (description === undefined) return;
  cluster.injected(name);
  cluster.say(() => `— ${description}`);
}

/**
 * Checks that a block stays in hold-down while it answers every hold-down probe of its heir. Otherwise an address could
 * be live on two nodes (invariant S1).
 */
export function probedBlocksChecker(): Checker {
  /**
   * Whether each block has answered all probes, keyed by member and block. One unanswered probe sets it to false
   * permanently, because the heir may write the resulting release later.
   */
  const hasAlwaysAnswered = new Map<string, boolean>();
  return {
    invariant: 'S1',
    says: 'no heir releases a block whose addresses answer its probes',
    stepped(node, input) {
      if (input.type !== 'probed') return undefined;
      const { space } = node.cluster;
      const answeredKeys = input.answered.map((text) =>
        keyOf(node, space.numberOf(input.pool, text) >> 8),
      );
      for (const key of keysOf(node, input.pool, input.prefix))
        hasAlwaysAnswered.set(
          key,
          answeredKeys.includes(key) && hasAlwaysAnswered.get(key) !== false,
        );
      return undefined;
    },
    register(node, before, after) {
      const answeringBlocks = (before?.holdings ?? [])
        .filter(({ use }) => use === 'resting')
        .flatMap(({ pool, prefix }) => keysOf(node, pool, prefix))
        .filter((key) => hasAlwaysAnswered.get(key));
      if (answeringBlocks.length === 0) return undefined;
      const releasedHolding = after.holdings.find(
        ({ use, pool, prefix }) =>
          use === 'reserve' &&
          keysOf(node, pool, prefix).some(
            (key) => answeringBlocks.includes(key) && !waivedKeys(node, pool).includes(key),
          ),
      );
      return (
        releasedHolding &&
        `${node.name} releases ${releasedHolding.prefix}, which answered its probes`
      );
    },
  };
}

/** The blocks of a pool whose hold-down an operator has ended with a later `forget --now`, which asks for no probe. */
function waivedKeys(node: Machine, pool: string): readonly string[] {
  const poolPrefix = node.state?.pools.get(pool)?.prefix;
  if (poolPrefix === undefined) return [];
  return (node.replica?.pins.waivers() ?? [])
    .filter(({ prefix }) => covers(prefixOf(poolPrefix), prefixOf(prefix)))
    .flatMap(({ prefix }) => keysOf(node, pool, prefix));
}

function keyOf({ member }: Machine, block: number): string {
  return `${member} ${block}`;
}

function keysOf(node: Machine, pool: string, prefix: string): readonly string[] {
  const { from, to } = node.cluster.space.range(pool, prefix);
  return Array.from({ length: to - from }, (_, at) => keyOf(node, from + at));
}
