// A simulated cluster whose nodes are replaced at a steady rate, alternately by `leave` and by death and `forget`.
import { mergePrefixes, prefixOf } from '../../packages/core/src/address/index.ts';
import type { Prefix } from '../../packages/core/src/address/types.ts';
import type { Tuning } from '../../packages/core/src/cluster/index.ts';
import { featureLevel } from '../../packages/core/src/membership/levels.ts';
import type { Replica } from '../../packages/core/src/replica/types.ts';
import {
  allFaultEvents,
  bury,
  type ClusterOptions,
  type SimNode,
} from '../../packages/core/src/testing/index.ts';
import { LargeCluster } from '../crowd/crowd.ts';

/** Idle time would be most of the work, so a day is compressed into an hour of virtual time. */
export const dayMs = 3_600_000;

/** The hold-down lasts one such day. Heartbeats keep their default of a minute. */
const timers = { heartbeatMs: 60_000, syncMs: 300_000, reclaimMs: 600_000, forgetRestMs: dayMs };

/** The settings of a run. */
export interface TurnoverOptions {
  readonly nodes: number;
  /** Replacements per simulated day. */
  readonly perDay: number;
  /** Overrides of the nodes' tuning. */
  readonly tuning?: Partial<Tuning>;
  /** Overrides of the cluster's options, such as its checkers or feature levels. */
  readonly cluster?: ClusterOptions;
}

const leaveEvent = allFaultEvents.find(({ name }) => name === 'leave');

/** The first node stays, as the sponsor and the operator's node. Of the others, the oldest is replaced next. */
export class Turnover {
  readonly crowd: LargeCluster;
  /** Replacements so far. */
  replaced = 0;
  private readonly perDay: number;
  private readonly beganMs: number;
  /** Replaced nodes that are not scrapped yet, and since when. A leaving node runs until the hold-downs that it inherited end. */
  private readonly departed = new Map<SimNode, number>();

  constructor({ nodes, perDay, tuning, cluster }: TurnoverOptions) {
    const options = { featureLevels: [featureLevel], ...cluster };
    this.crowd = new LargeCluster(nodes, 1, {
      isOneByOne: true,
      pace: { ...timers, ...tuning },
      options,
    });
    this.crowd.serveAll();
    this.perDay = perDay;
    this.beganMs = this.crowd.cluster.nowMs;
  }

  /** The replicated set of the first node. */
  get replica(): Replica {
    const replica = this.crowd.cluster.nodes[0]?.replica;
    if (replica === undefined) throw new Error('the first node has stopped');
    return replica;
  }

  /** Simulates one day. */
  passDay(): void {
    for (let count = 0; count < this.perDay; count += 1) this.replaceOne();
  }

  /** Replaces no node until the hold-downs have ended and their heirs have coalesced. */
  endHoldDowns(): void {
    this.crowd.pass(1.25 * dayMs);
  }

  /** Replaces a node, and lets time pass until the next replacement is due. Returns the new node. */
  replaceOne(): SimNode {
    const { crowd } = this;
    const { cluster } = crowd;
    const [first, oldest] = crowd.living.filter(({ isLeaving }) => !isLeaving) as [
      SimNode,
      SimNode,
    ];
    if (this.replaced % 2 === 0) leaveEvent?.play(cluster, [oldest.index]);
    else this.kill(oldest, first);
    crowd.pass(5_000);
    this.departed.set(oldest, cluster.nowMs);
    this.scrapDisks();
    const joiner = cluster.addNode(first);
    joiner.start();
    this.replaced += 1;
    crowd.pass(Math.max(0, this.beganMs + (dayMs * this.replaced) / this.perDay - cluster.nowMs));
    return joiner;
  }

  /** Each disk has the whole set, and thousands of them would not fit into memory. */
  private scrapDisks(): void {
    // Earlier states of a disk serve only rollbacks.
    for (const { disk } of [...this.crowd.living, ...this.departed.keys()])
      (disk.history as unknown[]).splice(0, disk.history.length - 1);
    for (const [node, sinceMs] of this.departed) {
      if (node.isUp || !this.replica.registers.isGone(node.member)) {
        if (this.crowd.cluster.nowMs - sinceMs < 5 * dayMs) continue;
        throw new Error(`${node.name} has not gone five days after it was replaced`);
      }
      Object.assign(node.disk, { updates: [], checkpoint: undefined, acceptors: new Map() });
      (node.disk.history as unknown[]).length = 0;
      node.memory.forget();
      this.departed.delete(node);
    }
  }

  /** The node dies, and is forgotten 5 s later, with the hold-down. */
  private kill(node: SimNode, operator: SimNode): void {
    const { tried } = this.crowd.cluster;
    tried.add('die').add('forget');
    bury(node, 'die');
    this.crowd.pass(5_000);
    operator.take({ type: 'forget', member: node.member, now: false });
  }
}

/** The pieces of the view, and the prefixes that remain if adjacent pieces of each owner are merged. */
export function countPieces({ view }: Replica): { pieces: number; prefixes: number } {
  const byOwner = new Map<string, Prefix[]>();
  for (const { pool, owner, prefix } of view.pools.flatMap((name) => [...view.pieces(name)])) {
    const key = `${pool} ${owner}`;
    byOwner.set(key, [...(byOwner.get(key) ?? []), prefixOf(prefix)]);
  }
  const owned = [...byOwner.values()];
  const prefixes = owned.flatMap((each) => mergePrefixes(each)).length;
  return { pieces: owned.flat().length, prefixes };
}
