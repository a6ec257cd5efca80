/** S24: no other member gets a pinned block out of its hold-down, unless an operator has ended the pin. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Holding } from '../../estate/index.ts';
import type { Checker, Limit, Machine } from '../contract/index.ts';
import { changedHoldings, excusesDoubleGrant, isRemoved, isWrittenOff } from '../truth/index.ts';
import { ForgetNowCommands } from './forgetNowCommands.ts';

/** The numbers of the blocks that a machine's disk pins, except those that only a peer's restored disk lists. */
export function pinsOnDisk({ cluster, disk }: Machine): readonly number[] {
  return (disk.offline?.pinned ?? [])
    .filter(({ prefix }) => !disk.revived?.includes(prefix))
    .map(({ pool, prefix }) => cluster.space.range(pool, prefix).from);
}

/** Tracks which pins bind the cluster. It reads disks and operators' commands, and no statement. */
export class ActivePins {
  private readonly forgetNowCommands = new ForgetNowCommands();

  stepped(node: Machine, input: Input): void {
    this.forgetNowCommands.stepped(node, input);
  }

  /** The pins on a machine's disk that no operator has ended. */
  claimedBlocks(node: Machine): readonly number[] {
    const { member, disk } = node;
    if (disk.offline?.pinned === undefined || this.forgetNowCommands.has(member)) return [];
    return pinsOnDisk(node);
  }

  /** The same, unless a limit voids them. */
  pinnedBlocks(node: Machine): readonly number[] {
    return limitOfPins(node) === undefined ? this.claimedBlocks(node) : [];
  }
}

/** The limit under which a member's pins bind no other. Either copy of a cloned member may end the pins of the other. */
function limitOfPins({ cluster, member }: Machine): Limit | undefined {
  if (cluster.liars.has(member)) return 'a Byzantine member';
  return cluster.nodesOf(member).length > 1 ? 'a cloned node' : undefined;
}

/** Checks each allocation between a machine's boot and the confirmation of its start. */
export function onlyPinsOpened(): Checker {
  const pinsAtBoot = new Map<Machine, readonly number[]>();
  return {
    invariant: 'S24',
    says: 'a node that has pins allocates from no other block until its start is confirmed',
    stepped(node, input) {
      if (input.type === 'start' && input.found?.length === 0)
        pinsAtBoot.set(node, pinsOnDisk(node));
      else if (input.type === 'start' || node.state?.booted) pinsAtBoot.delete(node);
      return undefined;
    },
    claimed(node, address) {
      const pins = pinsAtBoot.get(node) ?? [];
      if (pins.length === 0 || pins.includes(address >> 8)) return undefined;
      return `${node.name} allocates ${node.cluster.space.textOf(address)} outside its pinned blocks`;
    },
  };
}

/**
 * Tracks the pins that a census has undone. A member that regains its register continues from the last value that it
 * knew, so it regains what force-forgotten members took from it without its knowledge.
 */
class UndonePins {
  private readonly formerHoldings = new Set<string>();
  private readonly undone = new Set<string>();

  /** Notes the holdings that have left a member's register, unless they were in hold-down there. */
  lost({ member }: Machine, holdings: readonly Holding[]): void {
    for (const { use, record } of holdings)
      if (use !== 'resting') this.formerHoldings.add(`${member} ${record}`);
  }

  /** True if `owner` has the block only because a census undid its transfer to `pinner`, which is off and force-forgotten. */
  covers(owner: Machine, { record }: Holding, pinner: Machine, block: number): boolean {
    const { cluster, member, replica } = owner;
    const isRegained =
      replica?.registers.givenBack(member) !== undefined &&
      this.formerHoldings.has(`${member} ${record}`);
    const key = `${pinner.member} ${block}`;
    if (isRegained && isWrittenOff(cluster, pinner.member)) this.undone.add(key);
    return this.undone.has(key);
  }
}

/** The numbers of the blocks in the pinner's latest statement, as this machine has it. */
function statedBlocks({ cluster, replica }: Machine, pinner: Machine): readonly number[] {
  return cluster.givenUp.blocksOf(replica?.pins.of(pinner.member)?.blocks ?? []);
}

/** Tracks the ranges whose statements a census has lost. Only a quorum of a peer's guardians must store them. */
class LostRanges {
  /** For each peer and each block of its statement, the members that have confirmed it. */
  private readonly confirmers = new Map<Machine, ReadonlyMap<number, ReadonlySet<string>>>();
  private readonly lost = new Set<string>();

  stepped(peer: Machine, input: Input): void {
    if (peer.program === undefined || input.type !== 'message') return;
    const { message, from } = input;
    if (message.type !== 'pinsStored' || message.id !== peer.replica?.pins.of(peer.member)?.id)
      return;
    const before = this.confirmers.get(peer);
    const after = statedBlocks(peer, peer).map(
      (block) => [block, new Set(before?.get(block)).add(from)] as const,
    );
    this.confirmers.set(peer, new Map(after));
  }

  /** True if the peer is off and force-forgotten, `owner` lacks its pin, and every member that confirmed the pin is removed. */
  covers(owner: Machine, peer: Machine, block: number): boolean {
    const { cluster, member } = owner;
    const confirmers = [...(this.confirmers.get(peer)?.get(block) ?? [])];
    const isLost =
      peer.program !== undefined &&
      isWrittenOff(cluster, peer.member) &&
      !statedBlocks(owner, peer).includes(block) &&
      confirmers.every((each) => each !== member && isRemoved(cluster, each));
    const key = `${peer.member} ${block}`;
    if (isLost) this.lost.add(key);
    return this.lost.has(key);
  }
}

/**
 * True if the peer that replaces `former` on its host answers for the block by now: it pins it, or has ended the known pins, and
 * the host awaits no range there. `rangesInherited` judges the awaited ones.
 */
function isPinnedByReplacement({ cluster, member }: Machine, block: number): boolean {
  return cluster.nodes.some((node) => {
    const { former, hasEndedKnownPins, ranges = [] } = node.program?.replaces ?? {};
    if (former !== member) return false;
    if (pinsOnDisk(node).includes(block)) return true;
    const isAwaited = !node.isDead && ranges.includes(cluster.space.prefixOf(block));
    return hasEndedKnownPins === true && !isAwaited;
  });
}

/** Checks each change of a register against the pins on the disks of all other members, dead or alive. */
export function pinsRespected(): Checker {
  const pins = new ActivePins();
  const undonePins = new UndonePins();
  const lostRanges = new LostRanges();
  const limitOfGain = (
    node: Machine,
    holding: Holding,
    pinner: Machine,
    block: number,
  ): Limit | undefined => {
    const limit = node.cluster.liars.has(node.member) ? 'a Byzantine member' : limitOfPins(pinner);
    if (limit !== undefined) return limit;
    if (undonePins.covers(node, holding, pinner, block))
      return 'a change that only force-forgotten members knew';
    if (lostRanges.covers(node, pinner, block)) return 'a range that only removed members stored';
    return undefined;
  };
  const checkGain = (node: Machine, holding: Holding): string | undefined => {
    const { cluster, member, name } = node;
    const { from, to } = cluster.space.range(holding.pool, holding.prefix);
    for (const pinner of cluster.nodes.filter((each) => each.member !== member)) {
      // The peer that replaces the pinner runs on the same host.
      if (holding.use === 'committed' && node.program?.replaces?.former === pinner.member) continue;
      if (pinner.disk.revived?.includes(holding.prefix))
        cluster.excuse('S24', 'offline blocks of a restored disk');
      for (const block of pins.claimedBlocks(pinner)) {
        if (block < from || block >= to || excusesDoubleGrant(cluster, 'S24', block)) continue;
        if (isPinnedByReplacement(pinner, block)) continue;
        const limit = limitOfGain(node, holding, pinner, block);
        if (limit === undefined)
          return `${name} may use ${holding.prefix}, in which ${pinner.name} pins a block`;
        cluster.excuse('S24', limit);
      }
    }
    return undefined;
  };
  return {
    invariant: 'S24',
    says: 'no other member gets a pinned block out of its hold-down',
    stepped(node, input) {
      for (const each of [pins, lostRanges]) each.stepped(node, input);
      return undefined;
    },
    register(node, before, after) {
      if (before === undefined) return undefined;
      const { gone, come } = changedHoldings(before, after);
      const violation = come
        .filter(({ use }) => use === 'reserve' || use === 'committed')
        .map((holding) => checkGain(node, holding))
        .find((each) => each !== undefined);
      undonePins.lost(node, gone);
      return violation;
    },
  };
}
