/** `hedgerow forget`: the operator's word that a member is off for good. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { GiveUpOrder } from '@hedgerow/core/entries';
import { notForgotten, refusal } from '@hedgerow/core/internal/diagnostics';
import { callAgent, type Encoded } from '../../api/index.ts';
import type { ForgetReport } from '../../contract/departures.ts';
import { shortId } from '../../support/text.ts';
import { say } from '../answer.ts';
import { authorityOf, withAuthorityKey } from '../authority.ts';
import { parseDuration } from '../config/index.ts';
import { confirm } from '../confirm.ts';
import { inText, orderOf } from '../order.ts';
import {
  forgetPlanText,
  forgottenText,
  lateNowText,
  unsafePlanText,
} from '../text/departureText.ts';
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
  help: 'remove a permanently stopped member (name, id or id prefix) and reclaim its address space',
  options: [],
  setUp: (command) => {
    command
      .option('--now', 'skip the hold-down; safe only if none of its containers still runs')
      .option('--yes', 'do not ask for confirmation')
      .option(
        '--unsafe',
        'force-forget members whose guardians have lost their quorum, by polling all remaining members',
      )
      .option('--timeout <time>', 'how long to wait for the result, such as 30s or 5m', '1m');
    withAuthorityKey(command, 'authority key; on an operator node, only --unsafe needs it');
  },
  async run(context) {
    const { config, command, io } = context;
    const { now = false, yes = false, unsafe = false, timeout } = command.opts<Flags>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    if (command.args.length > 1 && !unsafe) {
      return refuse(
        'usage',
        'Only --unsafe accepts several members. Run "hedgerow forget" once for each member.',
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
    const allowed =
      first.isGone || Object.keys(orders.value).length > 0
        ? ok(undefined)
        : await checkOperator(context, member);
    if (!allowed.ok) return allowed;
    const late = now ? plans.value.flatMap((plan) => lateNowText(plan) ?? []) : [];
    for (const warning of late) io.err(warning);
    if (unsafe || !first.isGone) {
      const isNow = now && late.length < plans.value.length;
      io.err(unsafe ? unsafePlanText(plans.value, isNow) : forgetPlanText(first, isNow));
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

/** Refuses early what the agent would refuse after the confirmation. If the agent does not say who may order, it decides later. */
async function checkOperator({ config }: CommandContext, lost: string): Promise<Result<void>> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const members = await callAgent(config.run, 'GET /v1/members');
  const keys = await callAgent(config.run, 'GET /v1/authorities');
  if (!status.ok || !members.ok || !keys.ok) return ok(undefined);
  const self = status.value.member;
  const able = members.value.filter(({ role, isGone }) => role === 'operator' && !isGone);
  if (
    able.some(({ member }) => member === self) ||
    keys.value.authorities.some(({ key }) => key === self)
  )
    return ok(undefined);
  const operators = able
    .filter(({ member }) => member !== lost)
    .map(({ name, member }) => name || shortId(member));
  const why = notForgotten('not-operator', { operators });
  return refuse('refused', `The member was not forgotten: ${why}. Nothing was changed.`);
}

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
  return first === undefined
    ? refuse('usage', 'Name a member: "hedgerow member ls" lists them.')
    : ok([first, ...others]);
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
    return refuse('refused', `The member was not forgotten: ${report.message}.${after}`);
  }
  if (report.state === 'running') {
    const detail = report.message ?? 'its guardians have not answered yet';
    return refusal('timeout', 'forget', { timeout, detail });
  }
  return ok(report);
}
