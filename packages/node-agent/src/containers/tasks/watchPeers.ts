/** Warns a host of the peers of `openRanges` whose `list()` omits its blocks. */
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { rangePools } from '../../member/runtime/poolKinds.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import type { KindWatcher } from '../../ranges/kindWatcher.ts';
import { findPoolWithoutRanges } from '../../ranges/mixedKinds.ts';

/** Creates the task. A replica has no blocks, so it does not warn. It learns the kinds only to check joining members and new pools. */
export function watchPeers(kinds: KindWatcher): Task {
  const { blocks, env, log } = kinds.parts;
  return kinds.task({
    // Every peer with a range pins it, so a host need not ask any other member.
    isCandidate: (member) =>
      blocks.kind !== 'host' || Boolean(env.replica.pins.of(member)?.blocks.length),
    find: () => (blocks.kind === 'host' ? mixedKindsWarnings(kinds) : []),
    report: (each) => log.warn({ code: each.code }, warningText(each)),
  });
}

function mixedKindsWarnings(kinds: KindWatcher): readonly Condition[] {
  const pool = findPoolWithoutRanges(rangePools(kinds.parts))?.name;
  const members = kinds.namesOf(({ kind }) => kind === 'peer');
  if (pool === undefined || members.length === 0) return [];
  return [warning('mixed-kinds', 'peers', { members, pool })];
}
