/** Makes a snapshot of what an agent reports. Pure. */

import type { MemberId } from '@hedgerow/core/crypto';
import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { MemberReport } from '../../contract/members.ts';
import { noticesOf } from '../../contract/notices.ts';
import type { MapReport, PeerStatus, Status } from '../../contract/status.ts';
import { keyOf, type MemberRow, type NoticeRow, type Rows, type Snapshot } from './snapshot.ts';

const minuteMs = 60_000;

/** The tables derived from the ownership view. They need rebuilding only when ownership changes. */
export function mapTables({ pools }: MapReport): Pick<Snapshot, 'pools' | 'pieces'> {
  return {
    pools: Object.fromEntries(
      pools.map(({ name, prefix, blockLength }) => [name, { prefix, blockLength }]),
    ),
    pieces: Object.fromEntries(
      pools.flatMap(({ name, pieces }) =>
        pieces.map(({ prefix, ...piece }) => [keyOf(name, prefix), piece]),
      ),
    ),
  };
}

/** The tables derived from the status and the member list. `nowMs` is wall-clock time. */
export function statusTables(
  status: Status,
  members: readonly MemberReport[],
  nowMs: number,
): Pick<Snapshot, 'members' | 'blocks' | 'notices'> {
  return {
    members: memberRows(status, members, nowMs),
    blocks: Object.fromEntries(
      status.pools.flatMap(({ name, holdings }) =>
        holdings.map(({ prefix, version: _, ...block }) => [keyOf(name, prefix), block]),
      ),
    ),
    notices: noticeRows(status),
  };
}

/** Rows for the current members, and for former members that are still connected. */
function memberRows(
  { member: self, name, state, peers }: Status,
  members: readonly MemberReport[],
  nowMs: number,
): Rows<MemberRow> {
  const heard = new Map(peers.map((peer) => [peer.member, peer]));
  const listed = members.flatMap((each): readonly (readonly [MemberId, MemberRow])[] => {
    const { member, role, guardians } = each;
    const peer = heard.get(member);
    heard.delete(member);
    const about = { role, ...(guardians === undefined ? {} : { guardians }) };
    if (member === self) return [[member, { name, health: 'here', state, ...about }]];
    if (each.isGone && !each.connected) return [];
    return [[member, { name: each.name, ...healthOf(peer, each.isGone, nowMs), ...about }]];
  });
  const others = [...heard.values()].map(
    (peer) => [peer.member, { name: peer.name, ...healthOf(peer, peer.gone, nowMs) }] as const,
  );
  return Object.fromEntries([...listed, ...others]);
}

function healthOf(
  peer: PeerStatus | undefined,
  isGone: boolean | undefined,
  nowMs: number,
): Pick<MemberRow, 'health' | 'silentSince'> {
  if (isGone === true) return { health: 'gone' };
  if (peer?.connected === true) return { health: 'heard' };
  if (peer?.apart === true) return { health: 'apart' };
  if (typeof peer?.lastHeardMs !== 'number') return { health: 'silent' };
  // The time combines the wall clock and a monotonic one, so it jitters. Rounding to the minute keeps the row stable.
  const minute = Math.floor((nowMs - peer.lastHeardMs) / minuteMs);
  return { health: 'silent', silentSince: new Date(minute * minuteMs).toISOString() };
}

/** Builds the notices. The message of a waiting code may change every second, so it is not part of the key. */
function noticeRows(status: Status): Rows<NoticeRow> {
  const { alarms, waiting, recovery } = status;
  const rows: [string, NoticeRow][] = [];
  for (const { code, message } of alarms) {
    rows.push([`alarm ${code} ${rows.length}`, { kind: 'alarm', code, message }]);
  }
  for (const { code, pool = '', member = '', message } of waiting) {
    const about = pool === '' ? message : `${pool}: ${message}`;
    rows.push([`waiting ${code} ${pool}${member}`, { kind: 'waiting', code, message: about }]);
  }
  if (recovery !== undefined) rows.push(['recovery', { kind: 'recovery', steps: recovery }]);
  for (const message of noticesOf(status).host.map(warningText)) {
    rows.push([`warning ${message}`, { kind: 'warning', code: 'network', message }]);
  }
  return Object.fromEntries(rows);
}
