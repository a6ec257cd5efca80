/** Stands for the Kubernetes manager in a simulated cluster: it repeats the drain order on one node, and takes the manager's steps of the removal plan. */

import { planRemoval, unattendedSteps } from '@hedgerow/core/internal/cluster';
import { fakeSigner } from '@hedgerow/core/internal/crypto';
import { signAdmission } from '@hedgerow/core/internal/entries';
import {
  type Machine,
  type SimNode,
  tellForget,
  tellGiveUp,
  type World,
} from '@hedgerow/core/testing';

/** The interval at which the manager repeats its order. */
const orderIntervalMs = 5_000;

/** The pause after a removal order, as between the real manager's attempts. */
const removalRetryMs = 30_000;

const managers = new WeakMap<World, Manager>();

/** The cluster's manager, which starts on first use. */
export function managerOf(cluster: World): Manager {
  const manager = managers.get(cluster) ?? new Manager(cluster);
  managers.set(cluster, manager);
  return manager;
}

/** The cluster's manager, if it has been used. */
export function startedManager(cluster: World): Manager | undefined {
  return managers.get(cluster);
}

/** The lists of draining and deleted machines, and the node from which they are ordered. */
export class Manager {
  readonly draining: Set<Machine> = new Set();
  /** The draining machines that are merely cordoned. */
  readonly cordoned: Set<Machine> = new Set();
  readonly deleted: Set<Machine> = new Set();
  /** The chart's value `nodes.deletedMeansDestroyed`. */
  deletedMeansDestroyed: boolean = false;
  #removeAtMs = 0;
  readonly #cluster: World;
  #node: Machine | undefined;
  #isStopped = false;

  constructor(cluster: World) {
    this.#cluster = cluster;
    const round = (): void => {
      if (this.#isStopped) return;
      this.#sendOrder();
      cluster.after(orderIntervalMs, round);
    };
    round();
  }

  /** Drains the machines as an autoscaler's taint does. */
  drain(...nodes: readonly Machine[]): void {
    for (const node of nodes) {
      this.draining.add(node);
      this.cordoned.delete(node);
    }
    this.#sendOrder();
  }

  /** Drains the machines as a plain cordon does. */
  cordon(...nodes: readonly Machine[]): void {
    for (const node of nodes.filter((each) => this.isStaying(each))) {
      this.draining.add(node);
      this.cordoned.add(node);
    }
    this.#sendOrder();
  }

  /** Reports the machines as deleted, whether or not they run. */
  delete(...nodes: readonly Machine[]): void {
    for (const node of nodes) {
      this.draining.delete(node);
      this.cordoned.delete(node);
      this.deleted.add(node);
    }
    this.#sendOrder();
  }

  /** Takes the machines off all lists. */
  restore(...nodes: readonly Machine[]): void {
    for (const node of nodes) {
      this.draining.delete(node);
      this.cordoned.delete(node);
      this.deleted.delete(node);
    }
    this.#sendOrder();
  }

  /** Ends the manager, so that its last order lapses. */
  stop(): void {
    this.#isStopped = true;
  }

  /** True if the machine is on neither list. */
  isStaying(node: Machine): boolean {
    return !this.draining.has(node) && !this.deleted.has(node);
  }

  #sendOrder(): void {
    const node = this.#pickHostNode();
    if (node?.replica === undefined) return;
    const { admissions, registers } = node.replica;
    if (!admissions.mayOrder(node.member)) return this.#promote(node);
    const ids = (nodes: ReadonlySet<Machine>): readonly string[] =>
      [...nodes].map(({ member }) => member).filter((member) => !registers.isGone(member));
    node.take({
      type: 'orderDrains',
      draining: ids(this.draining),
      cordoned: ids(this.cordoned),
      deleted: ids(this.deleted),
    });
    if (this.deletedMeansDestroyed) this.#remove(node as SimNode);
  }

  #remove(node: SimNode): void {
    const { state, replica, clock, cluster } = node;
    if (state === undefined || replica === undefined || cluster.nowMs < this.#removeAtMs) return;
    const lost = [...this.deleted]
      .map(({ member }) => member)
      .filter((member) => !state.peers.get(member)?.connected);
    const live = cluster.nodes
      .filter((each) => !this.deleted.has(each))
      .map(({ member }) => member);
    const plan = planRemoval(
      { state, env: { replica, nowMs: clock.localMs(cluster.nowMs) } },
      { lost, live },
    );
    for (const { action, members } of unattendedSteps(plan.steps, new Set(lost))) {
      // Simulated nodes have announced themselves before they are deleted.
      if (action === 'revoke') continue;
      this.#removeAtMs = cluster.nowMs + removalRetryMs;
      cluster.tried.add(action === 'force-forget' ? 'forgetUnsafe' : 'forget');
      cluster.say(() => `— the manager orders on ${node.name}: ${action} ${members.join(' ')}`);
      if (action === 'force-forget') tellGiveUp(node, members, true);
      else for (const member of members) tellForget(node, member, true);
    }
  }

  /** Moves the manager to another node once its own is of no use. */
  #pickHostNode(): Machine | undefined {
    const isUsable = ({ state, isGone, member }: Machine): boolean =>
      state !== undefined && !state.quarantined && !isGone && !this.#cluster.liars.has(member);
    if (this.#node === undefined || !isUsable(this.#node)) {
      const running = this.#cluster.nodes.filter(isUsable);
      this.#node = running.find((node) => this.isStaying(node)) ?? running[0];
    }
    return this.#node;
  }

  #promote(node: Machine): void {
    const { member, state } = node;
    const {
      authorities: [authority],
      nonce: salt,
    } = this.#cluster.genesis;
    if (state === undefined || authority === undefined) return;
    const body = { network: state.network, member, sequence: 3, role: 'operator', salt } as const;
    node.take({ type: 'membership', entries: [signAdmission(fakeSigner(authority), body)] });
  }
}
