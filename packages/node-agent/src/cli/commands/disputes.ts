/** `hedgerow dispute`: addresses that a member granted more than once. */
import { callAgent } from '../../api/index.ts';
import type { DisputesReport, RulingPlan } from '../../contract/disputes.ts';
import type { NamedMember } from '../../contract/members.ts';
import { nameOrId, plural } from '../../support/text.ts';
import { printAnswer } from '../agentCalls.ts';
import { addAuthorityOptions, loadAuthority, publishEntries } from '../authority.ts';
import { printResult } from '../output.ts';
import { tableWithHeader } from '../text/terminal.ts';
import type { CommandSpec } from './types.ts';

/** The most members to name in one line about a dispute. */
const maxNamesShown = 4;

/** Text of `dispute ls`. */
export function disputesText({ disputes, total, waitsFor }: DisputesReport): string {
  if (total === 0) return 'no addresses are disputed';
  const rows = disputes.map(({ pool, prefix, signer, taken, alsoGiven, since = '' }) => [
    prefix,
    pool,
    nameOrId(signer),
    since.slice(0, 'yyyy-mm-ddThh:mm'.length).replace('T', ' '),
    namesOf(taken) || 'none',
    namesOf(alsoGiven),
  ]);
  const titles = ['ADDRESSES', 'POOL', 'GRANTED TWICE BY', 'KNOWN SINCE (UTC)', 'ACCEPTED BY'];
  const more = total > disputes.length ? [`and ${total - disputes.length} more`] : [];
  const waitLines = waitsFor.length === 0 ? [] : [awaitedMembersText(waitsFor)];
  return [tableWithHeader([...titles, 'ALSO GRANTED TO'], rows), ...more, ...waitLines].join('\n');
}

/** The message that `dispute end` prints on success. */
export function resolvedText({ disputes, waitsFor }: RulingPlan): string {
  const summary = `${plural(disputes, 'dispute')} resolved: the hosts that accepted the addresses keep them, and the donor cannot grant them again.`;
  return waitsFor.length === 0 ? summary : `${summary}\n${awaitedMembersText(waitsFor)}`;
}

function awaitedMembersText(members: readonly NamedMember[]): string {
  return `Some addresses stay closed until these hosts confirm that they use none of them: ${namesOf(members)}. A host confirms once its containers with those addresses have ended, and its durable ones are released with "hedgerow addr rm". If one is permanently off or compromised, revoke or forget it, then run "hedgerow dispute end" again.`;
}

function namesOf(members: readonly NamedMember[]): string {
  const names = members.slice(0, maxNamesShown).map(nameOrId);
  const more = members.length > maxNamesShown ? [`${members.length - maxNamesShown} more`] : [];
  return [...names, ...more].join(', ');
}

const commandGroup = 'dispute';

/** `hedgerow dispute ls` */
const disputeLs: CommandSpec = {
  group: commandGroup,
  usage: 'ls',
  help: 'list addresses that a host granted more than once, with the donor and the recipients',
  run: (context) =>
    printAnswer(context, callAgent(context.config.run, 'GET /v1/disputes'), disputesText),
};

/** `hedgerow dispute end` */
const disputeEnd: CommandSpec = {
  group: commandGroup,
  usage: 'end',
  help: 'resolve all disputes permanently: the hosts that accepted the addresses keep them',
  setUp: (command) => {
    command.option(
      '--against <host...>',
      'hosts that yield where two hosts accepted the same addresses (name, id or id prefix)',
    );
    addAuthorityOptions(command);
  },
  async run(context) {
    const { config, command } = context;
    const signer = await loadAuthority(context);
    if (!signer.ok) return signer;
    const { against = [] } = command.opts<{ against?: readonly string[] }>();
    const query = {
      against: against.join('\n'),
      writer: signer.value.member,
    };
    const plan = await callAgent(config.run, 'GET /v1/disputes/ruling', query);
    if (!plan.ok) return plan;
    const { signRuling } = await import('@hedgerow/core/internal/entries');
    const resolutions = plan.value.rulings.map((body) => signRuling(signer.value, body));
    const published = await publishEntries(config, resolutions);
    return published.ok ? printResult(context, plan.value, resolvedText) : published;
  },
};

/** The commands of this file, in the order of the help. */
export const disputeCommands: readonly CommandSpec[] = [disputeLs, disputeEnd];
