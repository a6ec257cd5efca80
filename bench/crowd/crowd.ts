// A simulated cluster whose nodes all join at once, and how it is after that.
import { defaultTuning } from '../../packages/core/src/cluster/contract/index.ts';
import type { Tuning } from '../../packages/core/src/cluster/index.ts';
import { networkIdOf } from '../../packages/core/src/membership/index.ts';
import {
  allCheckers,
  Cluster,
  type ClusterOptions,
  type Machine,
  type SimNode,
} from '../../packages/core/src/testing/index.ts';
import { logProgress } from '../section.ts';
import { TrafficCounter } from './tally.ts';

/** The heartbeat interval, and the silence after which other members reclaim a node's reserve. */
export type LivenessTimers = Pick<Tuning, 'heartbeatMs' | 'reclaimMs'>;

/** How many members a token names: its creator, and others that can admit joining nodes. */
const tokenPlaces = 4;
const pools = [
  { name: 'default', prefix: '10.0.0.0/12', blockLength: 26, subnet: 'pool' },
] as const;
const defaultTimeoutMs = 600_000;

/** How the nodes join. */
export interface JoinOptions {
  /** All start at once, or one after the other when this one has: then they share what they have, which takes far less memory and time. */
  readonly isOneByOne?: boolean;
  /** Defaults to an agent's default timers. */
  readonly pace?: LivenessTimers;
  /** Overrides of the cluster's options. */
  readonly options?: ClusterOptions;
}

/** The time between two joins, if nodes join one by one. */
const joinIntervalMs = 1_700;

/** A large simulated cluster, with its traffic and the time of each node's first address. */
export class LargeCluster {
  readonly tally: TrafficCounter;
  readonly cluster: Cluster;
  readonly linkMs: number;
  readonly pace: LivenessTimers;
  /** When each node could give its first address, virtual milliseconds. */
  readonly servedMs = new Map<SimNode, number>();
  /** The join time of each node that was added after the start. */
  readonly cameMs = new Map<SimNode, number>();

  constructor(
    count: number,
    linkMs: number,
    { isOneByOne = false, pace = defaultTuning, options = {} }: JoinOptions = {},
  ) {
    this.linkMs = linkMs;
    this.pace = pace;
    const stepped = (node: SimNode, { type }: { readonly type: string }): undefined => {
      if (type === 'published' && !this.servedMs.has(node))
        this.servedMs.set(node, node.cluster.nowMs);
    };
    const checkers = () => [
      ...(options.checkers ?? allCheckers)(),
      { invariant: 'none', says: 'notes who serves', stepped },
    ];
    const counts: TrafficCounter['add'] = (parcel) => this.tally.add(parcel);
    this.cluster = new Cluster(1, isOneByOne ? 1 : count, {
      pools,
      tuning: pace,
      tokenPlaces,
      linkMs,
      counts,
      areReplicasShared: isOneByOne,
      isGossipPaced: isOneByOne,
      ...options,
      checkers,
    });
    this.tally = new TrafficCounter(networkIdOf(this.cluster.genesis));
    this.tally.isOn = !isOneByOne;
    if (isOneByOne) for (let left = count; left > 1; left -= 1) this.comes();
  }

  /** Nodes that are on. */
  get living(): readonly SimNode[] {
    return this.cluster.nodes.filter(({ isUp }) => isUp);
  }

  /** Adds a node, which the first running node admits. */
  comes(): SimNode {
    const node = this.cluster.addNode(this.living[0]);
    this.cameMs.set(node, this.cluster.nowMs);
    node.start();
    this.pass(joinIntervalMs);
    if (node.index % 500 === 0) logProgress(`${node.index} have joined`);
    return node;
  }

  /** Advances virtual time. Throws if an invariant is violated. */
  pass(ms: number): void {
    this.cluster.runUntil(this.cluster.nowMs + ms);
    const { violation } = this.cluster;
    if (violation !== undefined) throw new Error(`${violation.invariant}: ${violation.message}`);
  }

  /** Checks the condition every `stepMs` of virtual time. Returns the time until it held, or undefined on a timeout. */
  until(
    condition: () => boolean,
    stepMs: number,
    timeoutMs: number = defaultTimeoutMs,
  ): number | undefined {
    const { nowMs } = this.cluster;
    while (!condition()) {
      if (this.cluster.nowMs - nowMs >= timeoutMs) return undefined;
      this.pass(stepMs);
    }
    return this.cluster.nowMs - nowMs;
  }

  /** Lets all get their first address, and returns when each did, the earliest first. */
  serveAll(): readonly number[] {
    const { nodes } = this.cluster;
    this.until(() => this.servedMs.size === nodes.length, Math.max(5, this.linkMs));
    return [...this.servedMs.values()].sort((a, b) => a - b);
  }

  /** How many connections each living node has, the fewest first. */
  connections(): readonly number[] {
    return this.living.map((node) => this.peersOf(node).length).sort((a, b) => a - b);
  }

  private peersOf(node: Machine): readonly Machine[] {
    return this.cluster.links.peersOf(node);
  }
}
