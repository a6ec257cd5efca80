/**
 * Learns the kinds of the connected members, and warns if a peer's `list()` omits hosts, so that the routes which its
 * program derives miss them. That concerns hosts of release 0.7.0, and clusters that were mixed under that release.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { shortId } from '../../support/text.ts';
import { warnProgram } from '../../support/warnProgram.ts';
import { findPoolWithoutRanges } from '../admission/mixedKinds.ts';
import type { Parts } from '../runtime/parts.ts';
import { rangePools } from '../runtime/poolKinds.ts';
import type { KnownKind } from '../runtime/taskReports.ts';
import type { Task } from '../runtime/tasks.ts';
import { queryKind } from '../status/memberKind.ts';
import { unlistedRangeWarnings } from '../status/unlistedRanges.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

const maxIntervalMs = 2_000;

/** Creates the task. */
export function watchMixedKinds(parts: Parts): Task {
  const { ranges, env, reports, transport } = parts;
  const kinds = new Map<MemberId, KnownKind>();
  reports.kinds = kinds;
  /** The announcement that each connected member had when it answered. An upgrade ends the connection or changes that. */
  const answeredAt = new Map<MemberId, object>();
  let warnedCodes: readonly string[] = [];

  async function learnKinds(): Promise<void> {
    const { present, pins } = env.replica;
    const connected = new Set(transport.connected());
    for (const member of kinds.keys()) if (!present.has(member)) kinds.delete(member);
    for (const member of answeredAt.keys()) if (!connected.has(member)) answeredAt.delete(member);
    for (const member of connected) {
      const announcement = present.get(member);
      // Every peer with a range pins it, so a host need not ask any other member.
      const isCandidate = !parts.host || Boolean(pins.of(member)?.blocks.length);
      if (!isCandidate || !announcement || answeredAt.get(member) === announcement) continue;
      const kind = await queryKind(parts, member);
      if (kind === undefined) continue;
      kinds.set(member, kind);
      answeredAt.set(member, announcement);
    }
  }

  async function check(): Promise<void> {
    if (rangePools(parts).length === 0) return;
    await learnKinds();
    reports.mixedKinds = mixedKindsWarning(parts, kinds);
    const warnings = [reports.mixedKinds ?? [], ranges ? unlistedRangeWarnings(parts) : []].flat();
    for (const each of warnings.filter(({ code }) => !warnedCodes.includes(code))) {
      const text = warningText(each);
      if (ranges) warnProgram(parts.log, 'HEDGEROW_MIXED', `openRanges: ${text}.`);
      else parts.log.warn({ code: each.code }, text);
    }
    warnedCodes = warnings.map(({ code }) => code);
  }
  const intervalMs = Math.min(maxIntervalMs, parts.shell.state.tuning.heartbeatMs);
  return intervalTask(intervalMs, skipIfRunning(check));
}

/** A replica has no blocks and no list, so it does not warn. */
function mixedKindsWarning(
  parts: Parts,
  kinds: ReadonlyMap<MemberId, KnownKind>,
): Condition | undefined {
  const { host, ranges, env } = parts;
  const pool = findPoolWithoutRanges(rangePools(parts))?.name;
  if (!ranges && (!host || pool === undefined)) return undefined;
  const members = [...kinds]
    .filter(([, { kind }]) => kind === (ranges ? 'host' : 'peer'))
    .filter(([, { keepsRanges }]) => pool !== undefined || !keepsRanges)
    .map(([member]) => env.replica.present.get(member)?.name || shortId(member))
    .sort();
  if (members.length === 0) return undefined;
  if (pool === undefined) return warning('mixed-kinds', 'hosts', { members });
  return warning('mixed-kinds', ranges ? 'pool' : 'peers', { members, pool });
}
