/** Compares the allocation log with the run directory, to find the changes that no program queued. */
import {
  allocationLine,
  durableNetwork,
  holderAt,
  namesIn,
  parseAddressName,
  podOf,
  poolsPath,
  type RunPlace,
  readAnsweredMarker,
  recordPath,
} from '@hedgerow/core/internal/claims';
import type { Steps } from '../../support/turns.ts';
import type { AllocationLog } from './allocationLog.ts';
import type { AddressInBlock } from './holder.ts';
import { nodeFiles as files } from './nodeFiles.ts';
import { blocksByClaimedAddress, claimsFingerprint } from './runAddresses.ts';

/** The tolerated difference between a file's timestamp and the time in the matching log line. */
const timestampToleranceMs = 50;

/**
 * Compares the allocation log with the run directory, and returns the steps that log the differences. Call `log.drain`
 * before running those steps, because most differences are changes that plugins have queued meanwhile. `sinceMs` is the
 * time of the previous comparison, or of the agent's start.
 */
export function* auditAllocationLog(
  place: RunPlace,
  log: AllocationLog,
  sinceMs: number,
): Steps<Steps<void>> {
  const { needsFullAudit, allocations, releasedMs } = log;
  log.needsFullAudit = false;
  for (const [key, ms] of releasedMs)
    if (ms < sinceMs - timestampToleranceMs) releasedMs.delete(key);
  const cooldowns = yield* cooldownsSince(place, sinceMs);
  const fingerprint = `${allocations.size} ${yield* claimsFingerprint(files, place)}`;
  const isUnchanged =
    fingerprint === log.lastFingerprint && !needsFullAudit && cooldowns.size === 0;
  log.lastFingerprint = fingerprint;
  const blockByAddress = isUnchanged ? undefined : yield* blocksByClaimedAddress(files, place);
  const differences: { key: string; logged: string | undefined; line: string }[] = [];
  for (const key of new Set(blockByAddress && [...blockByAddress.keys(), ...allocations.keys()])) {
    const [location, logged] = [blockByAddress?.get(key), allocations.get(key)?.claim];
    if (location && logged && !needsFullAudit && !cooldowns.has(key)) continue;
    const address = parseAddressName(key);
    const line =
      location && address
        ? missingLogLine(place, { ...location, address }, logged)
        : logged && `${Date.now()} ${key} ${logged}`;
    // Make the next audit compare again, because an ADD in progress may complete without changing its block.
    if (line || !logged) log.lastFingerprint = undefined;
    if (line) differences.push({ key, logged, line });
    yield;
  }
  const isReleasedSince = (key: string, ms: number): boolean =>
    (releasedMs.get(key) ?? 0) >= ms - timestampToleranceMs;
  function* logMissingChanges(): Steps<void> {
    const missing = differences.filter(
      ({ key, logged, line }) =>
        allocations.get(key)?.claim === logged && !isReleasedSince(key, Number.parseInt(line, 10)),
    );
    // Also report a gap in the log if an address is in cooldown without a logged release. That cooldown is the only
    // trace of a container that ran between two audits.
    if (missing.length > 0 || [...cooldowns].some(([key, ms]) => !isReleasedSince(key, ms)))
      log.reportGap(
        'unreported',
        missing.reduce((ms, { line }) => Math.min(ms, Number.parseInt(line, 10)), sinceMs),
      );
    for (const { line } of missing) {
      log.record(line, true);
      yield;
    }
  }
  return logMissingChanges();
}

/**
 * Builds the line that the allocation log lacks for an address. Returns undefined if the address has no completed
 * allocation, or if its claim has the id `logged`, which the log already has.
 */
function missingLogLine(
  place: RunPlace,
  location: AddressInBlock,
  logged?: string,
): string | undefined {
  const holder = holderAt(files, place, location);
  if (holder === undefined || holder.claim === logged) return undefined;
  const { attachment, claim } = holder;
  const record = files.lstat(recordPath(place, attachment, claim));
  const isComplete =
    attachment.network === durableNetwork || readAnsweredMarker(files, place, attachment);
  if (typeof record === 'string' || !isComplete) return undefined;
  return `${Math.floor(record.mtimeMs)} ${allocationLine({ ...location, claim }, attachment, podOf(files, place, attachment))}`;
}

function* cooldownsSince(place: RunPlace, sinceMs: number): Steps<ReadonlyMap<string, number>> {
  const found = new Map<string, number>();
  for (const pool of namesIn(files, poolsPath(place))) {
    const path = `${poolsPath(place)}/${pool}/resting`;
    for (const key of namesIn(files, path)) {
      const stat = parseAddressName(key) && files.lstat(`${path}/${key}`);
      if (typeof stat === 'object' && stat.mtimeMs > sinceMs) found.set(key, stat.mtimeMs);
      yield;
    }
  }
  return found;
}
