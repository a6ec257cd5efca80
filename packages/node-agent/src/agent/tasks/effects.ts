/** Carries out the reducer's effects on the database, the network and the run directory. */

import { refuse } from '@hedgerow/core';
import type { BlockUsage, ClusterEvent } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { recordId, type SignedRecord } from '@hedgerow/core/entries';
import { isRetired } from '@hedgerow/core/internal/checkpoint';
import { onForgotten, resumeLeave } from '../operations/departures.ts';
import { pruneTokens } from '../operations/tokens.ts';
import { bytesOf, runBlock } from '../runtime/assemble.ts';
import { noteEnd, onLeft } from '../runtime/memberEnd.ts';
import { learnPeers } from '../runtime/network.ts';
import type { Parts } from '../runtime/parts.ts';
import type { ShellPorts } from '../runtime/shell.ts';
import { type Start, storeOfflineMarks } from '../setup/start.ts';
import { withNames } from '../status/reports.ts';
import type { NamesWatch } from './names.ts';
import type { Telling } from './telling.ts';
import { tellPools } from './watchHost.ts';
import type { LanWatch } from './watchLan.ts';

interface Pruning {
  taken(event: Extract<ClusterEvent, { type: 'checkpoint' }>): void;
  /** The shell has no input left. Before that, an update may be stored and not yet in the set, and compaction would lose it. */
  idle(): void;
}

/** Does nothing before a checkpoint is taken. */
export function createPruning(parts: Parts): Pruning {
  let isDue = false;
  return {
    taken({ generation, id, isChecked }) {
      isDue = true;
      parts.log.info({ generation, id, isRecomputed: isChecked }, 'took a checkpoint');
    },
    idle() {
      if (!isDue) return;
      isDue = false;
      prune(parts);
    },
  };
}

function prune(parts: Parts): void {
  const { env, state, log, departures } = parts;
  parts.lateStore.flush();
  parts.compact();
  parts.votes.prune();
  for (const peer of parts.guests.takeAdmitted()) void parts.transport.disconnect(peer);
  const retired = (member: MemberId): boolean => isRetired(env.replica, member);
  parts.preSharedKeys.prune(retired);
  for (const member of departures.forgets.keys())
    if (retired(member)) departures.forgets.delete(member);
  const pruned = pruneTokens(state.store, retired, env.wallMs ?? Date.now());
  if (!pruned.ok) log.warn({ problem: pruned.error.message }, 'cannot remove old join tokens');
}

const unpublishedFence =
  'the migration fence must first be written to the run directory, which is not writable';

/** True once plugins have the fence. Until then this node stores nothing, and so does not confirm the fence to others. */
function publishFence(parts: Parts): boolean {
  if (!parts.isFencePublished) tellPools(parts);
  return parts.isFencePublished;
}

export function portsOf(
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

/** First input: the boot, with what lies in the run directory. What this node says of itself follows. */
export function greet(parts: Parts, start: Start, found: readonly BlockUsage[]): void {
  learnPeers(parts);
  parts.shell.dispatch({ ...start, isLeaving: resumeLeave(parts), found });
}
