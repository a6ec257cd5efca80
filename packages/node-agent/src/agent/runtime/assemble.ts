/** Builds the parts of an agent and connects them: inputs go into the shell, effects come out. */
import { EventEmitter } from 'node:events';
import { ok, type Result } from '@hedgerow/core';
import { defaultRestMs, defaultRunDir, type RunPlace, runPlace } from '@hedgerow/core/claims';
import { createNode, type Effect, type Env, type Input } from '@hedgerow/core/cluster';
import type { Pool } from '@hedgerow/core/pool';
import type { Replica, Update } from '@hedgerow/core/replica';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import { type Log, silent } from '../../contract/log.ts';
import { nodeName } from '../../host/machine/told.ts';
import { areSame, neighbourhood } from '../../host/routes/index.ts';
import { signerOf, verify } from '../../identity/keys/index.ts';
import {
  createRunDirectory,
  nodeFiles,
  type RunDirectory,
  readBootId,
} from '../../rundir/index.ts';
import { importedNameNote, type State } from '../../store/index.ts';
import { Guests } from '../admission/access.ts';
import { createRollCall, PreSharedKeys } from '../admission/preSharedKeys.ts';
import { Journal } from '../journal/journal.ts';
import { CheckedVotes } from './checkedVotes.ts';
import { loadForeign, loadHeld } from './findings.ts';
import { openRoutes, openTransport, type RouteEvents } from './network.ts';
import { nothingYet, type Parts } from './parts.ts';
import { poolsHere } from './poolsHere.ts';
import { Shell } from './shell.ts';
import { createLateStore, openSet, storedGenesis } from './storedSet.ts';

type Look = Parts['kernel']['look'];

/** All parts over an open state. The shell is not connected yet: nothing happens. */
export async function assemble(options: AgentOptions, state: State): Promise<Result<Parts>> {
  const { store } = state;
  const [log, name] = [options.log ?? silent, nodeName(options.name || importedName(state))];
  const genesis = storedGenesis(store.identity.genesis, store.identity.network);
  const votes = new CheckedVotes(verify, store, log);
  const set = openSet(state, genesis, votes, log);
  if (!set.ok) return set;
  const { replica, ...stored } = set.value;
  const env = createEnv(state, replica);
  const register = store.loadRegister();
  if (!register.ok) return register;
  const shell = createShell(options, state, env, { genesis, register: register.value });
  const bootId = options.bootId ?? readBootId();
  // Before any plugin may ask: a pool that is the LAN would give away this host's own address.
  const host = await lookAround(state, log, bootId);
  const known = { pools: [...replica.pools.current.values()], ...host, env };
  const pools = poolsHere(known, register.value.estate.holdings);
  const look: Look = (mayReuse) => parts.kernel.look(mayReuse);
  const site = { options, log, name, pools, state, shell, bootId };
  const runDirectory = openRunDirectory(site, look);
  if (!runDirectory.ok) return runDirectory;
  const guests = new Guests(env, shell.state);
  const entrance = { state, env, shell, log, guests, stock: runDirectory.value.stock };
  const preSharedKeys = PreSharedKeys.open(entrance);
  if (!preSharedKeys.ok) return preSharedKeys;
  const callers = callersOf(() => parts);
  const transport = await openTransport(options, entrance, preSharedKeys.value, callers);
  const heard = eventsFor(() => parts);
  const parts: Parts = {
    ...{ options, log, name, genesis },
    get pools() {
      return [...replica.pools.current.values()];
    },
    state,
    register: register.value,
    env,
    shell,
    transport,
    preSharedKeys: preSharedKeys.value,
    guests,
    rollCall: createRollCall(transport, replica),
    runDirectory: runDirectory.value,
    routes: openRoutes(options, state, env, transport, heard),
    lateStore: createLateStore(store, log, stored.shelve),
    ...stored,
    votes,
    ...openJournal(log),
    bootId,
    ...nothingYet(),
    ...host,
  };
  return ok(parts);
}

async function lookAround(
  state: State,
  log: Log,
  bootId: string,
): Promise<Pick<Parts, 'near' | 'foreign' | 'held'>> {
  const near = await neighbourhood().catch(() => ({ networks: [], addresses: [], routers: [] }));
  return { near, foreign: loadForeign(state, log), held: loadHeld(state, log, bootId) };
}

/** The name that the node had in the cluster from which it was imported. */
function importedName({ store }: State): string | undefined {
  const note = store.note(importedNameNote);
  return note.ok ? note.value : undefined;
}

function createShell(
  { tuning = {} }: AgentOptions,
  { store, key }: State,
  env: Env,
  known: Pick<Parameters<typeof createNode>[0], 'genesis' | 'register'>,
): Shell {
  const pools = env.replica.pools.current;
  const node = createNode({ ...known, member: key.member, pools, store: store.storeId, tuning });
  return new Shell(node, env);
}

function callersOf(parts: () => Parts): Parameters<typeof openTransport>[3] {
  return {
    onConnected: () => parts().routes?.update(),
    onAsked: () => parts().about(),
    onAskedAlarms: () => parts().alarms(),
    onAskedToLook: () => parts().answerLook(),
    onOrdered: (order) => parts().obey(order),
    look: (mayReuse) => parts().kernel.look(mayReuse),
  };
}

/** What routes tell becomes known in the parts, which are whole before the first round has looked around. */
function eventsFor(parts: () => Parts): RouteEvents {
  return {
    onProblems: (problems) => {
      parts().routeProblems = problems;
    },
    onNetworks: (networks) => {
      if (!areSame(networks, parts().near.networks)) parts().lookAtHost();
    },
  };
}

/** Each entry is a line of the log and an event, too. */
function openJournal(log: Log): Pick<Parts, 'events' | 'journal'> {
  const events = new EventEmitter<AgentEvents>();
  const journal = new Journal((entry) => {
    const { number, time, level, message, ...about } = entry;
    log[level](about, message);
    events.emit('entry', entry);
  });
  return { events, journal };
}

function openRunDirectory(
  {
    options,
    log,
    name,
    pools,
    state,
    shell,
    bootId,
  }: Pick<Parts, 'options' | 'log' | 'name' | 'state' | 'shell' | 'bootId'> & {
    readonly pools: readonly Pool[];
  },
  look: Look,
): Result<RunDirectory> {
  return createRunDirectory({
    runDir: options.runDir ?? defaultRunDir,
    files: nodeFiles,
    notes: state.store,
    member: state.key.member,
    name,
    cluster: state.store.identity.network,
    pools,
    restMs: restMsOf(options),
    forgetRestMs: shell.state.tuning.forgetRestMs,
    bootId,
    collectsLeaks: options.leakCollection !== 'off',
    onScan: look,
    onEvent: inOrder(shell, look),
    onStoodStill: () => {
      log.warn(
        {},
        'this agent was suspended for a long time: allocation is paused until its guardians confirm that it still owns its blocks',
      );
      shell.dispatch({ type: 'stoodStill' });
    },
    onTrouble: (problem) => logTrouble(log, problem),
  });
}

/** A withdrawn block returns to the reserve only after a look at this host's containers. Later events wait behind it. */
function inOrder(shell: Shell, look: Look): (event: Input) => void {
  let last: Promise<unknown> = Promise.resolve();
  return (event) => {
    const looked = event.type === 'withdrawn' ? look(true) : undefined;
    last = Promise.all([last, looked]).then(() => shell.dispatch(event));
  };
}

/** Whoever starts containers sees it as an error of the plugin; this says since when. */
function logTrouble(log: Log, problem: string): void {
  if (problem === '') log.info({}, 'the run directory is writable again');
  else log.error({}, problem);
}

/** The place of this boot in the run directory. */
export function placeOf({ options, bootId }: Pick<Parts, 'options' | 'bootId'>): RunPlace {
  const place = runPlace(options.runDir ?? defaultRunDir, bootId);
  if (place === undefined) throw new Error('the agent runs without a boot id');
  return place;
}

/** How long a freed address rests: what its pool says, or this agent. Milliseconds. */
export function restMsOf(options: AgentOptions, pool?: Pool): number {
  return pool?.restMs ?? options.restMs ?? defaultRestMs;
}

function createEnv({ key }: State, replica: Replica): Env {
  return {
    get nowMs() {
      return performance.now();
    },
    get wallMs() {
      return Date.now();
    },
    random: Math.random,
    signer: signerOf(key),
    verify,
    replica,
  };
}

/** Updates on the wire and on disk are bytes; the plain kind exists in simulations only. */
export function bytesOf(update: Update): Uint8Array {
  if (update instanceof Uint8Array) return update;
  throw new Error('a plain update in a live agent');
}

/** Carries out what an effect wants of the run directory. */
export function runBlock(
  runDirectory: RunDirectory,
  effect: Extract<Effect, { pool: string }>,
): void {
  if (effect.type === 'publishBlock') runDirectory.publish(effect);
  else if (effect.type === 'reopenBlock') runDirectory.reopen(effect);
  else if (effect.type === 'withdrawBlock') runDirectory.withdraw(effect);
  else runDirectory.close(effect);
}
