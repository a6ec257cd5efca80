/** Simulates the agent's task for sticky names, `containers/tasks/stickyNames.ts`. */
import { bindingsOf, nameListsOf, vmReportsOf } from '../../cluster/names/index.ts';
import type { Machine } from '../contract/index.ts';
import { wallMsOf } from './confirmation.ts';

/** Reports the sticky names in the run directory to the reducer, and then writes their bindings for plugins. */
export function syncStickyNames(node: Machine): void {
  const names = node.state?.names;
  if (names === undefined) return;
  const addresses = node.run.seenNames?.() ?? [];
  const vmQueries = node.run.vmQuestions?.() ?? [];
  const vmQueriesChanged =
    vmQueries.map(({ id }) => id).join() !== [...(names.lookups?.keys() ?? [])].join();
  if (vmQueriesChanged || JSON.stringify(addresses) !== JSON.stringify(names.seen?.addresses))
    node.take({
      type: 'namesSeen',
      addresses,
      atMs: wallMsOf(node),
      ...(vmQueries.length > 0 && { questions: vmQueries }),
    });
  publishNames(node);
}

/** Stores the table of sticky names, and writes it and the VM reports to the run directory. */
export function publishNames({
  state,
  replica,
  disk,
  run,
  clock,
  cluster,
}: Machine & HasClock): void {
  if (state === undefined || replica === undefined) return;
  if (!disk.isFull) disk.names = bindingsOf(state);
  run.setNames?.(nameListsOf(state, { nowMs: clock?.localMs(cluster.nowMs) ?? 0, replica }));
  for (const [id, report] of vmReportsOf(state)) run.setVmReport?.(id, report);
}

interface HasClock {
  readonly clock?: { localMs(worldMs: number): number };
}
