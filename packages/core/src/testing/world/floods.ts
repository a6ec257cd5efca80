/** The last messages of a cluster, for the fault that sends one of them many times. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Machine } from '../contract/index.ts';

/** Of one cluster. */
export class Floods {
  private readonly recent: { to: Machine; input: Input }[] = [];

  /** `n`: how many went the same way before it. */
  remember(to: Machine, input: Input, n: number): void {
    if (this.recent.length < 64) this.recent.push({ to, input });
    else if ((n & 15) === 0) this.recent[(n >> 4) & 63] = { to, input };
  }

  /** See `Links.flood`. */
  send(pick: number, copies: number): string {
    const parcel = this.recent[pick % Math.max(1, this.recent.length)];
    if (parcel === undefined) return 'nothing';
    for (let copy = 0; copy < copies; copy += 1) {
      parcel.to.cluster.after(1 + copy / 10, () => parcel.to.take(parcel.input));
    }
    return parcel.input.type;
  }
}
