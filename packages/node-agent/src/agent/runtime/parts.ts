/** What a running agent is made of: all that its rooms share. */

import type { EventEmitter } from 'node:events';
import type { Address } from '@hedgerow/core/address';
import type { ClusterEvent, Env, Waiting } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Genesis } from '@hedgerow/core/membership';
import type { Pool } from '@hedgerow/core/pool';
import type { Versioned } from '@hedgerow/core/register';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import type { LeaveReport } from '../../contract/departures.ts';
import type { Log } from '../../contract/log.ts';
import type { PeerStatus } from '../../contract/status.ts';
import type { Neighbourhood, RouteProblem, Routes } from '../../host/routes/index.ts';
import type { RunDirectory } from '../../rundir/index.ts';
import type { State } from '../../store/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { Guests } from '../admission/access.ts';
import type { PreSharedKeys, RollCall } from '../admission/preSharedKeys.ts';
import type { Journal } from '../journal/journal.ts';
import type { CheckedVotes } from './checkedVotes.ts';
import type { Foreign, Held } from './findings.ts';
import type { Shell } from './shell.ts';
import type { LateStore, StoredSet } from './storedSet.ts';

/** The parts of an agent. */
export interface Parts {
  readonly options: AgentOptions;
  readonly log: Log;
  readonly name: string;
  /** Its pools are as they were made: see `pools`. */
  readonly genesis: Omit<Genesis, 'pools'>;
  /** As they are now: an authority may change them at any time. */
  readonly pools: readonly Pool[];
  readonly state: State;
  /** As the database had it. */
  readonly register: Versioned;
  readonly env: Env;
  readonly shell: Shell;
  readonly transport: Transport;
  /** The pre-shared keys of now. */
  readonly preSharedKeys: PreSharedKeys;
  readonly guests: Guests;
  readonly rollCall: RollCall;
  readonly runDirectory: RunDirectory;
  readonly routes: Routes | undefined;
  readonly lateStore: LateStore;
  readonly shelve: StoredSet['shelve'];
  readonly compact: StoredSet['compact'];
  readonly votes: CheckedVotes;
  readonly events: EventEmitter<AgentEvents>;
  readonly journal: Journal;
  readonly bootId: string;
  /** By the clock of this process. */
  readonly startedMs: number;
  readonly departures: Departures;
  /** What other members are told who ask how this node is; nothing before it has started. */
  about: () => Uint8Array | undefined;
  /** The same for its alarms. */
  alarms: () => Uint8Array | undefined;
  /** The same for a new look at its containers. */
  answerLook: () => Promise<Uint8Array | undefined>;
  /** What an order to leave does that another member passed on; nothing before it has started. */
  obey: (order: Uint8Array) => void;
  /** Says at once what follows for pools when this host is on other networks; nothing before the agent has started. */
  lookAtHost: () => void;
  /** Of the own register, since the start. */
  registerWrites: number;
  /** Why some prefixes have no route; replaced after each round. */
  routeProblems: readonly RouteProblem[];
  /** Who is on the networks of this host; replaced after each look. */
  near: Neighbourhood;
  /** Where pools meet networks and hosts; replaced after each look. */
  hostWarnings: readonly string[];
  /** Other machines on addresses of this node. */
  foreign: Foreign;
  /** The survey that finds them. `refresh`: the networks of this host may have changed. */
  lan: { readonly refresh: () => void; readonly forget: (address: string) => void };
  /** Excluded addresses in hold-down that an operator has confirmed as other machines'. The probe skips them. */
  readonly probeExempt: Map<string, Address>;
  /** Addresses that are live on this host without a claim; replaced after each look. */
  held: readonly Held[];
  /** The watch that finds them. `mayReuse`: a reading of the last moment will do. `release`: on an operator's confirmation. */
  kernel: {
    readonly look: (mayReuse?: boolean) => Promise<void>;
    readonly release: (address: string) => void;
    readonly stop: () => void;
  };
  /** The safety checks that could not run, by name. */
  readonly blind: Map<string, Waiting>;
  /** What the reducer was last told to be withheld, by pool. */
  readonly withheld: Map<string, string>;
  /** False where more hosts lie in a pool than plugins are told of: which ones they need then depends on the blocks. */
  areAllHostsTold: boolean;
  /** False while the run directory lacks a fence that this node knows of: its pool files could not be written. */
  isFencePublished: boolean;
  /** Why this node cannot see whether its held addresses are still in use. */
  heldProblem: string | undefined;
}

/** How a `forget` ended. */
export type Forgotten = Extract<ClusterEvent, { type: 'forgotten' }>;

/** What became of them since the start of the agent. */
interface Departures {
  /** By member; undefined while it runs. */
  readonly forgets: Map<MemberId, Forgotten | undefined>;
  own: LeaveReport['state'];
  /** Why `forgetAfterMs` has no effect at present. */
  warning?: string | undefined;
  /** With `forgetAfterMs`: how long this node may allocate if it gets no further quorum. Undefined if there is no limit. */
  allocationLeftMs?: () => number | undefined;
  /** The countdown of `forgetAfterMs` for a member, if one runs. */
  forgetInMs?: (peer: PeerStatus) => number | undefined;
}

/** What is noted while an agent runs, before anything was. */
export function nothingYet(): Pick<
  Parts,
  | 'startedMs'
  | 'departures'
  | 'about'
  | 'alarms'
  | 'obey'
  | 'lookAtHost'
  | 'registerWrites'
  | 'routeProblems'
  | 'hostWarnings'
  | 'lan'
  | 'probeExempt'
  | 'kernel'
  | 'blind'
  | 'answerLook'
  | 'withheld'
  | 'areAllHostsTold'
  | 'isFencePublished'
  | 'heldProblem'
> {
  return {
    startedMs: performance.now(),
    departures: { forgets: new Map(), own: 'no' },
    about: () => undefined,
    alarms: () => undefined,
    obey: () => undefined,
    lookAtHost: () => undefined,
    registerWrites: 0,
    routeProblems: [],
    hostWarnings: [],
    lan: { refresh: () => undefined, forget: () => undefined },
    kernel: { look: async () => undefined, release: () => undefined, stop: () => undefined },
    probeExempt: new Map(),
    blind: new Map(),
    answerLook: async () => undefined,
    withheld: new Map(),
    areAllHostsTold: false,
    isFencePublished: true,
    heldProblem: undefined,
  };
}
