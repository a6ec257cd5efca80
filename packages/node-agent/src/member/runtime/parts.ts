/** The parts of a running agent, which its operations, status reports and tasks share. */

import type { EventEmitter } from 'node:events';
import type { Result } from '@hedgerow/core';
import type { ClusterEvent, Env, Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Genesis } from '@hedgerow/core/internal/membership';
import type { Versioned } from '@hedgerow/core/internal/register';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import type { LeaveReport } from '../../contract/departures.ts';
import type { Log } from '../../contract/log.ts';
import type { GuestTracker } from '../admission/access.ts';
import type { MemberPoll, PreSharedKeys } from '../admission/preSharedKeys.ts';
import type { Audience } from '../audience.ts';
import type { BlockUser, Feature } from '../feature.ts';
import type { Journal } from '../journal/journal.ts';
import type { OpenedState } from '../store/index.ts';
import type { Transport } from '../transport/index.ts';
import type { PollService } from '../transport/types.ts';
import type { VerifiedVoteCache } from './checkedVotes.ts';
import type { Restrictions } from './restrictions.ts';
import type { Shell } from './shell.ts';
import type { DeferredStore, StoredSet } from './storedSet.ts';
import type { Tasks } from './tasks.ts';

/** The parts that need only the options and the state directory. */
export interface StoredNode {
  readonly options: AgentOptions;
  readonly log: Log;
  readonly name: string;
  /** The genesis without its pools, which may be outdated. See `poolKinds.ts` for those. */
  readonly genesis: Omit<Genesis, 'pools'>;
  readonly state: OpenedState;
  /** True if this start found its state directory copied, moved or restored, and `alone` does not override that. */
  readonly isCopied: boolean;
  /** The register as it was loaded from the database at the start. */
  readonly register: Versioned;
  readonly env: Env;
  readonly restrictions: Restrictions;
  readonly shell: Shell;
  readonly deferredStore: DeferredStore;
  readonly evictUpdate: StoredSet['evictUpdate'];
  readonly compact: StoredSet['compact'];
  readonly votes: VerifiedVoteCache;
  readonly audience: Audience;
}

/** What an entry point passes to `startMember`, beside the user's options and the features. */
export interface StartOptions extends PortSharing {
  /** Default: an operator. */
  readonly audience?: Audience | undefined;
  /** Refuses a state directory before anything in it changes. */
  readonly checkState?: (state: OpenedState) => Result<void>;
}

/** What the library does on the agent's port, before and after the agent starts. */
export interface PortSharing {
  /** Frees the port. The agent calls it just before it listens, so that the port never seems unused. */
  readonly release?: (() => Promise<void>) | undefined;
  readonly polls?: PollService | undefined;
}

/** The parts of a running member. */
export interface Parts extends StoredNode {
  readonly features: Feature[];
  /** The feature that uses this member's blocks. */
  blocks: BlockUser;
  readonly transport: Transport;
  readonly preSharedKeys: PreSharedKeys;
  readonly guests: GuestTracker;
  readonly pollMembers: MemberPoll;
  readonly events: EventEmitter<AgentEvents>;
  readonly journal: Journal;
  /** When the agent started, by `performance.now()`. */
  readonly startedMs: number;
  readonly departures: Departures;
  readonly tasks: Tasks;
  /** The safety checks that could not run, by name. */
  readonly failedChecks: Map<string, Waiting>;
}

/** How a `forget` ended. */
export type ForgottenEvent = Extract<ClusterEvent, { type: 'forgotten' }>;

/** The progress of each `forget`, and of this node's `leave`, since the agent started. */
interface Departures {
  /** The outcome of each member's `forget`; undefined while it is running. */
  readonly forgets: Map<MemberId, ForgottenEvent | undefined>;
  leaveState: LeaveReport['state'];
}
