/**
 * The true state of the allocator that the first pool is migrated from: where it runs, and which addresses its
 * containers have.
 */
import { bitsOf, formatPrefix, type Prefix, prefixOf } from '../../address/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { BlockRange, Machine, World } from '../contract/index.ts';

/** The old allocator on one machine. */
export interface OldMachine {
  readonly node: Machine;
  /** The prefix from which the old allocator allocates on this machine. */
  readonly range: Prefix;
  isRunning: boolean;
  /** The addresses of the old allocator's containers on this machine, in the simulator's numbering. */
  readonly containers: Set<number>;
}

/** With one range per machine, the pool is split into 2^ownBits ranges. */
const rangeSplitBits = 5;

const allocators = new WeakMap<World, OldAllocator>();

/** The true state of the old allocator on all machines of a migrating cluster. */
export class OldAllocator {
  readonly pool: Pool;
  /** True: one range for all machines, as with whereabouts. False: one each, as with host-local. */
  readonly isShared: boolean;
  readonly machines: readonly OldMachine[];
  /** True once the migration's `begin` step has succeeded. Before that, Hedgerow need not avoid the old addresses. */
  isGuarded = false;
  readonly #cluster: World;

  /** The old allocator runs on the machines that the cluster has now. Machines that join later never had it. */
  constructor(cluster: World, isShared: boolean) {
    this.#cluster = cluster;
    this.pool = cluster.space.all[0] as Pool;
    this.isShared = isShared;
    const poolPrefix = prefixOf(this.pool.prefix);
    const length = poolPrefix.length + rangeSplitBits;
    const rangeOf = (at: number): Prefix => {
      if (isShared) return { ...poolPrefix, length: poolPrefix.length + 1 };
      const value = poolPrefix.value + (BigInt(at) << BigInt(bitsOf(poolPrefix.family) - length));
      return { ...poolPrefix, value, length };
    };
    this.machines = cluster.nodes
      .slice(0, 2 ** rangeSplitBits)
      .map((node, at) => ({ node, range: rangeOf(at), isRunning: true, containers: new Set() }));
    allocators.set(cluster, this);
  }

  /** The cluster's old allocator. Undefined in a run without a migration. */
  static of(cluster: World): OldAllocator | undefined {
    return allocators.get(cluster);
  }

  /** The machines that are neither switched off nor drained to leave. */
  get living(): readonly OldMachine[] {
    return this.machines.filter(({ node }) => !node.isGone && !node.isLeaving);
  }

  /** The numbers of the addresses in a machine's range. */
  numbersOf({ range }: OldMachine): BlockRange {
    return this.#cluster.space.numbersOf(this.pool.name, formatPrefix(range));
  }

  /** Why Hedgerow must not allocate this address now, or undefined. */
  objection(address: number, machines: readonly OldMachine[] = this.living): string | undefined {
    for (const machine of this.isGuarded ? machines : []) {
      const { from, to } = this.numbersOf(machine);
      const { name } = machine.node;
      if (machine.containers.has(address)) return `an old container on ${name} has it`;
      if (machine.isRunning && address >= from && address < to)
        return `the old allocator on ${name} may allocate it`;
    }
    return undefined;
  }
}
