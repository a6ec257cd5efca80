/** `hedgerow dispute`: addresses that a member gave away more than once. */
import { callAgent } from '../../api/index.ts';
import { disputesText, ruledText } from '../../report/index.ts';
import { say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'dispute';

/** `hedgerow dispute ls` */
export const disputeLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'addresses that a member gave away more than once: who signed that, and who has them',
  options: [],
  run: (context) => show(context, callAgent(context.config.run, 'GET /v1/disputes'), disputesText),
};

/** `hedgerow dispute end` */
export const disputeEnd: CommandSpec = {
  group,
  usage: 'end',
  help: 'have those who took disputed addresses keep them, for good, whatever is signed later',
  options: [],
  setUp: (command) => {
    command.option(
      '--against <member...>',
      'who gives way where two members have the same addresses (by name, id, or start of the id)',
    );
    withAuthorityKey(
      command,
      'key of an authority (default: authority.key in the state directory)',
    );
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
