/** Disputes, for people. */
import type { DisputesReport, RulingPlan } from '../../contract/disputes.ts';
import type { NamedMember } from '../../contract/members.ts';
import { plural, shortId } from '../../support/text.ts';
import { titled } from './terminal.ts';

/** Members that one line names. */
const maxNamed = 4;

/** Text of `dispute ls`. */
export function disputesText({ disputes, total, waitsFor }: DisputesReport): string {
  if (total === 0) return 'no addresses are disputed';
  const rows = disputes.map(({ pool, prefix, signer, taken, alsoGiven, since = '' }) => [
    prefix,
    pool,
    nameOf(signer),
    since.slice(0, 'yyyy-mm-ddThh:mm'.length).replace('T', ' '),
    namesOf(taken) || 'none',
    namesOf(alsoGiven),
  ]);
  const titles = ['ADDRESSES', 'POOL', 'GRANTED TWICE BY', 'KNOWN SINCE (UTC)', 'ACCEPTED BY'];
  const more = total > disputes.length ? [`and ${total - disputes.length} more`] : [];
  const waits = waitsFor.length === 0 ? [] : [waitsText(waitsFor)];
  return [titled([...titles, 'ALSO GRANTED TO'], rows), ...more, ...waits].join('\n');
}

/** What `dispute end` says in the end. */
export function ruledText({ disputes, waitsFor }: RulingPlan): string {
  const what = `${plural(disputes, 'dispute')} resolved: the members that accepted the addresses keep them, and the donor cannot grant them again.`;
  return waitsFor.length === 0 ? what : `${what}\n${waitsText(waitsFor)}`;
}

function waitsText(members: readonly NamedMember[]): string {
  return `Some addresses stay closed until these members confirm that they use none of them: ${namesOf(members)}. A member confirms once its containers with those addresses have ended. If one is permanently off or compromised, revoke or forget it, then run "hedgerow dispute end" again.`;
}

function namesOf(members: readonly NamedMember[]): string {
  const names = members.slice(0, maxNamed).map(nameOf);
  const more = members.length > maxNamed ? [`${members.length - maxNamed} more`] : [];
  return [...names, ...more].join(', ');
}

function nameOf({ member, name }: NamedMember): string {
  return name || shortId(member);
}
