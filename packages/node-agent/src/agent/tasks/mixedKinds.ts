/**
 * Warns if hosts and peers of `openRanges` share a cluster. A peer's `list()` omits the blocks of hosts, so the routes that
 * its program derives miss them. No announcement states a member's kind, so this task asks each connected member once.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { queryKind } from '../status/memberKind.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

const maxIntervalMs = 2_000;

/** Creates the task. A replica has no blocks, so it neither warns nor counts. */
export function watchMixedKinds(parts: Parts): Task {
  const { host, ranges, env, reports, transport } = parts;
  if (!host && !ranges) return {};
  /** Whether each member that has answered is of the other kind. */
  const isOtherKind = new Map<MemberId, boolean>();
  async function check(): Promise<void> {
    const { present, pins } = env.replica;
    for (const member of isOtherKind.keys()) if (!present.has(member)) isOtherKind.delete(member);
    for (const member of transport.connected()) {
      // Every peer with a range pins it, so a host need not ask any other member.
      const isCandidate = ranges !== undefined || Boolean(pins.of(member)?.blocks.length);
      if (!isCandidate || !present.has(member) || isOtherKind.has(member)) continue;
      const kind = await queryKind(parts, member);
      if (kind !== undefined) isOtherKind.set(member, kind === (ranges ? 'host' : 'peer'));
    }
    const members = [...isOtherKind]
      .flatMap(([member, isOther]) => (isOther ? present.get(member)?.name || shortId(member) : []))
      .sort();
    const isNew = !reports.mixedKinds;
    reports.mixedKinds =
      members.length === 0
        ? undefined
        : warning('mixed-kinds', ranges ? 'hosts' : 'peers', { members });
    if (!isNew || !reports.mixedKinds) return;
    const text = warningText(reports.mixedKinds);
    parts.log.warn({ code: 'mixed-kinds' }, text);
    if (ranges) process.emitWarning(`openRanges: ${text}.`, { code: 'HEDGEROW_MIXED' });
  }
  const intervalMs = Math.min(maxIntervalMs, parts.shell.state.tuning.heartbeatMs);
  return intervalTask(intervalMs, skipIfRunning(check));
}
