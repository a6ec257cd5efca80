/** The container runtime of one machine: it starts containers, asks for addresses, and stops them. */
import type { SpaceRequest } from '../../claims/messages/blockRequests.ts';
import type { Container, Containers, Machine } from '../contract/index.ts';
import type { BlockConfirmation } from './confirmation.ts';
import { syncStickyNames } from './names.ts';

/** How long a plugin waits for a block, milliseconds. */
const addTimeoutMs = 5_000;
const retryIntervalMs = 250;

/** Containers of one machine. */
export class SimContainers implements Containers {
  readonly running: Container[] = [];
  readonly stopped: string[] = [];
  failures = 0;
  isWiped = false;
  private readonly node: Machine;
  private readonly confirmation: BlockConfirmation;
  private readonly byId = new Map<string, Container>();
  /** The containers that wait for any address, if the agent counts them. */
  private readonly waiting: Set<string> | undefined;
  /** The address that a container requested. It is set only while the checkers examine that allocation. */
  private requested: number | undefined;
  private count = 0;

  /** @internal */
  constructor(node: Machine, confirmation: BlockConfirmation, countsWaiters = false) {
    this.waiting = countsWaiters ? new Set() : undefined;
    this.node = node;
    this.confirmation = confirmation;
  }

  find(id: string): Container | undefined {
    return this.byId.get(id);
  }

  add(name?: string): void {
    this.start(name);
  }

  /** @internal */
  request(address: number): void {
    this.start(undefined, address);
  }

  /** @internal */
  isRequested(address: number): boolean {
    return this.requested === address;
  }

  private start(name?: string, requested?: number): void {
    if (this.node.isDead || this.isDrained || this.node.program) return;
    const id = `${this.node.name}-c${this.count++}`;
    this.tryAllocate(id, this.node.cluster.nowMs + addTimeoutMs, name, requested);
  }

  addAgain(pick: number): void {
    const container = this.pick(pick);
    if (container === undefined) return;
    const { node } = this;
    node.run.add(container.id, node.cluster.poolNames, node.cluster.nowMs);
    node.cluster.answered(node, container.id, node.run.held(container.id));
  }

  del(pick: number): string | undefined {
    const container = this.pick(pick);
    if (container === undefined) return undefined;
    this.running.splice(pick % this.running.length, 1);
    this.byId.delete(container.id);
    this.free(container.id, container.addresses);
    return container.id;
  }

  delAgain(pick: number): void {
    const id = this.stopped[pick % Math.max(1, this.stopped.length)];
    if (id !== undefined) this.free(id, []);
  }

  retry(pick: number): void {
    if (this.del(pick) !== undefined) this.add();
  }

  lookAtAll(): void {
    const { node } = this;
    for (const { id } of this.running) node.cluster.answered(node, id, node.run.held(id));
  }

  reboot(): void {
    const { node } = this;
    this.bootCount += 1;
    for (const { id, addresses } of this.running) {
      this.stop(id);
      for (const address of addresses) node.cluster.freed(node, address);
    }
    this.running.length = 0;
    this.byId.clear();
    this.waiting?.clear();
    this.isWiped = false;
    this.confirmation.reboot();
    node.run.reboot();
  }

  /** True if the operator has drained this leaving node, so that no container starts on it. */
  private get isDrained(): boolean {
    return this.node.isLeaving && !this.node.neglect.keepsContainers;
  }

  private tryAllocate(id: string, untilMs: number, name?: string, requested?: number): void {
    const { node } = this;
    const { cluster } = node;
    const { isDrained } = this;
    const allowedBlocks = this.confirmation.isFresh(node) ? undefined : this.confirmation.pinned;
    const mayAllocate = !isDrained && allowedBlocks?.length !== 0;
    const pools = this.poolsFor(id);
    const awaitedRequests: SpaceRequest[] = [];
    const addOptions = {
      name,
      requested,
      onlyBlocks: allowedBlocks,
      isLast: cluster.nowMs >= untilMs,
      awaited: awaitedRequests,
      lacking: '',
      isAsking: false,
    };
    const addresses = mayAllocate ? node.run.add(id, pools, cluster.nowMs, addOptions) : undefined;
    this.waiting?.delete(id);
    if (addresses !== undefined) return this.onAllocated(id, addresses, name, requested);
    node.look();
    const waiterCountField = this.waiting === undefined ? {} : { count: this.waiting.size + 1 };
    const triedPools = pools.slice(0, pools.indexOf(addOptions.lacking) + 1 || undefined);
    const blockRequests =
      awaitedRequests.length > 0
        ? awaitedRequests
        : triedPools.map((pool) => ({ pool, ...waiterCountField }));
    if (addOptions.isAsking) syncStickyNames(node);
    else for (const blockRequest of blockRequests) node.take({ type: 'wanted', ...blockRequest });
    if (cluster.nowMs >= untilMs || isDrained) {
      this.failures += 1;
      this.stop(id);
      return;
    }
    if (awaitedRequests.length === 0 && !addOptions.isAsking) this.waiting?.add(id);
    const { bootCount } = this;
    cluster.after(retryIntervalMs, () => {
      if (bootCount === this.bootCount) this.tryAllocate(id, untilMs, name, requested);
    });
  }

  /** The pools of a container. Every second one also uses the most recently added pool that this node knows, if enabled. */
  private poolsFor(id: string): readonly string[] {
    const { replica, cluster } = this.node;
    const { poolNames } = cluster;
    const newest = [...(replica?.pools.current.values() ?? [])].findLast((pool) => !pool.durable);
    if (newest === undefined || newest.disabled || poolNames.includes(newest.name))
      return poolNames;
    return /[02468]$/.test(id) ? [...poolNames, newest.name] : poolNames;
  }

  private bootCount = 0;

  private onAllocated(
    id: string,
    addresses: readonly number[],
    name?: string,
    requested?: number,
  ): void {
    const { node } = this;
    this.requested = requested;
    for (const address of addresses) node.cluster.claimed(node, address, name);
    this.requested = undefined;
    const container = { id, addresses, ...(name === undefined ? {} : { name }) };
    this.running.push(container);
    this.byId.set(id, container);
    node.cluster.answered(node, id, addresses);
    if (name !== undefined) syncStickyNames(node);
    node.pollSoon(1_000);
  }

  private free(id: string, addresses: readonly number[]): void {
    const { node } = this;
    this.stop(id);
    const releasedAddresses = node.run.del(id, node.cluster.nowMs);
    if (!this.isWiped && !equalNumbers(releasedAddresses, addresses)) {
      node.cluster.violated(
        'S5',
        `DEL of ${id} released ${releasedAddresses.length} addresses, not its own`,
      );
    }
    for (const address of addresses) node.cluster.freed(node, address);
    node.pollSoon(1_000);
  }

  private stop(id: string): void {
    if (this.stopped.length < 32) this.stopped.push(id);
    else this.stopped[this.count % 32] = id;
  }

  private pick(pick: number): Container | undefined {
    return this.running[pick % Math.max(1, this.running.length)];
  }
}

/** True if both lists have the same numbers in the same order. */
export function equalNumbers(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((each, at) => each === other[at]);
}
