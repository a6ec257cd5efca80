/** S24: no other member gets a pinned block out of its hold-down, unless an operator has ended the pin. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { changedHoldings } from '../truth/index.ts';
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

  /** A member that runs on two machines has none, because either may end the pins of the other. */
  pinnedBlocks(node: Machine): readonly number[] {
    const { cluster, member, disk } = node;
    if (disk.offline?.pinned === undefined || this.forgetNowCommands.has(member)) return [];
    return cluster.nodesOf(member).length > 1 || cluster.liars.has(member) ? [] : pinsOnDisk(node);
  }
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

/** Checks each change of a register against the pins on the disks of all other members, dead or alive. */
export function pinsRespected(): Checker {
  const pins = new ActivePins();
  return {
    invariant: 'S24',
    says: 'no other member gets a pinned block out of its hold-down',
    stepped: (node, input) => void pins.stepped(node, input),
    register({ cluster, member, name }, before, after) {
      const pinningNodes = cluster.nodes.filter(
        (each) => each.member !== member && pins.pinnedBlocks(each).length > 0,
      );
      if (pinningNodes.length === 0 || before === undefined || cluster.liars.has(member))
        return undefined;
      for (const { use, pool, prefix } of changedHoldings(before, after).come) {
        if (use !== 'reserve' && use !== 'committed') continue;
        const { from, to } = cluster.space.range(pool, prefix);
        const isInHolding = (block: number): boolean =>
          block >= from && block < to && !cluster.tainted.has(block);
        const pinningNode = pinningNodes.find((each) => pins.pinnedBlocks(each).some(isInHolding));
        if (pinningNode)
          return `${name} may use ${prefix}, in which ${pinningNode.name} pins a block`;
      }
      return undefined;
    },
  };
}
