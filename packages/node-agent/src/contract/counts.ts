/** A node's activity counters since its agent started. */
export interface Counts {
  /** Writes to this node's register. */
  readonly registerWrites: number;
  /** Messages between members, including gossip. */
  readonly messages: { readonly sent: number; readonly received: number };
  /** The size of those messages, without transport overhead. */
  readonly bytes: { readonly sent: number; readonly received: number };
}
