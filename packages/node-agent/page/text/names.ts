/** Short display forms of members, times and percentages. Pure. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Snapshot } from '../../src/map/snapshot.ts';

/** The first 12 characters of a member id, which commands also accept. */
function shortId(member: MemberId): string {
  return member.slice(0, 12);
}

/** The name of a member, or the start of its id before it has one. */
export function nameOf({ members }: Pick<Snapshot, 'members'>, member: MemberId): string {
  return members[member]?.name || shortId(member);
}

/** `14:03`, optionally with seconds, in the browser's time zone. */
export function clockText(time: number | string, hasSeconds = false): string {
  const at = new Date(time);
  const parts = [at.getHours(), at.getMinutes(), ...(hasSeconds ? [at.getSeconds()] : [])];
  return parts.map((part) => `${part}`.padStart(2, '0')).join(':');
}

/** Formats a share as `12.5 %`. Never rounds a positive share to 0. */
export function percentText(share: number): string {
  if (share > 0 && share < 0.001) return '< 0.1 %';
  const percent = share * 100;
  return `${percent >= 99.95 || percent === 0 ? Math.round(percent) : percent.toFixed(1)} %`;
}
