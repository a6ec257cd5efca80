/** Makes a snapshot of what an agent reports. Pure. */

import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { diagnosticKey, riskOf, warningText } from '@hedgerow/core/internal/diagnostics';
import type { MemberReport } from '../contract/members.ts';
import type { PoolReport } from '../contract/pools.ts';
import type { MapReport, PeerStatus, PoolMap, Status } from '../contract/status.ts';
import { explainWaiting, waitingText } from '../member/wording/conditions.ts';
import { knownDuplicates } from '../member/wording/duplicates.ts';
import { noticesOf } from '../member/wording/notices.ts';
import { hostAddress } from '../support/outage.ts';
import { rangesByHost } from './hostSpace.ts';
import {
  keyOf,
  type MemberRow,
  type NoticeRow,
  type PoolRow,
  type Rows,
  type Snapshot,
} from './snapshot.ts';

const minuteMs = 60_000;

/** The tables that change only with ownership, announcements, pools, pins or fences. */
export type MapTables = Pick<Snapshot, 'pools' | 'pieces' | 'ranges'>;

/** The tables derived from the map report and the pools' settings. */
export function mapTables({ pools }: MapReport, settings: readonly PoolReport[]): MapTables {
  return {
    pools: Object.fromEntries(pools.map((pool) => [pool.name, poolRow(pool, settings)])),
    ranges: Object.fromEntries(
      pools.flatMap((pool) =>
        [...rangesByHost(pool)].map(([member, ranges]) => [keyOf(pool.name, member), ranges]),
      ),
    ),
    pieces: Object.fromEntries(
      pools.flatMap(({ name, pieces }) =>
        pieces.map(({ prefix, ...piece }) => [keyOf(name, prefix), piece]),
      ),
    ),
  };
}

function poolRow(
  { name, prefix, blockLength, ranges, unassigned = [] }: PoolMap,
  settings: readonly PoolReport[],
): PoolRow {
  if (ranges === undefined) return { prefix, blockLength };
  const takenOrFree = [...ranges.map((range) => range.prefix), ...unassigned];
  return {
    prefix,
    blockLength,
    hasRanges: true,
    excluded: settings.find((pool) => pool.name === name)?.exclude ?? [],
    withheld: subtract(prefixOf(prefix), takenOrFree.map(prefixOf)).map(formatPrefix),
  };
}

/** The tables derived from the status and the member list. `nowMs` is wall-clock time. */
export function statusTables(
  status: Status,
  members: readonly MemberReport[],
  nowMs: number,
): Omit<Snapshot, keyof MapTables> {
  const durablePools = status.sharedNames?.pools ?? [];
  return {
    durablePools: Object.fromEntries(durablePools.map(({ name, prefix }) => [name, { prefix }])),
    pins: pinRows(status, members),
    members: memberRows(status, members, nowMs),
    blocks: Object.fromEntries(
      status.pools.flatMap(({ name, holdings }) =>
        holdings.map(({ prefix, version: _, ...block }) => [keyOf(name, prefix), block]),
      ),
    ),
    duplicates: Object.fromEntries(
      knownDuplicates(status).map(({ address, pool }) => [address, { pool }]),
    ),
    notices: noticeRows(status, members),
  };
}

function pinRows(
  { member, name, offline, pins = [] }: Status,
  members: readonly MemberReport[],
): Snapshot['pins'] {
  const others = members
    .filter((each) => each.member !== member)
    .map((each) => ({ member: each.member, name: each.name, blocks: each.pinned ?? [] }));
  const all = [{ member, name, blocks: offline?.pinned ?? [] }, ...others, ...pins];
  return Object.fromEntries(
    all.filter(({ blocks }) => blocks.length > 0).map((pin) => [pin.member, pin]),
  );
}

/** Rows for the current members, and for former members that are still connected. */
function memberRows(
  { member: self, name, state: phase, peers, waiting }: Status,
  members: readonly MemberReport[],
  nowMs: number,
): Rows<MemberRow> {
  const hasNoQuorum = phase === 'ready' && waiting.some(({ code }) => code === 'quorum');
  const state = hasNoQuorum ? 'no quorum' : phase;
  const peersById = new Map(peers.map((peer) => [peer.member, peer]));
  const listedRows = members.flatMap((each): readonly (readonly [MemberId, MemberRow])[] => {
    const { member, role, guardians, dial } = each;
    const peer = peersById.get(member);
    peersById.delete(member);
    const details = {
      role,
      address: hostAddress(dial),
      ...(guardians === undefined ? {} : { guardians }),
    };
    if (member === self) return [[member, { name, health: 'here', state, ...details }]];
    if (each.isGone && !each.connected) return [];
    return [[member, { name: each.name, ...healthOf(peer, each.isGone, nowMs), ...details }]];
  });
  const others = [...peersById.values()].map(
    (peer) => [peer.member, { name: peer.name, ...healthOf(peer, peer.gone, nowMs) }] as const,
  );
  return Object.fromEntries([...listedRows, ...others]);
}

function healthOf(
  peer: PeerStatus | undefined,
  hasDeparted: boolean | undefined,
  nowMs: number,
): Pick<MemberRow, 'health' | 'silentSince'> {
  if (hasDeparted === true) return { health: 'gone' };
  if (peer?.connected === true) return { health: 'heard' };
  if (peer?.apart === true) return { health: 'apart' };
  if (typeof peer?.lastHeardMs !== 'number') return { health: 'silent' };
  // The time combines the wall clock and a monotonic one, so it jitters. Rounding to the minute keeps the row stable.
  const minute = Math.floor((nowMs - peer.lastHeardMs) / minuteMs);
  return { health: 'silent', silentSince: new Date(minute * minuteMs).toISOString() };
}

/** Builds the notices. The message of a waiting code may change every second, so it is not part of the key. */
function noticeRows(status: Status, members: readonly MemberReport[]): Rows<NoticeRow> {
  const { alarms, recovery = [] } = status;
  const { causes, effect } = explainWaiting(status, members);
  const rows: [string, NoticeRow][] = [];
  for (const { code, message } of alarms) {
    rows.push([`alarm ${code} ${rows.length}`, { kind: 'alarm', code, message }]);
  }
  for (const cause of causes) {
    const risk = riskOf('waiting', cause);
    const details = { code: cause.code, message: waitingText(cause), ...(risk && { risk }) };
    rows.push([`waiting ${diagnosticKey(cause)}`, { kind: 'waiting', ...details }]);
  }
  if (effect !== '') rows.push(['effect', { kind: 'effect', code: '', message: effect }]);
  if (recovery.length > 0) rows.push(['recovery', { kind: 'recovery', steps: recovery }]);
  const { host, membership } = noticesOf(status);
  for (const notice of [...host, ...membership]) {
    const { code, risk, severity } = notice;
    if (severity === 'info') continue;
    const message = warningText(notice);
    rows.push([`warning ${message}`, { kind: 'warning', code, message, ...(risk && { risk }) }]);
  }
  return Object.fromEntries(rows);
}
