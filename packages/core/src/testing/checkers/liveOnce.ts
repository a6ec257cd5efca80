/** S1: no address is live on two nodes, except in two pods of one VM (S19). */
import type { Estate, Holding } from '../../estate/types.ts';
import type { Checker, Limit, Machine, World } from '../contract/index.ts';
import { isNamedInCensus, wasGivenUp } from '../truth/index.ts';
import { DetectedClones } from './detectedClones.ts';
import { isVmPodName } from './handedOver.ts';
import { ActivePins } from './pins.ts';
import { ReclaimedBlocks } from './reclaimedBlocks.ts';

/** One container's use of an address. */
interface AddressUse {
  readonly node: Machine;
  readonly name: string | undefined;
  readonly block: number;
  /** True if the node's member was already forgotten when the container got the address. */
  readonly isAfterRemoval: boolean;
  /** True if the machine had been told that it is a clone when the container got the address. */
  readonly isDetectedClone: boolean;
  /** True if a clone of the container's machine has closed the address's block. */
  isClosedByCopy: boolean;
}

/** The limit that allows a duplicate and, for a removed node, how its hold-down ended. */
interface Excuse {
  readonly limit: Limit;
  readonly when?: string;
}

/**
 * Remembers which nodes have each live address, and checks that no hold-down ends early. A duplicate that a documented limit allows
 * is no violation: `cluster.excused` counts it under `S1: <limit>`, and their total under `S1`. What a machine allocates after it can
 * know of its removal is never excused: see `stopsAfterRemoval`.
 */
export function liveOnce(): Checker {
  const usesByAddress = new Map<number, readonly AddressUse[]>();
  const reclaimedBlocks = new ReclaimedBlocks();
  const clones = new DetectedClones();
  const pins = new ActivePins();
  /** For each machine, the blocks that a clone has closed since the machine itself last wrote its register. */
  const closedByClone = new Map<Machine, ReadonlySet<number>>();

  function trackCloneClosures({ cluster, member }: Machine, before: Estate, after: Estate): void {
    const copies = cluster.nodesOf(member);
    if (copies.length < 2 || after.sealed) return;
    const closed = closedBlocks(cluster, before, after);
    for (const copy of copies) {
      if (after.bootNonce.startsWith(`${copy.name}-`)) closedByClone.delete(copy);
      else closedByClone.set(copy, new Set([...(closedByClone.get(copy) ?? []), ...closed]));
    }
    for (const use of closed.length > 0 ? [...usesByAddress.values()].flat() : [])
      use.isClosedByCopy ||= closedByClone.get(use.node)?.has(use.block) === true;
  }

  return {
    invariant: 'S1',
    says: 'no address is live on two nodes',
    stepped(node, input) {
      for (const each of [reclaimedBlocks, pins, clones]) each.stepped(node, input);
      return undefined;
    },
    register(node, before, after) {
      if (before === undefined) return undefined;
      trackCloneClosures(node, before, after);
      return reclaimedBlocks.onRegisterChange(node, before, after);
    },
    claimed(node, address, name) {
      const { cluster, member } = node;
      const block = address >> 8;
      const isClosedByCopy = closedByClone.get(node)?.has(block) === true;
      const use = {
        node,
        name,
        block,
        isAfterRemoval: wasGivenUp(cluster, member),
        isClosedByCopy,
        isDetectedClone: clones.has(node),
      };
      const others = usesByAddress.get(address) ?? [];
      usesByAddress.set(address, [...others, use]);
      for (const other of others) {
        const text = cluster.space.textOf(address);
        if (other.node === node) return `${node.name} allocates ${text} to two containers`;
        if (name === other.name && isVmPodName(name)) continue;
        const violation = `${text} is live on ${other.node.name} and on ${node.name}`;
        const documentedExcuse = findDocumentedExcuse(use, other, reclaimedBlocks, pins);
        if (documentedExcuse === undefined) return violation;
        cluster.excuse('S1', documentedExcuse.limit, violation, documentedExcuse.when);
      }
      return undefined;
    },
    freed(node, address) {
      const remainingUses = (usesByAddress.get(address) ?? []).filter((each) => each.node !== node);
      if (remainingUses.length > 0) usesByAddress.set(address, remainingUses);
      else usesByAddress.delete(address);
    },
  };
}

function closedBlocks({ givenUp }: World, before: Estate, after: Estate): readonly number[] {
  const openBlocksOf = ({ holdings }: Estate): readonly number[] =>
    givenUp.blocksOf(holdings.filter(({ use }) => use === 'committed'));
  const stillOpenBlocks = new Set(openBlocksOf(after));
  return openBlocksOf(before).filter((block) => !stillOpenBlocks.has(block));
}

/** The limit in safety.md that allows a new use of an address beside an earlier one. */
function findDocumentedExcuse(
  use: AddressUse,
  other: AddressUse,
  reclaimedBlocks: ReclaimedBlocks,
  pins: ActivePins,
): Excuse | undefined {
  const { node, block } = use;
  if (use.isDetectedClone || other.isDetectedClone) return undefined;
  if (node.member === other.node.member)
    return { limit: 'two copies of a machine allocate from one block' };
  if (use.isClosedByCopy || other.isClosedByCopy)
    return { limit: 'one copy of a machine gave up a block that the other uses' };
  if ([node, other.node].some((each) => holdsGrantedBlock(each, node, block)))
    return { limit: 'a Byzantine member uses addresses that it granted' };
  if (isGrantedTwice(node, block)) return { limit: 'a Byzantine member granted addresses twice' };
  // A pin protects a node from its heirs. It cannot protect an heir from the block's forgotten former owner.
  return [other, use]
    .filter((each) => !pins.pinnedBlocks(each.node).includes(block))
    .map((each) => forgottenNodeExcuse(each, reclaimedBlocks))
    .find(Boolean);
}

/**
 * The documented limit that excuses a duplicate address on a forgotten node, if any. It applies only to a block that
 * was taken from that node, and only after its hold-down.
 */
function forgottenNodeExcuse(
  { node, block, isAfterRemoval }: AddressUse,
  reclaimedBlocks: ReclaimedBlocks,
): Excuse | undefined {
  const { cluster, member } = node;
  if (!isAfterRemoval && !wasGivenUp(cluster, member)) return undefined;
  const reclaimsFromMember = reclaimedBlocks
    .forBlock(block)
    .filter((each) => each.member === member);
  // The census may have taken the block from another member, because force-forgotten machines that return can complete
  // a grant among themselves.
  const possibleCensusReclaims = isNamedInCensus(cluster, member)
    ? reclaimedBlocks.forBlock(block)
    : [];
  const blockReclaim =
    reclaimsFromMember[0] ?? possibleCensusReclaims.findLast(({ cause }) => cause === 'census');
  const when = blockReclaim && reclaimedBlocks.holdDownEndReason(cluster, blockReclaim);
  if (when === undefined) return undefined;
  if (blockReclaim?.cause === 'census') return { limit: 'a force-forgotten machine runs', when };
  if (cluster.wronglyForgotten.has(member)) return { limit: 'a running node was forgotten', when };
  return { limit: 'a forgotten node starts with offline blocks', when };
}

/** True for a block that was granted twice, unless this node has it by a record that a resolution upholds. */
function isGrantedTwice(node: Machine, block: number): boolean {
  const { cluster, replica } = node;
  if (!cluster.tainted.has(block)) return false;
  // The fault `equivocate` marks a whole holding as `tainted`, and lists the blocks that it granted in `keptBack`. A
  // custom fault may list none, and then every tainted block counts.
  const doubleGrantKeys = [...cluster.keptBack];
  if (doubleGrantKeys.length > 0 && !doubleGrantKeys.some((key) => key.endsWith(` ${block}`)))
    return false;
  const { pool = '' } = holdingOf(node, block) ?? {};
  const record = replica?.view.lookup(pool, cluster.space.prefixOf(block))?.record ?? '';
  return replica?.rulings.standing.includes(record) !== true;
}

/**
 * True if the Byzantine member `byzantineNode` has granted the block but still holds it, which no record reveals. False if the
 * other machine's replica has a dispute resolution in which `byzantineNode` yields the block, because `byzantineNode` must then have
 * stopped using it.
 */
function holdsGrantedBlock(
  byzantineNode: Machine,
  { cluster, replica }: Machine,
  block: number,
): boolean {
  const holding = holdingOf(byzantineNode, block);
  if (!holding || !cluster.keptBack.has(`${byzantineNode.member} ${holding.record} ${block}`))
    return false;
  const heldPiece = { prefix: cluster.space.prefixOf(block), record: holding.record };
  return !replica?.ids().some((id) => {
    const entry = replica.get(id);
    if (entry?.type !== 'ruling' || entry.writer !== byzantineNode.member) return false;
    return (replica.view.lostTo(entry.body.stands, heldPiece) ?? []).length > 0;
  });
}

/** The holding that contains this block, in the register of the machine's member. */
function holdingOf({ cluster, member }: Machine, block: number): Holding | undefined {
  const { registers, space } = cluster;
  const holdings = registers.of(member).flatMap((estate) => estate.holdings);
  return holdings.find(({ pool, prefix }) => {
    const { from, to } = space.range(pool, prefix);
    return block >= from && block < to;
  });
}
