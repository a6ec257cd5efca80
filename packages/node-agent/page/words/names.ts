/** What people call things, in few letters. Pure. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { Snapshot } from '../../src/api/map/snapshot.ts';

/** The start of an id, which commands take as well. */
function shortId(member: MemberId): string {
  return member.slice(0, 12);
}

/** The name of a member, or the start of its id before it has one. */
export function nameOf({ members }: Pick<Snapshot, 'members'>, member: MemberId): string {
  return members[member]?.name || shortId(member);
}

/** `14:03`, or with seconds; in the time zone of whoever reads it. */
export function clockText(time: number | string, hasSeconds = false): string {
  const at = new Date(time);
  const parts = [at.getHours(), at.getMinutes(), ...(hasSeconds ? [at.getSeconds()] : [])];
  return parts.map((part) => `${part}`.padStart(2, '0')).join(':');
}

/** `12.5 %`, and never 0 for what is there. */
export function percentText(share: number): string {
  if (share > 0 && share < 0.001) return '< 0.1 %';
  const percent = share * 100;
  return `${percent >= 99.95 || percent === 0 ? Math.round(percent) : percent.toFixed(1)} %`;
}
