/**
 * Where nodes read their sets together, few updates go around at a time; others wait at their authors, as they might on any network.
 * Example: a guardian of twelve is lost, and each of them publishes who follows it. Twelve updates on their way make up to 4,096 different
 * sets, and thousands of nodes would have a copy each.
 */
import type { World } from '../contract/index.ts';

const atOnce = 2;
/** After so many travels an update has reached all of 5,000. */
const travels = 15;

/** Of one cluster. */
export class Waves {
  private readonly cluster: Pick<World, 'nowMs' | 'at'>;
  private readonly waveMs: number;
  /** When the last ones end, the earliest first. */
  private readonly endsMs: number[] = Array.from({ length: atOnce }, () => 0);

  /** `linkMs`: how long a message travels. */
  constructor(cluster: Pick<World, 'nowMs' | 'at'>, linkMs: number) {
    this.cluster = cluster;
    this.waveMs = travels * linkMs;
  }

  /** Lets one begin as soon as there is room, in the order of these calls. */
  add(begins: () => void): void {
    const atMs = Math.max(this.cluster.nowMs, this.endsMs.shift() as number);
    this.endsMs.push(atMs + this.waveMs);
    this.cluster.at(atMs, begins);
  }
}
