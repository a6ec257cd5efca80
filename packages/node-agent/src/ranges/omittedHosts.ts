/** Warns the program of a peer if its `list()` omits ranges of hosts, because the routes that it derives then miss them. */
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Task } from '../member/runtime/tasks.ts';
import { warnProgram } from '../support/warnProgram.ts';
import type { KindWatcher } from './kindWatcher.ts';
import { findPoolWithoutRanges } from './mixedKinds.ts';
import { unlistedRangeWarnings } from './unlistedRanges.ts';

/** Creates the task. */
export function watchOmittedHosts(kinds: KindWatcher): Task {
  const { env, log } = kinds.parts;
  return kinds.task({
    find: () => [...mixedKindsWarnings(kinds), ...unlistedRangeWarnings(env)],
    report: (each) => warnProgram(log, 'HEDGEROW_MIXED', `openRanges: ${warningText(each)}.`),
  });
}

/** The same warnings, for the status. */
export function omittedHostWarnings(kinds: KindWatcher, isFull: boolean): readonly Condition[] {
  return [
    ...kinds.warnings.filter(({ code }) => code === 'mixed-kinds'),
    ...(isFull ? unlistedRangeWarnings(kinds.parts.env) : []),
  ];
}

function mixedKindsWarnings(kinds: KindWatcher): readonly Condition[] {
  const pool = findPoolWithoutRanges(rangePools(kinds.parts))?.name;
  const members = kinds.namesOf(
    ({ kind, keepsRanges }) => kind === 'host' && (pool !== undefined || !keepsRanges),
  );
  if (members.length === 0) return [];
  return pool === undefined
    ? [warning('mixed-kinds', 'hosts', { members })]
    : [warning('mixed-kinds', 'pool', { members, pool })];
}
