/** The paragraph on drains in `hedgerow status`. */
import type { DrainedMember, DrainReport } from '../../contract/drains.ts';
import { addressCountText, nameOrId, plural } from '../../support/text.ts';
import { table } from './terminal.ts';

const maxRows = 10;

/** Lists the hosts that drain or are deleted, this one first, with what each still has. Empty without a drain. */
export function drainsText(report: DrainReport | undefined, self: string): readonly string[] {
  if (report === undefined) return [];
  const all = [
    ...report.draining.map((host) => ({ host, why: host.isCordoned ? 'cordoned' : 'draining' })),
    ...report.deleted.map((host) => ({ host, why: 'deleted' })),
  ].sort((a, b) => Number(b.host.member === self) - Number(a.host.member === self));
  const rows = all
    .slice(0, maxRows)
    .map(({ host, why }) => [nameOrId(host), why, remainingHandoverText(host)]);
  const more = all.length - rows.length;
  const moreLine = more > 0 ? `\n  and ${more} more: hedgerow status --json lists all` : '';
  return [`drains\n${table(rows)}${moreLine}`];
}

function remainingHandoverText({ owned, guards }: DrainedMember): string {
  const remainingDuties = [
    ...(owned > 0 ? [`owns ${addressCountText(owned)}`] : []),
    ...(guards > 0 ? [`guards ${plural(guards, 'host')}`] : []),
  ];
  return remainingDuties.length > 0
    ? `still ${remainingDuties.join(' and ')}`
    : 'has handed over everything';
}
