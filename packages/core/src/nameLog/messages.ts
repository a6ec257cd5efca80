/** The messages between replicas. The connection authenticates the sender, so nothing is signed. */
import type { MemberId } from '../crypto/types.ts';
import type { Accepted, Entry, Position, Row } from './rows.ts';
import type { NameCommand, Voter } from './types.ts';

/** The commands that one member forwards together. */
export interface CommandBatch {
  readonly member: MemberId;
  readonly id: string;
  /** An index of the history at which the sending member saw that this batch was unapplied and still awaited. */
  readonly seen: number;
  readonly commands: readonly NameCommand[];
}

/** The highest index for which a voter is known to have stored an entry or a vote. */
export interface VoterProgress extends Voter {
  readonly index: number;
}

/** The fields that every message of the name log carries. They describe the sender's state. */
export interface MessageHeader {
  readonly store: string;
  readonly term: number;
  /** The last entry that the sender has applied. */
  readonly at: Position;
  readonly isLeaving: boolean;
  /** True if the sender leads, or is in contact with a leader. */
  readonly hasLeader: boolean;
  /** One mark for each voter of the sender's table. */
  readonly marks?: readonly VoterProgress[] | undefined;
  /** True while the sender's store may be an outdated copy. */
  readonly isUnconfirmed?: boolean | undefined;
  /** True from when the sender finds that changes may be lost until it has suspended automatic allocation. */
  readonly mustSuspend?: boolean | undefined;
}

/** The content of a message. docs/explanation/protocol/name-log.md describes the protocol. */
export type Body =
  /** Asks any replica for its header, which `state` carries. */
  | { readonly type: 'probe' }
  | { readonly type: 'state'; readonly isIdle?: boolean | undefined }
  /** Answers the `probe` of a copied store with the undecided entry. */
  | { readonly type: 'witness'; readonly accepted?: Accepted | undefined }
  /** Tells a rival that the two histories contradict each other. */
  | { readonly type: 'fork'; readonly of: Position }
  /** The first phase of Paxos. The answer, `promise`, includes the voter's undecided entry. */
  | {
      readonly type: 'prepare';
      readonly start: string;
      readonly census?: readonly MemberId[] | undefined;
    }
  | { readonly type: 'promise'; readonly start: string; readonly accepted?: Accepted | undefined }
  /** The second phase, which replicas answer with `vote`. Without an entry, it is the leader's heartbeat. */
  | {
      readonly type: 'lead';
      readonly entry?: Entry | undefined;
      readonly isIdle?: boolean | undefined;
    }
  | { readonly type: 'vote'; readonly entry: Position }
  /** Announces the leader's new position. */
  | { readonly type: 'decided' }
  /** Carries a member's calls to the leader. */
  | { readonly type: 'forward'; readonly batch: CommandBatch }
  /** The leader asks for a batch again, because a later command concerned one of its names. */
  | { readonly type: 'renew'; readonly batch: string; readonly index: number }
  /** From a lagging replica to any that is ahead, which answers with recent `entries` or a `chunk` of a snapshot. */
  | { readonly type: 'fetch'; readonly snapshot?: string | undefined; readonly offset: number }
  | { readonly type: 'entries'; readonly after: Position; readonly entries: readonly Entry[] }
  | {
      readonly type: 'chunk';
      readonly snapshot: string;
      readonly of: Position;
      readonly offset: number;
      readonly rows: readonly Row[];
      readonly isLast: boolean;
    };

/** A whole message, optionally of one type. */
export type Message<Type = Body['type']> = MessageHeader & Extract<Body, { type: Type }>;

/**
 * Returns a command's size for batching, where an ordinary request counts as 1. Long lists of pools and exclusions add
 * to the size, because they also take room in a message.
 */
export function commandSize(command: NameCommand): number {
  if (command.type === 'release') return command.pools.length;
  if (command.type === 'update') return command.poolCount;
  if (command.type !== 'allocate') return 1;
  const exclusions = Math.floor((command.exclude?.length ?? 0) / 64);
  return command.requests.reduce(
    (sum, { pools }) => sum + Math.ceil(pools.length / 32),
    exclusions,
  );
}

/** The size of a batch, in requests. */
export function batchSize({ commands }: Pick<CommandBatch, 'commands'>): number {
  return commands.reduce((sum, command) => sum + commandSize(command), 0);
}
