// The invariants of offline blocks.

import { allowedEstate, isStaticBlock } from '../../cluster/blocks/index.ts';
import { areBlocksConfirmed, phaseOf } from '../../cluster/index.ts';
import { isIsolated } from '../../cluster/register/index.ts';
import { listsBlock, type NodeState } from '../../cluster/state/index.ts';
import { lacksPeersToConfirm, wantedOfflineBlockCount } from '../../cluster/supply/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Checker, Limit, Machine } from '../contract/index.ts';
import { wallMsOf } from '../machine/index.ts';
import {
  changedHoldings,
  excusesDoubleGrant,
  hasNoQuorum,
  isMisledByFastClock,
  isNamedInCensus,
} from '../truth/index.ts';
import { isOutsideZone } from './outsideZone.ts';
import { pinsOnDisk } from './pins.ts';

/**
 * Checks that a node owns the offline blocks that it may use without a quorum (S11). A block leaves a register's open
 * blocks only if the owner's disk does not list it as an offline block, or if the register is sealed.
 */
export function offlineBlocksRetained(): Checker {
  return {
    invariant: 'S11',
    says: 'a node gives up no block that its disk marks as an offline block',
    register({ cluster, member }, before, after) {
      const [node, ...copies] = cluster.nodesOf(member);
      if (node === undefined) return undefined;
      const offlineBlocks = node.disk.offline?.blocks ?? [];
      if (offlineBlocks.length === 0 || copies.length > 0 || after.sealed) return undefined;
      if (cluster.liars.has(member) || isNamedInCensus(cluster, member)) return undefined;
      const { gone, come } = changedHoldings(before, after);
      const closedOfflineBlocks = offlineBlocks.filter(({ pool, prefix }) => {
        const isSameOpenBlock = (each: (typeof gone)[number]): boolean =>
          each.use === 'committed' && each.pool === pool && each.prefix === prefix;
        return gone.some(isSameOpenBlock) && !come.some(isSameOpenBlock);
      });
      for (const { prefix } of closedOfflineBlocks) {
        const problem = `${node.name} gave up ${prefix}, which its disk marks as an offline block`;
        if (!wasReturnedBeforeRestore(node, prefix)) return problem;
        cluster.excuse('S11', 'offline blocks of a restored disk', problem);
      }
      return undefined;
    },
  };
}

/**
 * True if only a restore has put this block back on a peer's disk, and the peer has not yet read its register. Until then it
 * proposes no withdrawal, so the guardians are completing one from before the restore.
 */
function wasReturnedBeforeRestore({ disk, state }: Machine, prefix: string): boolean {
  return disk.revived?.includes(prefix) === true && state?.booted !== true;
}

/** S11: offline blocks that are not pinned expire after half the hold-down, in virtual time and not by the wall clock. */
export function offlineBlocksExpire(): Checker {
  /** When the offline blocks expire. The key is the member, because a clone shares the original's confirmation. */
  const expiryMsByMember = new Map<string, number>();
  const unconfirmedNodes = new Set<Machine>();
  /** The pins as of each agent's last step, which is when it last told the plugin. */
  const pinsByMachine = new Map<Machine, readonly number[]>();
  function renewIfConfirmed(node: Machine): void {
    const { state, cluster, member, wallErrorMs = 0 } = node;
    if (state?.booted !== true || !areBlocksConfirmed(state)) return;
    unconfirmedNodes.delete(node);
    if (state.offline === undefined) return;
    // Allow extra time if the wall clock is ahead at the confirmation. Correcting that clock later extends the use of
    // the blocks, which is a documented limit.
    const endMs = cluster.nowMs + Math.max(0, wallErrorMs) + state.tuning.forgetRestMs / 2;
    expiryMsByMember.set(member, Math.max(endMs, expiryMsByMember.get(member) ?? 0));
  }
  return {
    invariant: 'S11',
    says: 'offline blocks serve for half the hold-down after the last confirmation at most',
    stepped(node) {
      const { state } = node;
      if (state?.offline?.untilMs !== undefined || state?.offline?.hasOpenedPins)
        unconfirmedNodes.add(node);
      if (state?.offline?.pins && state.offline.writing === undefined)
        pinsByMachine.set(node, pinsOnDisk(node));
      renewIfConfirmed(node);
      return undefined;
    },
    // An idle agent takes no step, but renews the confirmation in its run directory until it is killed.
    killed(node) {
      if (node.pausedUntilMs <= node.cluster.nowMs) renewIfConfirmed(node);
    },
    claimed(node, address) {
      const { cluster, member, name } = node;
      const overdueMs = cluster.nowMs - (expiryMsByMember.get(member) ?? 0);
      if (!unconfirmedNodes.has(node) || overdueMs <= 1) return undefined;
      if (pinsByMachine.get(node)?.includes(address >> 8)) return undefined;
      return `${name} allocates ${cluster.space.textOf(address)} ${Math.round(overdueMs)} ms after its offline blocks expired`;
    },
  };
}

// L7: a node gets its offline blocks, and opens them after a reboot without reaching any member.

/** An agent that starts without contact must open its offline blocks within this many one-second ticks. */
const maxTicksToOpenBlocks = 30;

/** Checks starts on an empty run directory, and each node's offline blocks at the end of the run. */
export function offlineBlocksServed(): Checker {
  const ticks = new Map<Machine, number>();
  /** The nodes that lacked a quorum at their last tick. */
  const cutOffNodes = new Set<Machine>();
  return {
    invariant: 'L7',
    says: 'a node keeps its offline blocks, and allocates from them after a reboot while it is cut off',
    stepped(node, input) {
      const { state } = node;
      if (state?.offline === undefined) return undefined;
      if (input.type === 'start' && input.found?.length === 0) ticks.set(node, 0);
      else if (input.type === 'start' || input.type === 'connected') ticks.delete(node);
      const count = ticks.get(node);
      if (count === undefined || input.type !== 'tick') return undefined;
      // Restart the count while the disk is full. It is a documented limit that a node opens no block while it cannot
      // write.
      ticks.set(node, node.disk.isFull ? 0 : count + 1);
      if (node.disk.isFull && phaseOf(state, 2) !== 'isolated' && mayOpenOfflineBlocks(node, state))
        node.cluster.excuse('L7', 'a full disk');
      const wasCutOff = cutOffNodes.delete(node);
      if (lacksPeersToConfirm(state)) cutOffNodes.add(node);
      // A force-forget gives a node its quorum without a connection. The node then has one tick to finish its start.
      else if (wasCutOff) return undefined;
      if (count < maxTicksToOpenBlocks - 1) return undefined;
      if (!mayOpenOfflineBlocks(node, state)) {
        // A node that becomes entitled later, as when its clock is set, needs one tick to publish the blocks.
        ticks.set(node, node.disk.isFull ? 0 : maxTicksToOpenBlocks - 1);
        return undefined;
      }
      if (count < maxTicksToOpenBlocks || phaseOf(state, 2) === 'isolated') return undefined;
      return `${node.name} is cut off after a reboot, and does not open its offline blocks`;
    },
    settled({ nodes }) {
      return nodes.map(checkOfflineBlocks).find((problem) => problem !== undefined);
    },
  };
}

/**
 * True if the node may open its offline blocks: its disk has pins or a valid confirmation, and nothing else forbids allocation.
 */
export function mayOpenOfflineBlocks(node: Machine, state: NodeState): boolean {
  if (!hasUsableOfflineBlocks(node, state)) return false;
  const limit = limitOfOfflineBlocks(node, state);
  if (limit !== undefined) node.cluster.excuse('L7', limit);
  return limit === undefined;
}

/** The limit that lets the node keep usable offline blocks closed, if any. */
function limitOfOfflineBlocks(node: Machine, state: NodeState): Limit | undefined {
  const { cluster, disk } = node;
  const { blocks = [], pinned = [] } = disk.offline ?? {};
  if (node.program && !pinned.some((block) => listsBlock(disk.ranges?.ranges, block)))
    return 'a peer without a pinned range';
  if (disk.isCopied || disk.clones?.isUnconfirmed)
    return 'a starting node that no member can confirm';
  if (isIsolated(state)) return 'no quorum for --forget-after';
  if (blocks.some(({ pool, prefix }) => cluster.isTainted(pool, prefix)))
    return 'space that was granted twice';
  const blocksToOpen = pinned.length > 0 ? pinned : blocks;
  return blocksToOpen.every(({ pool }) => isOutsideZone(node, pool))
    ? 'a pool outside the zone'
    : undefined;
}

/** True for a starting node whose disk has pins, or offline blocks with a valid confirmation. */
function hasUsableOfflineBlocks(node: Machine, state: NodeState): boolean {
  const { blocks = [], pinned = [], confirmedAtMs, seenAtMs = 0, start } = node.disk.offline ?? {};
  if (state.booted || state.quarantined || state.isLeaving || state.register.doubt) return false;
  if (state.offline?.count === 0 || blocks.length === 0) return false;
  if (state.offline?.pins && pinned.length > 0) return true;
  if (confirmedAtMs === undefined || (node.wallErrorMs ?? 0) < 0) return false;
  const wallMs = wallMsOf(node);
  const isUnexpired = wallMs >= seenAtMs && wallMs < confirmedAtMs + state.tuning.forgetRestMs / 2;
  if (!isUnexpired || start !== node.disk.register.estate.bootNonce) return false;
  const { atMs = 0, gainMs = 0 } = node.lastStart ?? {};
  const startMs = wallMs - (node.cluster.nowMs - atMs);
  return !isMisledByFastClock(node, startMs, node.clockGainMs() - gainMs);
}

/**
 * Checks that a healthy node has a recent confirmation and the configured number of offline blocks. Fewer are allowed
 * only if it has no reserve to open.
 */
function checkOfflineBlocks(node: Machine): string | undefined {
  const { cluster, state, name, member, disk, offlineBlocks = 0 } = node;
  if (state?.offline === undefined || !state.booted || state.quarantined) return undefined;
  if (state.isLeaving || state.register.doubt || cluster.liars.has(member)) return undefined;
  const { blocks = [], confirmedAtMs = 0 } = disk.offline ?? {};
  if (blocks.length > 0 && wallMsOf(node) - confirmedAtMs > 600_000)
    return `${name} has not renewed the confirmation of its offline blocks`;
  const { holdings } = allowedEstate('automatic', state, disk.register.estate);
  for (const pool of state.pools.keys()) {
    const count = blocks.filter(
      (block) => block.pool === pool && !isStaticBlock(state, block),
    ).length;
    const isDerived =
      state.offline.isFitted || node.program || state.pools.get(pool)?.subnet === 'block';
    const configuredCount = isDerived ? wantedOfflineBlockCount(state, pool) : offlineBlocks;
    const wantedCount =
      isOutsideZone(node, pool) || state.pools.get(pool)?.durable ? 0 : configuredCount;
    const violation = `${name} has ${count} offline blocks of ${pool}, and wants ${wantedCount}`;
    if (count > wantedCount) return violation;
    const isOutOfReserve = cluster.nodes.some((each) => each.state?.scarceUntilMs.has(pool));
    if (count === wantedCount || isOutOfReserve || state.fences.get(pool)?.fenced.length) continue;
    const reserve = ofUse(holdings, pool, 'reserve');
    if (reserve.some(({ prefix }) => !excusesDoubleGrant(cluster, 'L7', { pool, prefix })))
      return hasNoQuorum(cluster, member) ? undefined : violation;
  }
  return undefined;
}
