/** The blocks that `forget` or a census took from a member, and their hold-downs. It relies on no timer of an agent. */
import type { Input } from '../../cluster/contract/index.ts';
import { isShut } from '../../estate/index.ts';
import type { Estate, Holding } from '../../estate/types.ts';
import type { Machine, World } from '../contract/index.ts';
import { changedHoldings, newEntries } from '../truth/index.ts';
import { type ForgetNowCommand, ForgetNowCommands } from './forgetNowCommands.ts';

/** One block that was taken from one member. */
interface ReclaimedBlock {
  readonly member: string;
  readonly block: number;
  readonly cause: 'forget' | 'census';
  readonly atMs: number;
  /** How many milliseconds clock faults had added to each node's clock when the block was taken. */
  readonly clockGainsMs: readonly number[];
  /** The members that have had the block in hold-down. */
  readonly heirs: Set<string>;
  isWaived: boolean;
  /** The later commands that end the hold-down, unless they are refused. */
  readonly waivers: ForgetNowCommand[];
}

/** The peers that this member's host ran before it, as far as their replacement has kept their space unused. */
function earlierPeersOf(cluster: World, member: string): readonly string[] {
  return cluster.nodesOf(member).flatMap(({ program, cluster: { nodes } }) => {
    const former = program?.replaces?.former;
    const isDoubted = nodes.some(({ replica }) => replica?.pins.of(member)?.doubted.length);
    return former !== undefined && isDoubted ? [former, ...earlierPeersOf(cluster, former)] : [];
  });
}

/** Tracks the blocks taken from members during one run, and checks their hold-downs. */
export class ReclaimedBlocks {
  private reclaims: ReclaimedBlock[] = [];
  /** The taken blocks whose hold-down no heir has ended yet. */
  private readonly inHoldDown = new Set<ReclaimedBlock>();
  private readonly forgetNowCommands = new ForgetNowCommands();
  private readonly holdDownMs = new Map<string, number>();

  forBlock(block: number): readonly ReclaimedBlock[] {
    return this.reclaims.filter((each) => each.block === block);
  }

  stepped(node: Machine, input: Input): void {
    const { member, state } = node;
    if (input.type === 'start' && state) this.holdDownMs.set(member, state.tuning.forgetRestMs);
    for (const command of this.forgetNowCommands.stepped(node, input))
      this.addWaiver(node, command);
  }

  /** A register changed. Returns a violation if that ends a hold-down early. */
  onRegisterChange(node: Machine, before: Estate, after: Estate): string | undefined {
    if (after.sealed && !before.sealed) this.onSealed(node, before, after);
    if (before.sealed && !after.sealed) this.onUnsealed(node);
    if (this.inHoldDown.size === 0 && node.cluster.givenUp.members.size === 0) return undefined;
    const { gone, come } = changedHoldings(before, after);
    const inheritedHoldings = come.filter(
      ({ record }) => !gone.some((old) => old.record === record),
    );
    const formerOwners = [...node.cluster.givenUp.members].filter(
      (member) => isShut(before, member) && (after.in[member] ?? 0) > (before.in[member] ?? 0),
    );
    if (formerOwners.length > 0)
      for (const holding of inheritedHoldings) this.onInherited(node, formerOwners, holding);
    return come.map((holding) => this.checkNewHolding(node, holding)).find(Boolean);
  }

  /** Why the block may be used again. Undefined during its hold-down. */
  holdDownEndReason(
    { nodes, nowMs }: World,
    { isWaived, waivers, atMs, clockGainsMs, heirs }: ReclaimedBlock,
  ): string | undefined {
    if (isWaived || waivers.some(({ isRefused }) => !isRefused)) return 'with --now';
    const holdDownsMs = [...this.holdDownMs].flatMap(([member, ms]) =>
      heirs.size === 0 || heirs.has(member) ? [ms] : [],
    );
    const leftMs = atMs + Math.min(...holdDownsMs) - nowMs;
    if (leftMs <= 0) return 'after the hold-down';
    // Add up the time that the heirs' clocks have gained, because a fast clock shortens a hold-down. With several
    // heirs, include all nodes, because any chain of guardians may have passed on the hold-down's remaining time.
    const heirClockGainMs = nodes
      .filter(({ member }) => heirs.size > 1 || heirs.has(member))
      .reduce((sum, { index, clockGainMs }) => sum + clockGainMs() - (clockGainsMs[index] ?? 0), 0);
    return heirClockGainMs >= leftMs ? 'after a hold-down that a fast clock shortened' : undefined;
  }

  /** `--now` for a member that has departed ends the hold-down of its blocks, and of its pins with any later heir. */
  private addWaiver({ cluster, replica }: Machine, command: ForgetNowCommand): void {
    const { member } = command;
    if (!replica?.registers.isGone(member)) return;
    const pinnedBlocks = (replica.pins.of(member)?.blocks ?? []).map(
      ({ pool, prefix }) => cluster.space.range(pool, prefix).from,
    );
    // A census of several members lists each block under all of them, but only those that had it need the hold-down.
    const wasOnlyListed = ({ cause, block, member: listed }: ReclaimedBlock): boolean =>
      cause === 'census' &&
      cluster.givenUp.has(member, block) &&
      !cluster.givenUp.has(listed, block);
    const peers = [member, ...earlierPeersOf(cluster, member)];
    for (const each of this.reclaims)
      if (peers.includes(each.member) || wasOnlyListed(each) || pinnedBlocks.includes(each.block))
        each.waivers.push(command);
  }

  private onSealed({ cluster, member }: Machine, before: Estate, after: Estate): void {
    const { givenUp, registers } = cluster;
    const skipsHoldDown = this.forgetNowCommands.has(member, 'forget');
    const heldDownBlocks = givenUp.blocksOf(
      newEntries(before, after).flatMap(({ rest, record }) => (rest ? [record.body] : [])),
    );
    for (const block of givenUp.blocksOf(before.holdings.filter(({ use }) => use === 'committed')))
      this.add(cluster, member, block, 'forget', skipsHoldDown && !heldDownBlocks.includes(block));
    const earmarkedBlocks = registers
      .all()
      .flatMap(({ holdings, outbox }) => [
        ...holdings,
        ...outbox.map(({ record, promisedTo }) => ({ ...record.body, promisedTo })),
      ])
      .filter(({ promisedTo }) => promisedTo?.member === member);
    for (const block of givenUp.blocksOf(earmarkedBlocks))
      this.add(cluster, member, block, 'forget', skipsHoldDown);
  }

  /** Handles a census that returns a sealed register to its owner. */
  private onUnsealed({ member }: Machine): void {
    this.reclaims = this.reclaims.filter((each) => each.member !== member);
    for (const each of this.inHoldDown) if (each.member === member) this.inHoldDown.delete(each);
  }

  private onInherited({ cluster }: Machine, from: readonly string[], holding: Holding): void {
    const membersWithoutHoldDown = from.filter(
      (each) => holding.use !== 'resting' && this.forgetNowCommands.has(each, 'census'),
    );
    // Skip a holding that was not inherited: the same write can also accept an ordinary grant.
    if (holding.use !== 'resting' && membersWithoutHoldDown.length === 0) return;
    for (const block of cluster.givenUp.blocksOf([holding])) {
      for (const each of this.forBlock(block))
        each.isWaived ||= membersWithoutHoldDown.includes(each.member);
      const earlierForget = this.findEarlierForget(block, from);
      for (const member of from)
        this.add(
          cluster,
          member,
          block,
          'census',
          membersWithoutHoldDown.length > 0,
          earlierForget,
        );
    }
  }

  /**
   * Finds the earlier `forget` of one of these members that still has the block in hold-down. A census continues that
   * hold-down.
   */
  private findEarlierForget(block: number, from: readonly string[]): ReclaimedBlock | undefined {
    return this.forBlock(block)
      .filter((each) => each.cause === 'forget' && this.inHoldDown.has(each))
      .findLast(({ member, heirs }) => from.some((each) => each === member || heirs.has(each)));
  }

  private checkNewHolding(
    { cluster, member, name, program }: Machine,
    holding: Holding,
  ): string | undefined {
    const { from, to } = cluster.space.range(holding.pool, holding.prefix);
    for (const reclaimed of this.inHoldDown) {
      if (
        reclaimed.block < from ||
        reclaimed.block >= to ||
        cluster.givenUp.has(member, reclaimed.block)
      )
        continue;
      if (holding.use === 'resting') reclaimed.heirs.add(member);
      // The peer that replaces the former owner runs on the same host, so it may open the block at once.
      if (holding.use === 'committed' && program?.replaces?.former === reclaimed.member) {
        this.inHoldDown.delete(reclaimed);
        continue;
      }
      // A hold-down ends when the block becomes reserve, or opens with durable addresses. A handover also opens it
      // directly, which `handedOver.ts` checks.
      const isInherited = holding.use === 'committed' && holding.durableKeys !== undefined;
      if (holding.use !== 'reserve' && !isInherited) continue;
      this.inHoldDown.delete(reclaimed);
      const isByzantine = cluster.tainted.has(reclaimed.block) || cluster.liars.has(member);
      if (isByzantine || !reclaimed.heirs.has(member) || this.holdDownEndReason(cluster, reclaimed))
        continue;
      return `${name} ends the hold-down of ${holding.prefix} ${Math.round(cluster.nowMs - reclaimed.atMs)} ms after it was taken from ${reclaimed.member}`;
    }
    return undefined;
  }

  private add(
    { nodes, nowMs }: World,
    member: string,
    block: number,
    cause: ReclaimedBlock['cause'],
    isWaived: boolean,
    seal?: ReclaimedBlock,
  ): void {
    const clockGainsMs = seal?.clockGainsMs ?? nodes.map(({ clockGainMs }) => clockGainMs());
    const atMs = seal?.atMs ?? nowMs;
    const reclaimedBlock = {
      member,
      block,
      cause,
      atMs,
      clockGainsMs,
      heirs: new Set(seal?.heirs),
      isWaived,
      waivers: [],
    };
    this.reclaims.push(reclaimedBlock);
    this.inHoldDown.add(reclaimedBlock);
  }
}
