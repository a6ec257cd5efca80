/** Keeps the alarm `names-forked` raised while the cluster lacks names that this replica had as a former member. */
import type { Result } from '@hedgerow/core';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import { alarmFor } from '../../member/audience.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { intervalTask, skipIfRunning } from '../../member/tasks/schedule.ts';
import { detach } from '../../support/bugs.ts';
import { type IpamState, ipamOf } from '../state.ts';
import { type Archive, readArchives, writeArchives } from './archivedNames.ts';

/** The interval between comparisons, in milliseconds. */
const compareIntervalMs = 2_000;

/** Creates the task. It has no timer unless the state directory has archived names. */
export function compareArchives(parts: Parts): Task {
  const { options, events, log } = parts;
  const ipam = ipamOf(parts);
  let archives: readonly Archive[] = [];
  const compareOnce = skipIfRunning(compare);
  const timer = intervalTask(compareIntervalMs, () => detach(compareOnce()));

  async function compare(): Promise<void> {
    const previousCount = ipam.archived?.names.length;
    // A replica that has just joined may still lack names that the cluster has.
    if (previousCount === undefined && !(await ipam.sharedNames.call({ type: 'read' })).ok) return;
    const archivesOfMissingNames = archives.map((each) => withoutKnownNames(ipam, each));
    const count = archivesOfMissingNames.flatMap(({ names }) => names).length;
    if (count === previousCount) return;
    // After a failed write, the next start compares the same names again.
    writeArchives(options.stateDir, archivesOfMissingNames);
    report(archivesOfMissingNames);
    if (previousCount === undefined && count > 0)
      events.emit('alarm', alarmFor(parts, alarm('names-forked', 'archived', { count })));
  }

  function report(missing: readonly Archive[]): void {
    archives = missing;
    const names = missing.flatMap((each) => each.names);
    ipam.archived = { names, dismiss };
    if (names.length === 0) timer.stop();
    parts.tasks.statusPublisher.publishSoon();
  }

  function dismiss(): Result<void> {
    const removed = writeArchives(options.stateDir, []);
    if (removed.ok) report([]);
    return removed;
  }

  return {
    start() {
      const stored = readArchives(options.stateDir);
      if (!stored.ok) return log.error({}, stored.error.message);
      archives = stored.value;
      if (archives.length === 0) return;
      timer.start();
      detach(compareOnce());
    },
    stop: timer.stop,
  };
}

/** Drops the names that the cluster has. If its history continues the archive's, it has released the others on purpose. */
function withoutKnownNames({ sharedNames }: IpamState, archive: Archive): Archive {
  if (sharedNames.includesPosition(archive.at)) return { ...archive, names: [] };
  const names = archive.names.filter(
    ({ pool, address, name }) => sharedNames.table.byAddress(pool, address)?.name !== name,
  );
  return { ...archive, names };
}
