/** S24: no other member gets a pinned block out of its hold-down, unless an operator has ended the pin. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Holding } from '../../estate/index.ts';
import type { Checker, Limit, Machine } from '../contract/index.ts';
import { changedHoldings, excusesDoubleGrant, isWrittenOff } from '../truth/index.ts';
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

/** Checks each change of a register against the pins on the disks of all other members, dead or alive. */
export function pinsRespected(): Checker {
  const pins = new ActivePins();
  const undonePins = new UndonePins();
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
        const limit = cluster.liars.has(member) ? 'a Byzantine member' : limitOfPins(pinner);
        if (limit === undefined && !undonePins.covers(node, holding, pinner, block))
          return `${name} may use ${holding.prefix}, in which ${pinner.name} pins a block`;
        cluster.excuse('S24', limit ?? 'a change that only force-forgotten members knew');
      }
    }
    return undefined;
  };
  return {
    invariant: 'S24',
    says: 'no other member gets a pinned block out of its hold-down',
    stepped: (node, input) => void pins.stepped(node, input),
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
