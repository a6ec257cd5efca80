/** `hedgerow dispute`: addresses that a member gave away more than once. */
import { callAgent } from '../../api/index.ts';
import { say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { disputesText, ruledText } from '../text/disputeText.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'dispute';

/** `hedgerow dispute ls` */
const disputeLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list addresses that a member granted more than once, with the donor and the recipients',
  options: [],
  run: (context) => show(context, callAgent(context.config.run, 'GET /v1/disputes'), disputesText),
};

/** `hedgerow dispute end` */
const disputeEnd: CommandSpec = {
  group,
  usage: 'end',
  help: 'resolve all disputes permanently: the members that accepted the addresses keep them',
  options: [],
  setUp: (command) => {
    command.option(
      '--against <member...>',
      'members that yield where two members accepted the same addresses (name, id or id prefix)',
    );
    withAuthorityKey(command);
  },
  async run(context) {
    const { config, command } = context;
    const signer = await authorityOf(context);
    if (!signer.ok) return signer;
    const { against = [] } = command.opts<{ against?: readonly string[] }>();
    const query = {
      against: against.join('\n'),
      writer: signer.value.member,
    };
    const plan = await callAgent(config.run, 'GET /v1/disputes/ruling', query);
    if (!plan.ok) return plan;
    const { signRuling } = await import('@hedgerow/core/entries');
    const rulings = plan.value.rulings.map((body) => signRuling(signer.value, body));
    const published = await publish(config, rulings);
    return published.ok ? say(context, plan.value, ruledText) : published;
  },
};

/** The commands of this file, in the order of the help. */
export const disputeCommands: readonly CommandSpec[] = [disputeLs, disputeEnd];
