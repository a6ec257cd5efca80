/** A feature may run a consensus of its own among the members. The member must hand over its vote there before it leaves. */
import type { Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** The member's vote in that consensus. */
export interface Vote {
  /** False while the cluster does not use the consensus. */
  isInUse(): boolean;
  /** True while a quorum runs and still counts `member` as a voter. */
  isCounted(member: MemberId): boolean;
  /** The members that must still confirm a copied state directory. It includes this one until it has stored that. */
  unconfirmedBy(): readonly MemberId[];
  /** Why the consensus does not serve, or delays a `leave`. The status lists this right after the reducer's reasons. */
  waiting(): readonly Waiting[];
  /** Hands the vote to the other members, and then calls `proceed`. */
  handOver(proceed?: () => void): void;
  /** True while a `handOver` has not proceeded yet. */
  isHandingOver(): boolean;
  cancelHandOver(): void;
}

const noVote: Vote = {
  isInUse: () => false,
  isCounted: () => false,
  unconfirmedBy: () => [],
  waiting: () => [],
  handOver: (proceed) => proceed?.(),
  isHandingOver: () => false,
  cancelHandOver: () => undefined,
};

/** The vote of the feature that has one. */
export function voteOf({
  features,
}: {
  readonly features: readonly { readonly vote?: Vote }[];
}): Vote {
  return features.find(({ vote }) => vote)?.vote ?? noVote;
}
