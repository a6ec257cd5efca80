/** `hedgerow member`: who belongs to the cluster, and who does not any more. */
import { ok } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { shortId } from '../../support/text.ts';
import { say } from '../answer.ts';
import { countingAuthority, publish, withAuthorityKey } from '../authority.ts';
import { confirm } from '../confirm.ts';
import { membersText, revocationPlanText, revokedText } from '../text/admittingText.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'member';

/** `hedgerow member ls` */
const memberLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list all members with their roles and sponsors',
  options: [],
  run: (context) => show(context, callAgent(context.config.run, 'GET /v1/members'), membersText),
};

/** `hedgerow member revoke` */
const memberRevoke: CommandSpec = {
  group,
  usage: 'revoke <member>',
  help: 'permanently bar a member (name, id or id prefix) from the cluster',
  options: [],
  setUp: (command) => {
    command.option('--yes', 'do not ask for confirmation');
    withAuthorityKey(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const signer = await countingAuthority(context);
    if (!signer.ok) return signer;
    const query = { member: command.args[0] ?? '' };
    const plan = await callAgent(config.run, 'GET /v1/members/revocation', query);
    if (!plan.ok) return plan;
    io.err(revocationPlanText(plan.value));
    const { yes = false } = command.opts<{ yes?: boolean }>();
    const meant = yes
      ? ok(undefined)
      : await confirm(io, plan.value.name || shortId(plan.value.member));
    if (!meant.ok) return meant;
    const { signAdmission, signRevocation } = await import('@hedgerow/core/entries');
    const { admissions, revocation } = plan.value;
    const published = await publish(config, [
      ...admissions.map((body) => signAdmission(signer.value, body)),
      signRevocation(signer.value, revocation),
    ]);
    return published.ok ? say(context, plan.value, revokedText) : published;
  },
};

/** The commands of this file, in the order of the help. */
export const memberCommands: readonly CommandSpec[] = [memberLs, memberRevoke];
