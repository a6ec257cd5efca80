/**
 * One live node: the reducer in its shell, the database, the network, the run directory and the
 * routes. What was stored before something was sent or used stays true over crashes at any point.
 */
import { checkOptions, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import type { ClusterEvent } from '@hedgerow/core/cluster';
import { recordId, type SignedRecord } from '@hedgerow/core/entries';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { endAddNotes } from '../rundir/index.ts';
import { openState } from '../store/index.ts';
import { checkAbsolute } from '../support/absolute.ts';
import { obeyLeave, onForgotten } from './operations/departures.ts';
import { agentHandle } from './operations/handle.ts';
import { hearRevocation, repeatKeys } from './operations/members.ts';
import { answerLook } from './operations/migratingMembers.ts';
import { assemble, bytesOf, placeOf, runBlock } from './runtime/assemble.ts';
import { checkNotLeft, lastWords, noteEnd, onLeft } from './runtime/memberEnd.ts';
import { createOutlet } from './runtime/outlet.ts';
import type { Parts } from './runtime/parts.ts';
import type { ShellPorts } from './runtime/shell.ts';
import { aboutOf } from './status/about.ts';
import { alarmsToTell } from './status/alarms.ts';
import { withNames } from './status/reports.ts';
import { startAnnouncing } from './tasks/announcing.ts';
import { checkForgetAfter, watchUnreachable } from './tasks/forgetAfter.ts';
import { greet, learnPeers, startOf } from './tasks/greet.ts';
import { watchIsolation } from './tasks/isolation.ts';
import { type NamesWatch, watchNames } from './tasks/names.ts';
import { checkOfflineBlocks, storeOfflineMarks } from './tasks/offline.ts';
import { createOwnerHints } from './tasks/ownerHints.ts';
import { probeHoldDowns } from './tasks/probeHoldDowns.ts';
import { createPruning } from './tasks/pruning.ts';
import { createTelling, type Telling } from './tasks/telling.ts';
import { watchHeld } from './tasks/watchHeld.ts';
import { tellPools, watchHost } from './tasks/watchHost.ts';
import { watchKernel } from './tasks/watchKernel.ts';
import { type LanWatch, watchLan } from './tasks/watchLan.ts';
import { watchStrays } from './tasks/watchStrays.ts';

const optionKinds: OptionKinds<AgentOptions> = {
  stateDir: 'a text',
  runDir: 'a text?',
  listen: 'a list of texts?',
  advertise: 'a list of texts?',
  peers: 'a list of texts?',
  name: 'a text?',
  zone: 'a text?',
  nodeAddresses: 'a list of texts?',
  routes: 'a text?',
  tuning: 'an object?',
  restMs: 'a number?',
  offlineBlocks: 'a number?',
  leakCollection: 'a text?',
  probeAddresses: 'a text?',
  holdDownProbe: 'a text?',
  forgetAfterMs: 'a number?',
  adopt: 'true or false?',
  alone: 'true or false?',
  bootId: 'a text?',
  machine: 'an object?',
  log: 'an object?',
  reword: 'a function?',
};

/** Each starts after the reducer, and returns the function that stops it. */
const watches = [
  startAnnouncing,
  watchHeld,
  watchStrays,
  watchUnreachable,
  watchIsolation,
  probeHoldDowns,
  repeatKeys,
];

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `left`, and the codes for a failure to listen.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const checked = checkAgentOptions(options);
  if (!checked.ok) return checked;
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  const assembled = await assemble(options, state.value);
  if (!assembled.ok) {
    state.value.store.close();
    return assembled;
  }
  const parts = assembled.value;
  const able = checkNotLeft(parts);
  if (!able.ok) await parts.routes?.remove();
  const start = able.ok ? startOf(parts) : able;
  if (!start.ok) {
    await stopParts(parts, start.error.message);
    return start;
  }
  await watchKernel(parts);
  const listening = await parts.transport.start();
  const found = listening.ok ? parts.runDirectory.found() : listening;
  if (!found.ok) {
    await stopParts(parts, found.error.message);
    return found;
  }
  const outlet = createOutlet(parts.events);
  const telling = createTelling(parts);
  const hints = createOwnerHints(parts);
  for (const event of ['ownership', 'members'] as const) parts.events.on(event, hints.changed);
  parts.about = () => aboutOf(parts);
  parts.alarms = () => alarmsToTell(parts);
  parts.answerLook = () => answerLook(parts);
  parts.obey = (told) => void (hearRevocation(parts, told) || obeyLeave(parts, told));
  const lan = watchLan(parts);
  const names = watchNames(parts);
  parts.shell.connect(portsOf(parts, telling, lan, names, hints.look));
  hints.changed();
  greet(parts, start.value, found.value);
  names.look();
  const watch = watchHost(parts);
  const stops = watches.map((begin) => begin(parts));
  outlet.open();
  return ok(
    agentHandle(parts, outlet, async () => {
      for (const stop of stops) stop();
      telling.stop();
      hints.stop();
      names.stop();
      watch.stop();
      lan.stop();
      await stopParts(parts, lastWords(parts));
    }),
  );
}

function checkAgentOptions(options: AgentOptions): Result<unknown> {
  const given = checkOptions(options, optionKinds);
  if (!given.ok) return given;
  const forgetAfter = checkForgetAfter(options);
  if (!forgetAfter.ok) return forgetAfter;
  const offline = checkOfflineBlocks(options);
  if (!offline.ok) return offline;
  for (const name of ['probeAddresses', 'holdDownProbe'] as const) {
    const mode = options[name] ?? 'off';
    if (mode !== 'on' && mode !== 'off')
      return refuse('bad-option', `${name} is "${mode}", but must be on or off.`);
  }
  const { stateDir, runDir } = options;
  const state = checkAbsolute('stateDir', stateDir);
  return state.ok && runDir !== undefined ? checkAbsolute('runDir', runDir) : state;
}

const unpublishedFence =
  'the migration fence must first be written to the run directory, which is not writable';

/** True once plugins have the fence. Until then this node stores nothing, and so does not confirm the fence to others. */
function publishFence(parts: Parts): boolean {
  if (!parts.isFencePublished) tellPools(parts);
  return parts.isFencePublished;
}

function portsOf(
  parts: Parts,
  telling: Telling,
  lan: LanWatch,
  names: NamesWatch,
  onIdle: () => void,
): ShellPorts {
  const { state, lateStore, transport, runDirectory, log, events } = parts;
  const pruning = createPruning(parts);
  return {
    persist: ({ register, update }) => {
      if (!publishFence(parts)) return refuse('run-directory', unpublishedFence);
      const own = update === undefined ? [] : [bytesOf(update)];
      // With what others published before: a register may stand on that.
      const stored = lateStore.storeWith((waiting) =>
        state.store.persist({
          ...(register === undefined ? {} : { register }),
          updates: [...waiting, ...own],
        }),
      );
      if (stored.ok && register !== undefined) parts.registerWrites += 1;
      return stored;
    },
    persistAcceptor: (record) => {
      const stored = state.store.persistAcceptor(record);
      if (!stored.ok) log.warn({ owner: record.owner }, stored.error.message);
      return stored;
    },
    persistOffline: (marks) => storeOfflineMarks(state.store, marks),
    persistCheckpoint: (bytes) => {
      lateStore.flush();
      const stored = state.store.persistCheckpoint(bytes);
      if (!stored.ok) log.warn({ problem: stored.error.message }, 'cannot store a checkpoint');
      return stored;
    },
    dropAcceptor: (owner, epoch) => {
      // What says that the epoch is over may be among what waits. Where any of that was lost, the register stays until the next start.
      const dropped = lateStore.flush() && state.store.dropAcceptor(owner, epoch);
      if (dropped && !dropped.ok) log.debug({ owner }, dropped.error.message);
    },
    storeLater: (update) => lateStore.storeLater(bytesOf(update)),
    send: (to, message) => transport.send(to, message),
    gossip: (update, since) => {
      transport.gossip(bytesOf(parts.env.replica.sent(update, since)));
      // It was stored, and is in the set by now.
      parts.shelve(bytesOf(update));
    },
    peers: () => learnPeers(parts),
    block: (effect) => {
      if (!parts.areAllHostsTold) tellPools(parts);
      // Plugins must know when offline blocks expire before they can find one.
      if (parts.shell.state.offline?.untilMs !== undefined) telling.now();
      lan.block(effect, () => runBlock(runDirectory, effect));
    },
    event: (event) => {
      // Its blocks are closed by now: whoever finds nothing free is told why from the first moment on.
      if (event.type === 'alarm') telling.now();
      if (event.type === 'names') names.changed();
      if (event.type === 'checkpoint') pruning.taken(event);
      onEvent(parts, event);
    },
    idle: () => {
      pruning.idle();
      telling.soon();
      onIdle();
    },
    fail: (error) => {
      log.error(
        { error: error.stack },
        'the agent stopped because its internal state is inconsistent; please report it',
      );
      events.emit('failed', error);
    },
  };
}

/** False for what somebody signed against a ruling: nothing changed hands. */
function isInForce({ env }: Parts): (record: SignedRecord) => boolean {
  return ({ body }) => env.replica.view.status(recordId(body)) !== 'fallen';
}

function onEvent(parts: Parts, event: ClusterEvent): void {
  const { events, journal, routes } = parts;
  switch (event.type) {
    case 'ownership':
      journal.records(event.records.filter(isInForce(parts)), (member) => withNames(parts, member));
      events.emit('ownership', event.records);
      // Containers of an earlier member of this machine may run in space that has just arrived.
      if (event.records.some(({ body }) => body.owner === parts.state.key.member))
        void parts.kernel.look(true);
      routes?.update();
      return;
    case 'members':
      events.emit('members', event.members);
      learnPeers(parts);
      routes?.update();
      return;
    case 'pools':
      // Before all that follows from it: nobody gives from now on what a pool excludes.
      tellPools(parts);
      journal.pools(event.pools);
      events.emit('pools', event.pools);
      routes?.update();
      return;
    case 'fences':
      tellPools(parts);
      // Which overlaps with host networks are expected depends on the migrations.
      return parts.lookAtHost();
    case 'alarm':
      noteEnd(parts, event.alarm);
      events.emit('alarm', event.alarm);
      return;
    case 'forgotten':
      return onForgotten(parts, event);
    case 'left':
      return onLeft(parts);
    default:
      return;
  }
}

/** `why`: what plugins that find nothing tell then. */
async function stopParts(parts: Parts, why?: string): Promise<void> {
  const { shell, transport, routes, runDirectory, lateStore, votes, state } = parts;
  // Guardians that are told need not wait until they believe the next start.
  shell.dispatch({ type: 'stopping' });
  shell.stop();
  parts.kernel.stop();
  runDirectory.stop(why);
  endAddNotes(placeOf(parts));
  await routes?.stop();
  await transport.stop();
  lateStore.flush();
  votes.save();
  state.store.close();
}
