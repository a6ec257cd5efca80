/** The latency of messages and of connection setup: random, or derived from the option `linkMs`. */
import { mixed } from '../chance/index.ts';
import type { Machine, World } from '../contract/index.ts';
import { codeOf } from './history.ts';

/** The one-way trips that a connection needs: TCP, encryption and protocol negotiation. */
const oneWayTripsToConnect = 6;

/** The latencies of one cluster. */
export class LatencyModel {
  private readonly cluster: Pick<World, 'seed'>;
  private readonly linkMs: number | undefined;

  /** `linkMs`: the message latency, or undefined for a random one. */
  constructor(cluster: Pick<World, 'seed'>, linkMs: number | undefined) {
    this.cluster = cluster;
    this.linkMs = linkMs;
  }

  /** The latency of the n-th message between a pair of machines. */
  messageMs(pair: number, n: number = 0): number {
    const jitter = (mixed(this.cluster.seed, pair, n, 5) & 1023) / 512;
    return this.linkMs === undefined ? 0.5 + jitter : this.linkMs * (0.95 + jitter / 20);
  }

  /** The time to connect two machines. Without `linkMs`, it is random up to `maxMs`. */
  dialMs(from: Machine, to: Machine, salt: number, maxMs: number): number {
    const jitter = this.draw(from, to, salt);
    return this.linkMs === undefined
      ? 1 + jitter * maxMs
      : this.linkMs * oneWayTripsToConnect + jitter;
  }

  /** Uniform in [0, 1), and fixed for a pair of machines, a `salt`, and one start of the first machine's agent. */
  draw(one: Machine, other: Machine, salt: number): number {
    const { seed } = this.cluster;
    const bits = mixed(seed, one.index, other.index, salt + codeOf(String(one.life)));
    return bits / 0x1_0000_0000;
  }
}
