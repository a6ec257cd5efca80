/** The parts that the state of a node is made of. */
import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { SignedEntry } from '../../entries/types.ts';
import type { Change, Estate, Guardian } from '../../estate/index.ts';
import type { HandoverTarget } from '../../estate/types.ts';
import type { DecidedCell, SelfState, Versioned } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Message, OfflineMarks, Piece, Stock } from '../contract/index.ts';
import type { Proposing } from './cases.ts';

/** Something that wants to be written. Grants are worked out against the estate of that moment. */
export type Intent =
  | { readonly kind: 'change'; readonly change: Change }
  | {
      readonly kind: 'grant';
      readonly to: MemberId;
      readonly pool: string;
      readonly length: number;
      /** Blocks of reserve that stay here. */
      readonly minLeft: number;
      /** This very prefix, instead of a picked one. */
      readonly prefix?: Cidr;
      /** `prefix` is a withdrawn block with this promise. */
      readonly promisedTo?: HandoverTarget;
    }
  | { readonly kind: 'publish'; readonly entries: readonly SignedEntry[] }
  | { readonly kind: 'republish'; readonly ids: readonly string[] };

/** An intent that went into a write, with what it became. */
export interface Applied {
  readonly intent: Intent;
  /** The change that was applied, if the intent changed the estate. */
  readonly change?: Change;
}

/** The write in flight. */
export interface InFlight {
  readonly write: number;
  readonly applied: readonly Applied[];
  /** What goes into the set. */
  readonly entries: readonly SignedEntry[];
  /** What guardians had decided before. */
  readonly decided: readonly Decided[];
  /** True when this very persist is the register write. */
  readonly isSelf: boolean;
  readonly update: Update | undefined;
}

/** A value that is decided, and what follows once this node has stored it. */
export interface Decided {
  readonly applied: readonly Applied[];
  readonly entries: readonly SignedEntry[];
}

/** Where this node's own register stands. */
export interface OwnRegister {
  /** The last decided value that is known. */
  value: Versioned;
  /** Kept by this store alone, as from birth: a write is one persist. */
  self: SelfState | undefined;
  /** Kept by guardians. */
  proposing: Proposing | undefined;
  /** Set once the guardians told what is decided now. */
  isRead: boolean;
  /** Set while this node cannot know whether it was forgotten: see `register/isolated.ts`. `read`: its register is being read because of that. */
  doubt: 'new' | 'read' | undefined;
  /** What the proposal at the guardians is for. */
  writing: readonly Applied[] | undefined;
  /** Decided, and not stored here yet. */
  decided: Decided[];
  /** It must be read again, as soon as nothing else is under way: others may have written to it. */
  wantsRead: boolean;
  /** When a change of guardians may be tried again. */
  moveAtMs: number;
  /** Until when guardians that were drawn, and are not connected yet, are waited for. */
  lookAtMs: number;
  /** Those guardians, in a large cluster: nobody else is drawn meanwhile. */
  drawn: readonly Guardian[];
  /** Members came, went or moved: who should keep the register is worked out anew. */
  isSetStale: boolean;
  /** A value was read that may hold what this node committed without knowing that it did. */
  mayHoldUnknownCommits: boolean;
  /** Members that say that they know of more grants than this register does. */
  readonly doubtedBy: Set<MemberId>;
  /** Guardians that answer and do not keep this register any more, and since when. */
  readonly abstaining: Map<string, number>;
  /** A guardian that keeps very many registers, and is to keep this one no longer. */
  relieved: MemberId | undefined;
  /** Guardians that will not keep this register in the next epoch, or did not answer when they were asked: until when others are drawn. */
  readonly declined: Map<string, number>;
  /** Members that were replaced recently as unreachable guardians: when last, and whether that was not the first time. */
  replaced?: Map<MemberId, { readonly atMs: number; readonly isRepeated: boolean }>;
  /** The last value that was read with its votes, and the epoch of those who voted: what this member can prove to others. */
  proven: { readonly epoch: number; readonly decided: DecidedCell<Estate> } | undefined;
  /** This member was given up: nothing is written any more. */
  isGivenUp: boolean;
}

/** How many grants of this node a member accepted, and how many of its own it knows to be accepted here. */
export interface PeerCounters {
  readonly taken: number;
  readonly given: number;
  readonly durableSerial?: number;
}

/**
 * `found`: lay there when the agent started, and serves until the register says whose it is. `late`: should be open by
 * now and is not; an earlier life may have been draining it. `closed`: in doubt, or somebody else's. `lost`: not
 * this node's, and on its way out. `lent`: closed while its VM migrates away. `borrowed`: another node's, closed to all but the
 * pod of a VM that migrates here.
 */
export type BlockPhase =
  | 'found'
  | 'opening'
  | 'late'
  | 'open'
  | 'withdrawing'
  | 'closed'
  | 'lost'
  | 'lent'
  | 'borrowed'
  | 'withdrawn';

/** A block as the run directory has it. */
export interface BlockState {
  readonly pool: string;
  readonly prefix: Cidr;
  phase: BlockPhase;
  openedAtMs: number;
  /** Whether it was opened for a container that waited, or may have been. */
  readonly isAwaited: boolean;
  /** Addresses that containers may have: all but the reserved ones. */
  usable: number;
  used: number;
  /** False while `used` may be about containers of before this start of the agent. */
  isCounted: boolean;
  /** Since when it is empty; undefined while it is not. */
  emptySinceMs: number | undefined;
  /** An offline block that this start is opening before it has booted. The run directory has not answered yet. */
  isPublishing?: boolean;
}

/** This node's offline blocks. */
export interface Offline {
  /** How many of each pool are wanted. */
  readonly count: number;
  stored: OfflineMarks | undefined;
  /** On its way to the disk. */
  writing?: OfflineMarks | undefined;
  /** After a failed write: when to try again. */
  retryAtMs?: number | undefined;
  /** Marked blocks that have left the run directory, by `pool prefix`. */
  readonly withdrawn: Map<string, Piece>;
  /** Set if the wall clock was behind the marks at the start: it is trusted once it dates the start to this time or later. */
  readonly earliestStartMs?: number;
  /** Since when this start has reached no member that could confirm it. */
  cutOffSinceMs?: number | undefined;
  /** Set from when this start uses the blocks until it has booted: the wall-clock time until which plugins may allocate, or 0. */
  untilMs?: number | undefined;
}

/** One round of asking donors for space in a pool. */
export interface Round {
  readonly length: number;
  /** False: only to fill up the reserve. */
  readonly needed: boolean;
  /** Somebody waits for addresses that only some blocks have: what comes may not help. */
  readonly isChoosy: boolean;
  readonly tried: Set<MemberId>;
  /** Donors that others named as having more. */
  readonly hinted: MemberId[];
  asked: MemberId | undefined;
  deadlineMs: number;
}

/** What a donor said: blocks it has left, unless it gave no answer, and why it gave none of them. */
interface DonorAnswer {
  readonly left: number | undefined;
  readonly message: string;
  /** It has nothing that it may give. */
  readonly isDry: boolean;
}

/** What is being done about what a pool lacks here. */
export interface Demand {
  round: Round | undefined;
  pausedUntilMs: number;
  pauseMs: number;
  /** The pause follows a round for a block that was needed: it holds up every kind of round. */
  pausesAll: boolean;
  /** Grants in a row that came for somebody who cannot use every block. */
  inVain: number;
  /** What each donor of the last round answered: what it has left, and why it refused. */
  answers: Map<MemberId, DonorAnswer>;
}

/** A member that this node has met, as far as connections go. */
export interface Peer {
  connected: boolean;
  /** When it was connected last; undefined when it never was. */
  connectedAtMs: number | undefined;
  /** The same of its first connection in this process. */
  metAtMs?: number;
  /** An estimate for its last connection. */
  roundTripMs?: number;
  lastHeardMs: number | undefined;
  /** When its last connection ended: it may have lived until then. Nobody is declared dead by this, but called in vain only since then. */
  lostAtMs?: number;
  /** When this node last asked it for a sign that it runs. */
  probedAtMs?: number;
  /** Its last connection did not end: nothing came over it any more. */
  isSilent?: boolean;
  /** It said that it leaves. */
  isLeaving: boolean;
}

/** Somebody was sent something and is not connected. */
export interface Call {
  /** Since when, without a longer pause. */
  readonly sinceMs: number;
  /** When the present try began: the first call, or one after some quiet. */
  readonly triedMs: number;
  readonly lastMs: number;
}

/** A member that asks this node for space, or that one of the two gives space to. */
export interface Partner {
  /** Token bucket for its requests. */
  tokens: number;
  tokensAtMs: number;
  /** When the outbox for it is sent again, and the pause after that. */
  resendAtMs: number;
  resendPauseMs: number;
  /** Grants that cannot be judged before a predecessor arrives, by counter. */
  readonly waitingGrants: Map<number, Extract<Message, { type: 'grant' }>>;
  /** When this node last asked it to send missing grants again. */
  askedAgainAtMs: number;
  /** It counts more grants than this node's register: the guardians were asked again since it said so. */
  isDoubtRead: boolean;
  /** When it last sent a survey. */
  surveyedAtMs?: number;
}

/** The search for an address for waiting containers with the same exclusions. Times are monotonic milliseconds. */
export interface Search {
  readonly pool: string;
  readonly excluded: readonly Cidr[];
  wishedAtMs: number;
  /** Another survey is needed: a wish came after the last one began, or that one had no conclusion. */
  isRepeated: boolean;
  /** No survey begins before this time. */
  nextAtMs: number;
  survey?: Survey | undefined;
  /** The conclusion of the last survey. */
  shortage?: Shortage | undefined;
  /** When the last survey began that found only kept addresses. */
  onlyKeptAtMs?: number;
  /** An owner in reach did not answer a survey in time. */
  hasSilent: boolean;
  /** Donors that offered a block and did not grant it, with the reason. Their offers come last. */
  readonly slow: Map<MemberId, string>;
}

/** One question to the owners of a pool. */
export interface Survey {
  readonly id: number;
  readonly startedMs: number;
  readonly startedWallMs: number;
  readonly excluded: readonly Cidr[];
  readonly unasked: MemberId[];
  /** When each owner was asked. */
  readonly asked: Map<MemberId, number>;
  readonly answers: Map<MemberId, Stock>;
  /** Offered blocks that have not been requested. The lowest rank is requested first. */
  offers: { readonly donor: MemberId; readonly block: Cidr; readonly rank: number }[];
}

/** Why no owner offered a block. The counts are the sums of those in `Stock`. */
export interface Shortage extends Pick<Stock, 'cooling' | 'stranded' | 'held'> {
  readonly kind: 'full' | 'stranded' | 'cooldown' | 'unreachable';
  /** The members that have those addresses, or that are unreachable. */
  readonly members: readonly MemberId[];
  /** When the survey began, by the wall clock, and when it ended, by the monotonic one. */
  readonly checkedWallMs: number;
  readonly atMs: number;
  /** From `atMs` until the first block can move. */
  readonly cooldownMs?: number;
}

/** What somebody who waits cannot use. */
export interface Wish {
  readonly excluded: readonly Prefix[];
  /** Monotonic milliseconds. */
  readonly atMs: number;
}

/** The pace of one pool at a time. */
export interface Pace {
  readonly level: number;
  readonly headroom: number;
  /** Monotonic milliseconds. */
  readonly atMs: number;
}

/** Nothing was taken yet. */
export const idlePace: Pace = { level: 0, headroom: 0, atMs: 0 };
