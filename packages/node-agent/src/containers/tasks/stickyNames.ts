/**
 * Connects the reducer's table of sticky names with the run directory and the database, and answers the plugins'
 * questions about VMs. The table exists only if some pool moves sticky addresses between nodes.
 */

import { isDeepStrictEqual } from 'node:util';
import {
  listObservedNames,
  readVmQueries,
  type VmQuestion,
  writeStickyNames,
  writeVmReport,
} from '@hedgerow/core/internal/claims';
import { bindingsOf, isClusterSticky, nameListsOf } from '@hedgerow/core/internal/cluster';
import type { Task } from '../../member/runtime/tasks.ts';
import { oncePerTurn } from '../../support/turns.ts';
import type { Host } from '../host.ts';
import { runLocation } from '../locations.ts';
import { nodeFiles, watchReleases } from '../rundir/index.ts';
import { stickyNamesNote } from '../storedNames.ts';
import { UnmovableVmSearches } from './unmovableVms.ts';

/** The least time between writes of the table of sticky names. Peers resend what a crash loses. Milliseconds. */
const storeDelayMs = 500;

/** The task that synchronizes sticky names. */
export interface StickyNameWatch extends Task {
  /**
   * Reports the sticky names in the run directory to the reducer, and then tells plugins which addresses are kept. Do
   * not call it within a step of the reducer.
   */
  check(): void;
  /** Call when the reducer's table of sticky names has changed. */
  changed(): void;
}

/** Creates the task that synchronizes sticky names. It does nothing until one of its methods is called. */
export function watchStickyNames(parts: Host): StickyNameWatch {
  const { shell } = parts;
  const place = runLocation(parts);
  let lastObservation: unknown;
  let publishTimer: NodeJS.Immediate | undefined;
  let storeTimer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const vmSearches = new UnmovableVmSearches(parts, check);
  const watch = watchReleases(place, oncePerTurn(check));
  const publishNames = (): void => publishToPlugins(parts, vmSearches);
  function check(): void {
    if (isStopped) return;
    const atMs = Date.now();
    const questions = readVmQueries(nodeFiles, place, atMs);
    vmSearches.update(questions);
    if (shell.state.names === undefined) watch([]);
    else observeNames(questions, atMs);
    if (shell.state.names !== undefined || questions.length > 0) publishNames();
  }
  function observeNames(questions: readonly VmQuestion[], atMs: number): void {
    const pools = parts.pools.filter(isClusterSticky);
    const addresses = pools.flatMap(({ name }) => listObservedNames(nodeFiles, place, name));
    const observation = { addresses, questions };
    if (shell.state.names?.seen === undefined || !isDeepStrictEqual(observation, lastObservation)) {
      watch(addresses);
      shell.dispatch({ type: 'namesSeen', ...observation, atMs });
    }
    lastObservation = observation;
  }
  function store(): void {
    clearTimeout(storeTimer);
    storeTimer = undefined;
    storeBindings(parts);
  }
  return {
    start: () => parts.runDirectory.onNamesChanged(check),
    check,
    changed() {
      if (isStopped) return;
      storeTimer ??= setTimeout(store, storeDelayMs);
      publishTimer ??= setImmediate(() => {
        publishTimer = undefined;
        publishNames();
      });
    },
    stop() {
      isStopped = true;
      watch([]);
      clearImmediate(publishTimer);
      if (storeTimer !== undefined) store();
    },
  };
}

function publishToPlugins(parts: Host, vmSearches: UnmovableVmSearches): void {
  const place = runLocation(parts);
  const lists = nameListsOf(parts.shell.state, parts.env);
  let areListsWritten = true;
  for (const { name } of parts.pools) {
    const error = writeStickyNames(nodeFiles, place, name, lists.get(name));
    if (error !== undefined && lists.has(name)) areListsWritten = false;
  }
  // Write no VM reports after a failure: a plugin that finds a report assumes that the name lists are current.
  if (!areListsWritten) return;
  for (const [id, report] of vmSearches.reports()) writeVmReport(nodeFiles, place, id, report);
}

function storeBindings({ shell, state, log }: Host): void {
  const stored = state.store.putNotes({
    [stickyNamesNote]: JSON.stringify(bindingsOf(shell.state)),
  });
  if (!stored.ok) log.warn({}, `cannot store the sticky names: ${stored.error.message}`);
}
