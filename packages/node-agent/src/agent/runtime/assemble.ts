/** Builds the parts of an agent and connects them: inputs go into the shell, effects come out. */

import { EventEmitter } from 'node:events';
import { ok, type Result } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import { blockOf, bookPool } from '@hedgerow/core/book';
import { defaultRestMs, defaultRunDir, type RunPlace, runPlace } from '@hedgerow/core/claims';
import { createNode, type Env, type Input } from '@hedgerow/core/cluster';
import { canInheritDurableAddresses, hasSelfDeparted } from '@hedgerow/core/internal/durable';
import type { Pool } from '@hedgerow/core/pool';
import type { Replica } from '@hedgerow/core/replica';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import { type Log, silentLog } from '../../contract/log.ts';
import { nodeName } from '../../host/machine/announcement.ts';
import {
  AgentEnabledForwarding,
  areSameNetworks,
  type HostNetwork,
} from '../../host/network/index.ts';
import { signerOf, verify } from '../../identity/keys/index.ts';
import {
  type AddressInBlock,
  absentRunDirectory,
  createRunDirectory,
  DurableAddresses,
  noBootId,
  nodeFiles,
  type RunDirectory,
} from '../../rundir/index.ts';
import {
  importedNameNoteKey,
  type OpenedState,
  repeatedRecoveryFlags,
  wasCopied,
} from '../../store/index.ts';
import { reportBug } from '../../support/bugs.ts';
import { GuestTracker } from '../admission/access.ts';
import { createMemberPoll, PreSharedKeys } from '../admission/preSharedKeys.ts';
import { Journal } from '../journal/journal.ts';
import { chooseBootId } from './bootId.ts';
import { VerifiedVoteCache } from './checkedVotes.ts';
import { openFindings } from './findings.ts';
import { openTransport } from './network.ts';
import { OwnRanges } from './ownRanges.ts';
import type { Parts, StoredNode } from './parts.ts';
import { createPoolFiles, publicationsOf } from './poolFiles.ts';
import { containerPools, rangePools } from './poolKinds.ts';
import { type Signatures, withRecentSignatures } from './recentSignatures.ts';
import { openRoutes } from './routing.ts';
import { SharedNames } from './sharedNames.ts';
import { Shell } from './shell.ts';
import { createDeferredStore, openReplicatedSet, storedGenesis } from './storedSet.ts';
import { emptyReports } from './taskReports.ts';
import type { Tasks } from './tasks.ts';

type HostScanner = Tasks['kernel']['check'];

/** Builds all parts over an open state. Nothing runs yet. `createTasks` must not read `parts.tasks`. */
export async function assembleParts(
  options: AgentOptions,
  state: OpenedState,
  createTasks: (parts: Parts) => Tasks,
): Promise<Result<Parts>> {
  const nodeResult = openNode(options, state);
  if (!nodeResult.ok) return nodeResult;
  const node = nodeResult.value;
  const { log, env, shell, bootId } = node;
  const currentPools = (): readonly Pool[] => (bootId === noBootId ? [] : containerPools(node));
  const sharedNames = await SharedNames.open(node);
  if (!sharedNames.ok) return sharedNames;
  // Inspect the host before plugins can allocate, or a pool on the LAN could allocate this host's own address.
  const findings = await openFindings(state, log, bootId);
  const pools = publicationsOf({ ...node, pools: currentPools(), findings }).map(
    ({ file }) => file,
  );
  const durable = createDurableAddresses(node, () => parts.journal);
  const ownForwarding = new AgentEnabledForwarding(node.options.runDir ?? defaultRunDir, bootId);
  const runDirectory = openRunDirectory(node, pools, (reuse) => tasks.kernel.check(reuse), durable);
  if (!runDirectory.ok) return runDirectory;
  const preSharedKeys = PreSharedKeys.open(node);
  if (!preSharedKeys.ok) return preSharedKeys;
  const accessControl = {
    guests: new GuestTracker(env, shell.state),
    preSharedKeys: preSharedKeys.value,
  };
  const transport = await openTransport({ ...node, ...accessControl }, () => parts);
  if (node.ranges) node.ranges.protocolOf = (member) => transport.versionOf(member);
  const { network } = state.store.identity;
  const onNetworks = (networks: readonly HostNetwork[]): void => {
    if (!areSameNetworks(networks, parts.findings.localNetwork.networks)) tasks.host.check();
  };
  const parts: Parts = {
    ...node,
    ...accessControl,
    transport,
    durable,
    sharedNames: sharedNames.value,
    pollMembers: createMemberPoll(transport, env.replica),
    runDirectory: runDirectory.value,
    findings,
    poolFiles: createPoolFiles(() => parts),
    ...openRoutes({ ...node, network, transport, ownForwarding, pools: currentPools, onNetworks }),
    ...openJournal(log),
    startedMs: performance.now(),
    departures: { forgets: new Map(), leaveState: 'no' },
    probeExempt: new Map(),
    failedChecks: new Map(),
    reports: emptyReports(),
    get pools() {
      return currentPools();
    },
    get tasks() {
      return tasks;
    },
  };
  const tasks = createTasks(parts);
  return ok(parts);
}

function openNode(options: AgentOptions, state: OpenedState): Result<StoredNode> {
  const { store, key } = state;
  const [log, name] = [options.log ?? silentLog, nodeName(options.name || importedName(state))];
  const genesis = storedGenesis(store.identity.genesis, store.identity.network);
  const signatures = withRecentSignatures({ signer: signerOf(key), verify });
  const voteCache = new VerifiedVoteCache(signatures.verify, store, log);
  const set = openReplicatedSet({ store, ...signatures }, genesis, voteCache, log);
  if (!set.ok) return set;
  const { replica, ...stored } = set.value;
  const env = createEnv(signatures, replica);
  const bootId = chooseBootId(options, store, rangePools({ env }).length > 0);
  if (!bootId.ok) return bootId;
  const register = store.loadRegister();
  if (!register.ok) return register;
  const confirmationNeeded = needsConfirmation(options, state);
  if (!confirmationNeeded.ok) return confirmationNeeded;
  const loadedState = { genesis, register: register.value };
  const [pools, { tuning = {}, zone = '' }] = [replica.pools.current, options];
  const node = createNode({
    ...loadedState,
    member: key.member,
    pools,
    store: store.storeId,
    tuning,
    zone,
  });
  const shell = new Shell(node, env);
  const ranges = OwnRanges.open({ env, options, shell, state, isCopied: confirmationNeeded.value });
  if (!ranges.ok) return ranges;
  const deferredStore = createDeferredStore(store, log, stored.evictUpdate);
  return ok({
    ...loadedState,
    ...stored,
    options,
    log,
    name,
    state,
    env,
    shell,
    deferredStore,
    votes: voteCache,
    isCopied: confirmationNeeded.value,
    bootId: bootId.value,
    ranges: ranges.value,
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

function createDurableAddresses(
  node: StoredNode,
  journal: () => Parts['journal'],
): DurableAddresses {
  const { state, shell, env } = node;
  return new DurableAddresses({
    files: nodeFiles,
    place: runLocation(node),
    notes: state.store,
    state: shell.state,
    dispatch: (input) => shell.dispatch(input),
    onLost: (message) =>
      journal().write({ level: 'error', code: 'alarm', cause: 'durable-lost', message }),
    onDuplicate: (message) =>
      journal().write({ level: 'warn', code: 'alarm', cause: 'durable-duplicate', message }),
    isInheritable: () => canInheritDurableAddresses(env),
    nowMs: () => performance.now(),
    log: (fields, message) => node.log.info(fields, message),
    hasEnded: () => hasSelfDeparted(shell.state, env),
  });
}

function openRunDirectory(
  { options, log, name, state, env, shell, bootId, ranges }: StoredNode,
  pools: readonly Pool[],
  scanHost: HostScanner,
  durable: DurableAddresses,
): Result<RunDirectory> {
  if (ranges !== undefined) return ok(ranges.asRunDirectory(orderedDispatcher(shell, scanHost)));
  const listUnservedPools = (): readonly string[] =>
    containerPools({ env }).map((pool) => pool.name);
  if (bootId === noBootId)
    return ok(absentRunDirectory(listUnservedPools, orderedDispatcher(shell, scanHost)));
  return createRunDirectory({
    runDir: options.runDir ?? defaultRunDir,
    files: nodeFiles,
    notes: state.store,
    durable,
    prepare: (block, directory) => durable.prepare(block, directory),
    restore: (block) => durable.restore(block),
    member: state.key.member,
    name,
    cluster: state.store.identity.network,
    pools,
    restMs: effectiveCooldownMs(options),
    forgetRestMs: shell.state.tuning.forgetRestMs,
    bootId,
    collectsLeaks: options.leakCollection !== 'off',
    onScan: scanHost,
    onEvent: orderedDispatcher(shell, scanHost),
    onSuspended: () => {
      log.warn(
        {},
        'this agent was suspended for a long time: allocation is paused until its guardians confirm that it still owns its blocks',
      );
      shell.dispatch({ type: 'stoodStill' });
    },
    onWriteProblem: (problem) => logRunDirProblem(log, problem),
  });
}

/**
 * Returns a function that passes run directory events to the shell in order. A `withdrawn` event first waits for a scan
 * of this host's containers, because it returns the block to the reserve.
 */
function orderedDispatcher(shell: Shell, scanHost: HostScanner): (event: Input) => void {
  let lastDispatch: Promise<unknown> = Promise.resolve();
  return (event) => {
    const scanDone = event.type === 'withdrawn' ? scanHost(true) : undefined;
    lastDispatch = Promise.all([lastDispatch, scanDone])
      .then(() => shell.dispatch(event))
      .catch(reportBug);
  };
}

/** Logs when a problem with the run directory begins or ends. Runtimes see it only as errors of the plugin. */
function logRunDirProblem(log: Log, problem: string): void {
  if (problem === '') log.info({}, 'the run directory is writable again');
  else log.error({}, problem);
}

/** The paths of this boot's part of the run directory. */
export function runLocation({ options, bootId }: Pick<Parts, 'options' | 'bootId'>): RunPlace {
  const place = runPlace(options.runDir ?? defaultRunDir, bootId);
  if (place === undefined) throw new Error('the agent runs without a boot id');
  return place;
}

/** The cooldown: the pool's if it sets one, otherwise the agent's. Milliseconds. */
export function effectiveCooldownMs(options: AgentOptions, pool?: Pool): number {
  return pool?.restMs ?? options.restMs ?? defaultRestMs;
}

function createEnv(signatures: Signatures, replica: Replica): Env {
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
  };
}

/** Where the run directory keeps an address of the pool. */
export function addressLocation(pool: Pool, address: Address): AddressInBlock {
  return { pool: pool.name, block: blockOf(bookPool(pool), address), address };
}
