/** Builds the parts of an agent and connects them: inputs go into the shell, effects come out. */

import { EventEmitter } from 'node:events';
import { ok, type Result } from '@hedgerow/core';
import { createNode, type Env, obeyedPools } from '@hedgerow/core/internal/cluster';
import type { Replica } from '@hedgerow/core/internal/replica';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import { type Log, silentLog } from '../../contract/log.ts';
import { GuestTracker } from '../admission/access.ts';
import { createMemberPoll, PreSharedKeys } from '../admission/preSharedKeys.ts';
import type { Audience } from '../audience.ts';
import { noBlockUser } from '../feature.ts';
import { signerOf, verify } from '../identity/keys/index.ts';
import { Journal } from '../journal/journal.ts';
import { nodeName } from '../machine/announcement.ts';
import {
  importedNameNoteKey,
  type OpenedState,
  repeatedRecoveryFlags,
  wasCopied,
} from '../store/index.ts';
import { VerifiedVoteCache } from './checkedVotes.ts';
import type { LoadNamedRanges } from './namedRanges.ts';
import { openTransport } from './network.ts';
import type { Parts, PortSharing, StoredNode } from './parts.ts';
import { type Signatures, withRecentSignatures } from './recentSignatures.ts';
import { Restrictions } from './restrictions.ts';
import { Shell } from './shell.ts';
import { createDeferredStore, openReplicatedSet, storedGenesis } from './storedSet.ts';

/** Builds the parts of a member, without features. Nothing runs yet. */
export async function assembleParts(
  node: StoredNode,
  polls: PortSharing['polls'],
  createTasks: (parts: Parts) => Parts['tasks'],
): Promise<Result<Parts>> {
  const parts = (): Parts => assembled;
  const { log, env, shell } = node;
  const preSharedKeys = PreSharedKeys.open(node);
  if (!preSharedKeys.ok) return preSharedKeys;
  const accessControl = {
    guests: new GuestTracker(env, shell.state),
    preSharedKeys: preSharedKeys.value,
  };
  const transport = await openTransport({ ...node, ...accessControl, polls }, parts);
  const assembled: Parts = {
    ...node,
    ...accessControl,
    transport,
    pollMembers: createMemberPoll(transport, env.replica),
    ...openJournal(log),
    startedMs: performance.now(),
    departures: { forgets: new Map(), leaveState: 'no' },
    failedChecks: new Map(),
    features: [],
    blocks: noBlockUser,
    get tasks() {
      return tasks;
    },
  };
  const tasks = createTasks(assembled);
  return ok(assembled);
}

/** Loads the replicated set and the register, and creates the reducer. */
export function openNode(
  options: AgentOptions,
  state: OpenedState,
  audience: Audience,
  loadRanges: LoadNamedRanges | undefined,
): Result<StoredNode> {
  const { store, key } = state;
  const [log, name] = [options.log ?? silentLog, nodeName(options.name || importedName(state))];
  const genesis = storedGenesis(store.identity.genesis, store.identity.network);
  const signatures = withRecentSignatures({ signer: signerOf(key), verify });
  const voteCache = new VerifiedVoteCache(signatures.verify, store, log);
  const set = openReplicatedSet({ store, ...signatures }, genesis, voteCache, log);
  if (!set.ok) return set;
  const { replica, ...stored } = set.value;
  const restrictions = Restrictions.load(store);
  if (!restrictions.ok) return restrictions;
  const env = createEnv(signatures, replica, restrictions.value);
  const register = store.loadRegister();
  if (!register.ok) return register;
  const confirmationNeeded = needsConfirmation(options, state);
  if (!confirmationNeeded.ok) return confirmationNeeded;
  const loadedState = { genesis, register: register.value };
  const [pools, { tuning = {}, zone = '' }] = [obeyedPools(env), options];
  const namedRanges = loadRanges?.({ options, state }, [...pools.values()]);
  if (namedRanges?.ok === false) return namedRanges;
  const node = createNode({
    ...loadedState,
    member: key.member,
    pools,
    store: store.storeId,
    tuning,
    zone,
    namedRanges: namedRanges?.value,
  });
  const shell = new Shell(node, env);
  const deferredStore = createDeferredStore(store, log, stored.evictUpdate);
  return ok({
    ...loadedState,
    ...stored,
    options,
    log,
    name,
    state,
    env,
    restrictions: restrictions.value,
    shell,
    deferredStore,
    votes: voteCache,
    isCopied: confirmationNeeded.value,
    audience,
  });
}

/** True if the state directory is a copy, and no newly set `alone` confirms it. */
function needsConfirmation(options: AgentOptions, { store }: OpenedState): Result<boolean> {
  const repeatedOptions = repeatedRecoveryFlags(store, options);
  if (!repeatedOptions.ok) return repeatedOptions;
  if (options.alone && !repeatedOptions.value.includes('alone')) return ok(false);
  return wasCopied(options.stateDir, store);
}

/** Returns the name that this node had in release 0.1.0, if `hedgerow import 623671a` converted it. */
function importedName({ store }: OpenedState): string | undefined {
  const note = store.note(importedNameNoteKey);
  return note.ok ? note.value : undefined;
}

/** Creates the journal. Each of its entries is also logged, and emitted as an event. */
function openJournal(log: Log): Pick<Parts, 'events' | 'journal'> {
  const events = new EventEmitter<AgentEvents>();
  const journal = new Journal((entry) => {
    const { number, time, level, message, ...fields } = entry;
    log[level](fields, message);
    events.emit('entry', entry);
  });
  return { events, journal };
}

function createEnv(signatures: Signatures, replica: Replica, restrictions: Restrictions): Env {
  return {
    get nowMs() {
      return performance.now();
    },
    get wallMs() {
      return Date.now();
    },
    random: Math.random,
    ...signatures,
    replica,
    get restrictions() {
      return restrictions.byPool;
    },
  };
}
