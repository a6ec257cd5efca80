/** `hedgerow forget`: the operator's word that a member is off for good. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { GiveUpOrder } from '@hedgerow/core/entries';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { callAgent, type Encoded } from '../../api/index.ts';
import { parseDuration } from '../../config/index.ts';
import {
  type ForgetReport,
  forgetPlanText,
  forgottenText,
  shortId,
  unsafePlanText,
} from '../../report/index.ts';
import { say } from '../answer.ts';
import { authorityOf, withAuthorityKey } from '../authority.ts';
import { confirm } from '../confirm.ts';
import { inText, orderOf } from '../order.ts';
import { badTimeout, waitFor } from '../waitFor.ts';
import type { CommandContext, CommandSpec } from './types.ts';

interface Flags {
  readonly now?: boolean;
  readonly yes?: boolean;
  readonly unsafe?: boolean;
  readonly timeout: string;
}

type Reports = readonly [ForgetReport, ...(readonly ForgetReport[])];

/** Says what will happen, asks, and waits for the end. */
export const forget: CommandSpec = {
  usage: 'forget <member...>',
  help: 'take what a member owns that is off for good (by name, id, or start of the id)',
  options: [],
  setUp: (command) => {
    command
      .option('--now', 'give its addresses out at once: no container of it can still use them')
      .option('--yes', 'do not ask')
      .option(
        '--unsafe',
        'no quorum of its guardians is left: ask all living members what they have',
      )
      .option('--timeout <time>', 'how long to wait for the end: 30s, 5m', '1m');
    withAuthorityKey(
      command,
      "key of an authority; an operator's node needs none, but for --unsafe",
    );
  },
  async run(context) {
    const { config, command, io } = context;
    const { now = false, yes = false, unsafe = false, timeout } = command.opts<Flags>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    if (command.args.length > 1 && !unsafe) {
      return refuse(
        'usage',
        'Several members at once only with --unsafe; forget one after the other.',
      );
    }
    const plans = await plansOf(context, command.args);
    if (!plans.ok) return plans;
    const [first] = plans.value;
    const runs = plans.value.find(({ isConnected, isGone }) => isConnected && !(unsafe && isGone));
    if (runs !== undefined)
      return refusal('connected', 'forget', { member: runs.name || shortId(runs.member) });
    const { member } = first;
    // Before anybody is asked, since a key that is not there ends it.
    const orders = unsafe
      ? await ordersOf(context, plans.value)
      : await orderOf(context, member, 'forget');
    if (!orders.ok) return orders;
    if (unsafe || !first.isGone) {
      io.err(unsafe ? unsafePlanText(plans.value, now) : forgetPlanText(first, now));
      const meant = yes ? ok(undefined) : await confirm(io, wordOf(plans.value));
      if (!meant.ok) return meant;
    }
    const asked = { member, now, ...orders.value };
    const begun = await callAgent(config.run, 'POST /v1/forget', asked);
    if (!begun.ok) return begun;
    const ended: ForgetReport[] = [];
    for (const each of plans.value) {
      const done = await untilDone(context, each.member, timeoutMs, timeout, unsafe);
      if (!done.ok) return done;
      ended.push(done.value);
      if (!config.json) say(context, done.value, forgottenText);
    }
    // One document, also for several members.
    return config.json ? say(context, unsafe ? ended : ended[0], () => '') : ok(undefined);
  },
};

/** An authority's orders to give these up, with this node as the heir. */
async function ordersOf(
  context: CommandContext,
  lost: Reports,
): Promise<Result<{ readonly unsafe: { readonly orders: readonly Encoded<GiveUpOrder>[] } }>> {
  const signer = await authorityOf(context);
  if (!signer.ok) return signer;
  const status = await callAgent(context.config.run, 'GET /v1/status');
  if (!status.ok) return status;
  const { network, member: heir } = status.value;
  const { signGiveUp } = await import('@hedgerow/core/entries');
  const orders = lost.map(({ member }) => signGiveUp(network, signer.value, { member, heir }));
  return ok({ unsafe: { orders: orders.map(inText) } });
}

async function plansOf(
  { config }: CommandContext,
  members: readonly string[],
): Promise<Result<Reports>> {
  const plans: ForgetReport[] = [];
  for (const text of members) {
    const plan = await callAgent(config.run, 'GET /v1/forget', { member: text });
    if (!plan.ok) return plan;
    plans.push(plan.value);
  }
  const [first, ...others] = plans;
  return first === undefined ? refuse('usage', 'Name a member.') : ok([first, ...others]);
}

function wordOf(reports: Reports): string {
  return reports.map(({ name, member }) => name || shortId(member)).join(' ');
}

async function untilDone(
  context: CommandContext,
  member: string,
  timeoutMs: number,
  timeout: string,
  unsafe: boolean,
): Promise<Result<ForgetReport>> {
  const last = await waitFor(
    () => callAgent(context.config.run, 'GET /v1/forget', { member }),
    ({ state }) => state !== 'running',
    timeoutMs,
  );
  if (!last.ok) return last;
  const report = last.value;
  if (report.state === 'refused') {
    const after = unsafe ? '' : ' Nothing was changed.';
    return refuse('refused', `Not forgotten: ${report.message}.${after}`);
  }
  if (report.state === 'running') {
    const detail = report.message ?? 'its guardians have not answered yet';
    return refusal('timeout', 'forget', { timeout, detail });
  }
  return ok(report);
}
