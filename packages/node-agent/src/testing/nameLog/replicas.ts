/** Keeps a replica of the name log running in every simulated agent, and connects the replicas. */
import type { Machine, World } from '@hedgerow/core/testing';
import { NameReplica } from './replica.ts';
import type { NameLogSafetyChecker } from './safety.ts';

/** The name log's replicas in one simulated cluster. */
export class NameReplicas {
  readonly #cluster: World;
  readonly #safety: NameLogSafetyChecker;
  readonly #latest = new Map<Machine, NameReplica>();

  constructor(cluster: World, safety: NameLogSafetyChecker) {
    this.#cluster = cluster;
    this.#safety = safety;
  }

  /** The replicas of all running agents. */
  running(): readonly NameReplica[] {
    return this.#cluster.nodes.flatMap((node) => this.#getOrStart(node) ?? []);
  }

  /** Returns the replica of a running agent, and starts it at the first call. */
  #getOrStart(node: Machine): NameReplica | undefined {
    const earlier = this.#latest.get(node);
    if (earlier?.isRunning) return earlier;
    if (node.state === undefined) return undefined;
    const replica: NameReplica = new NameReplica(node, node.state, {
      send: (to, frame) => this.#send(replica, to, frame),
      observe: () => this.#safety.observe(replica),
    });
    this.#latest.set(node, replica);
    this.#safety.onReplicaStarted(replica, earlier);
    node.isLogUnconfirmed = () =>
      Boolean(this.#getOrStart(node)?.names.status()?.unconfirmedBy.length);
    node.handOverVote = () => this.#getOrStart(node)?.names.leave(node.pendingLeave);
    if (node.isLeaving || node.pendingLeave) node.handOverVote();
    return replica;
  }

  /** A frame can be late or repeated, but it does not outlive its sender's process. */
  #send(sender: NameReplica, member: string, frame: Uint8Array): void {
    this.#safety.checkMaySend(sender);
    this.#cluster.links.sendFrame(sender.node, member, (node) => {
      const recipient = sender.isRunning ? this.#getOrStart(node) : undefined;
      recipient?.run(() => recipient.names.receive(sender.node.member, frame));
    });
  }
}
