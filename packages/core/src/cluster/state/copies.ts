/** What a node knows about copies of state directories: its own, and those of its peers. */
import type { MemberId } from '../../crypto/types.ts';
import type { Ballot } from '../../register/index.ts';
import type { CloneRecord } from '../contract/index.ts';

/** The state of clone detection. */
export interface CloneDetection {
  record: CloneRecord;
  /** The starts of this state directory since an operator last adopted it, including the current one. */
  ownStarts: readonly string[];
  /** Other starts with this node's key that were reported recently, and whether this node has disowned each. */
  readonly otherStarts: Map<string, boolean>;
  /** When a peer last reported another start with this node's key, which may be an earlier one of this disk. */
  cloneReportedAtMs?: number;
  /** True once a member has sent `hello` to this start. */
  hasReceivedHello?: boolean;
  /** For each connected member without guardians, the start that sent the first `hello`. */
  readonly firstStarts: Map<MemberId, string>;
}

/** The progress of a start whose state directory is unconfirmed, because it may be a copy. */
export interface UnconfirmedCopy {
  /** True if the original may still run. Peers cannot rule that out, so only an operator can confirm the directory. */
  readonly needsOperator: boolean;
  /** True until a member that is no copy, or an operator, vouches for the space that these copied files list. */
  needsVoucher: boolean;
  /** The members that have sent `hello`, and whether each said that its state directory is a copy too. */
  readonly isCopyBySender: Map<MemberId, boolean>;
  /** True once enough members have sent `hello`. */
  hasEnoughHellos: boolean;
  /** The ballot that each acceptor had accepted at the start, by `acceptorKey`. */
  readonly ballots: ReadonlyMap<string, Ballot>;
}

/** The state of clone detection before the start. */
export function initialCloneDetection(): CloneDetection {
  return {
    record: { disowned: [] },
    ownStarts: [],
    otherStarts: new Map(),
    firstStarts: new Map(),
  };
}
