/** `hedgerow forget` and `hedgerow leave`: remove a member from the cluster permanently. */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import type { GiveUpOrder } from '@hedgerow/core/internal/entries';
import { type CallArguments, callAgent, type WithBase64Signature } from '../../api/index.ts';
import type { ForgetReport, LeaveReport } from '../../contract/departures.ts';
import { withPodCommands } from '../../kubernetes/commands/podCommands.ts';
import { nameOrId, plural, printable, shortId } from '../../support/text.ts';
import { badTimeout, waitFor } from '../agentCalls.ts';
import {
  addAuthorityOptions,
  encodeOrder,
  loadAuthority,
  signOrderIfKeyGiven,
} from '../authority.ts';
import { type Config, parseDuration } from '../config/index.ts';
import { upDoneFile } from '../config/paths.ts';
import {
  checkAuthority,
  checkForgetPreview,
  checkOperator,
  checkQuorum,
  findMemberToForget,
  forceForgetKeyPath,
  keyLostAdvice,
  keyNeededAdvice,
  storedKeyPath,
} from '../forgetAdvice.ts';
import { loadRevoker, revokeUnstarted } from '../forgetUnstarted.ts';
import { repeatWhileInContact, waitForContactExpiry } from '../forgetWait.ts';
import { checkRemoteLeave, waitUntilAbleToLeave } from '../leaveCheck.ts';
import { followLeave, hasNoContainers } from '../leaveProgress.ts';
import { confirm, noTerminalRefusal, printResult } from '../output.ts';
import { readRoster } from '../roster.ts';
import { leaveWarning } from '../sponsors.ts';
import {
  alreadyForgottenPlanText,
  forceForgetPlanText,
  forgetPlanText,
  forgottenText,
  holdDownEndedText,
  memberLabel,
  replacementHostAdvice,
} from '../text/forgetText.ts';
import type { CallerContext, CommandContext, CommandSpec } from './types.ts';

/** Names every member that stays, without shortening the list, so that the operator can notice a missing one. */
async function remainingMembersText(
  { config }: CallerContext,
  targets: readonly ForgetReport[],
): Promise<string> {
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!members.ok) return 'see "hedgerow member ls"';
  return printable(members.value)
    .filter(({ member, isGone }) => !isGone && !targets.some((each) => each.member === member))
    .map(memberLabel)
    .join(', ');
}

interface Flags {
  readonly now?: boolean;
  readonly yes?: boolean;
  readonly unsafe?: boolean;
  readonly wait?: boolean;
  readonly timeout: string;
}

/** The flag with which commands that remove a member confirm the release of its durable allocations. */
export const releaseDurableFlag = [
  '--release-durable <count>',
  'release this many durable addresses instead of passing them to another host',
] as const;

/** Parses `--release-durable`, the number of durable allocations that the operator agrees to release. Code: `usage`. */
export function parseReleaseDurable({
  command,
}: CommandContext): Result<{ readonly releaseDurable?: number }> {
  const { releaseDurable: text } = command.opts<{ releaseDurable?: string }>();
  if (text === undefined) return ok({});
  return /^\d{1,9}$/.test(text)
    ? ok({ releaseDurable: Number(text) })
    : refuse('usage', `--release-durable needs the number of addresses, not "${text}".`);
}

type ForgetReports = readonly [ForgetReport, ...(readonly ForgetReport[])];

/** `hedgerow forget`: prints the plan, asks for confirmation, and waits for the result. */
export const forget: CommandSpec = {
  usage: 'forget <host...>',
  help: 'remove permanently stopped hosts (name, id or id prefix) and reclaim their address space',
  setUp: (command) => {
    command
      .option(
        '--now',
        'confirm that its containers have stopped and its disk will never boot again: ends its hold-down and its pins, also if it was forgotten earlier',
      )
      .option('--yes', 'do not ask for confirmation')
      .option(
        '--unsafe',
        'force-forget dead hosts when too few others are left, as in a cluster of two; duplicates addresses if one still runs',
      )
      .option(
        '--wait',
        'first wait until a host that has just lost power can be forgotten; the default when asking on a terminal',
      )
      .option(...releaseDurableFlag)
      .option('--timeout <time>', 'how long to wait for the result, such as 30s or 5m', '1m');
    addAuthorityOptions(
      command,
      'authority key; on an operator host, only --unsafe and a host that never started need it',
    );
  },
  async run(context) {
    const { config, command } = context;
    const { unsafe = false, timeout } = command.opts<Flags>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const releaseDurableOption = parseReleaseDurable(context);
    if (!releaseDurableOption.ok) return releaseDurableOption;
    const hasSeveralTargets = command.args.length > 1;
    if (hasSeveralTargets && !unsafe && 'releaseDurable' in releaseDurableOption.value) {
      return refuse(
        'usage',
        '--release-durable counts the addresses of one host. Run "hedgerow forget" once for each host.',
      );
    }
    const plans = await fetchForgetPlans(context, command.args);
    if (!plans.ok) return plans;
    const removals = await confirmRemovals(context, plans.value, releaseDurableOption.value);
    if (!removals.ok) return withPodCommands(context.io.env, removals);
    const reports = await removeAll(context, removals.value, timeoutMs);
    if (!reports.ok) return withPodCommands(context.io.env, reports);
    // Print one JSON document, even for several members.
    if (config.json)
      return printResult(
        context,
        unsafe || hasSeveralTargets ? reports.value : reports.value[0],
        () => '',
      );
    if (!plans.value[0].isGone && existsSync(upDoneFile)) await adviseReplacement(context);
    return ok(undefined);
  },
};

/** One request to the agent. Only a force-forget removes more than one member. */
interface Removal {
  readonly targets: ForgetReports;
  readonly request: CallArguments<'POST /v1/forget'>[0];
  /** The authority that first revokes a host that never started. */
  readonly revoker?: Signer | undefined;
}

/** Checks all members, prints what will happen to them, and asks once for confirmation. It changes nothing. */
async function confirmRemovals(
  context: CommandContext,
  plans: ForgetReports,
  durable: { readonly releaseDurable?: number },
): Promise<Result<readonly Removal[]>> {
  const { command, io } = context;
  const { now = false, yes = false, unsafe = false } = command.opts<Flags>();
  const stillRunning = plans.find(({ isConnected, isGone }) => isConnected && !(unsafe && isGone));
  if (stillRunning !== undefined) return refuseConnected(context, nameOrId(stillRunning));
  const removals: Removal[] = [];
  for (const targets of unsafe ? [plans] : plans.map((each): ForgetReports => [each])) {
    const removal = await prepareRemoval(context, targets, durable);
    if (!removal.ok) return removal;
    removals.push(removal.value);
  }
  const affectedPlans = plans.filter(({ isGone }) => unsafe || now || !isGone);
  if (unsafe)
    io.err(forceForgetPlanText(plans, now, await remainingMembersText(context, plans), yes));
  else
    for (const each of affectedPlans)
      io.err(
        each.isGone
          ? alreadyForgottenPlanText(each)
          : forgetPlanText(each, now, durable.releaseDurable),
      );
  if (yes || affectedPlans.length === 0) return ok(removals);
  const confirmation = await confirm(io, affectedPlans.map(nameOrId).join(' '));
  return confirmation.ok ? ok(removals) : confirmation;
}

async function prepareRemoval(
  context: CommandContext,
  targets: ForgetReports,
  durable: { readonly releaseDurable?: number },
): Promise<Result<Removal>> {
  const { now = false, unsafe = false } = context.command.opts<Flags>();
  const [first] = targets;
  const request = { member: first.member, now, ...durable };
  if (!unsafe && first.preview?.isUnstarted) {
    const revoker = await loadRevoker(context, first);
    return revoker.ok ? ok({ targets, request, revoker: revoker.value }) : revoker;
  }
  const orders = await prepareOrders(context, targets, durable);
  return orders.ok ? ok({ targets, request: { ...request, ...orders.value } }) : orders;
}

/** Refuses to forget a connected member. A peer of `openRanges` leaves only through its program. */
async function refuseConnected({ config }: CallerContext, member: string): Promise<Result<never>> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const refused = refusal('connected', 'forget', { member });
  if (!status.ok || !status.value.isPeer) return refused;
  const message = `${member} is still connected to this peer; nothing was changed. If it runs, its program must call leave(). If it has just lost power, call remove('${member}') here.`;
  return { ok: false, error: { ...refused.error, message } };
}

/** Carries out the removals in turn. One that fails does not stop the others, and the result has all failures. */
async function removeAll(
  context: CommandContext,
  removals: readonly Removal[],
  timeoutMs: number,
): Promise<Result<readonly ForgetReport[]>> {
  const results: Result<readonly ForgetReport[]>[] = [];
  const named = removals.flatMap(({ targets }) => targets.map(({ member }) => member));
  for (const removal of removals)
    results.push(await forgetTargets(context, removal, named, timeoutMs));
  const [failure, ...others] = results.flatMap((each) => (each.ok ? [] : [each]));
  if (failure === undefined) return ok(results.flatMap((each) => (each.ok ? each.value : [])));
  if (others.length === 0) return failure;
  const messages = [failure, ...others].map(({ error }) => error.message);
  return refuse(failure.error.code, messages.join('\n'));
}

async function forgetTargets(
  context: CommandContext,
  { targets, request, revoker }: Removal,
  named: readonly string[],
  timeoutMs: number,
): Promise<Result<readonly ForgetReport[]>> {
  const { config } = context;
  const revoked = revoker && (await revokeUnstarted(context, request.member, revoker, timeoutMs));
  if (revoked?.ok === false) return revoked;
  const started = await callAgent(config.run, 'POST /v1/forget', request);
  if (!started.ok) return started;
  const reports: ForgetReport[] = [];
  for (const each of targets) {
    const done = await waitForForget(context, each.member, timeoutMs, request);
    if (!done.ok) return done;
    reports.push(done.value);
    const text = (report: ForgetReport): string =>
      request.now && each.isGone ? holdDownEndedText(report, named) : forgottenText(report);
    if (!config.json) printResult(context, done.value, text);
  }
  return ok(reports);
}

async function adviseReplacement({ config, io }: CallerContext): Promise<void> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const members = await callAgent(config.run, 'GET /v1/members');
  if (status.ok && members.ok)
    io.err(replacementHostAdvice(printable(members.value), status.value.member));
}

type ForgetOrders = Pick<CallArguments<'POST /v1/forget'>[0], 'order' | 'unsafe'>;

/**
 * Checks a `forget` and signs its orders before the prompt, so that the operator never confirms a command that must
 * fail.
 */
async function prepareOrders(
  context: CommandContext,
  targets: ForgetReports,
  durable: { readonly releaseDurable?: number },
): Promise<Result<ForgetOrders>> {
  const { yes = false, unsafe = false, now = false } = context.command.opts<Flags>();
  const [first] = targets;
  const quorumCheck = unsafe ? ok(undefined) : await checkQuorum(context, first);
  if (!quorumCheck.ok) return quorumCheck;
  const orders: Result<ForgetOrders> = unsafe
    ? await signForceForgetOrders(context, targets)
    : await signOrderIfKeyGiven(context, first.member, 'forget');
  if (!orders.ok) return orders;
  const signer = (orders.value.order ?? orders.value.unsafe?.orders[0])?.by;
  if (signer === undefined && (now || !first.isGone)) {
    const operatorCheck = await checkOperator(context, first);
    if (!operatorCheck.ok) return operatorCheck;
  }
  // With `--yes`, skip the other checks: there is no prompt, and the agent's own refusal is more complete.
  if (yes) return orders;
  const authorityCheck = unsafe ? await checkAuthority(context, signer) : ok(undefined);
  if (!authorityCheck.ok) return authorityCheck;
  const previewCheck = checkForgetPreview(targets, { unsafe, ...durable });
  return previewCheck.ok ? orders : previewCheck;
}

/** Signs an authority's orders to force-forget these members, with this node as the heir. */
async function signForceForgetOrders(
  context: CommandContext,
  targets: ForgetReports,
): Promise<
  Result<{ readonly unsafe: { readonly orders: readonly WithBase64Signature<GiveUpOrder>[] } }>
> {
  const signer = await loadAuthority(context, await forceForgetKeyPath(context));
  if (!signer.ok && signer.error.code === 'key-missing')
    return refuse('key-missing', `Nothing was changed. ${keyNeededAdvice}\n${keyLostAdvice()}`);
  if (!signer.ok) return signer;
  const status = await callAgent(context.config.run, 'GET /v1/status');
  if (!status.ok) return status;
  const { network, member: heir } = status.value;
  const { signGiveUp } = await import('@hedgerow/core/internal/entries');
  const orders = targets.map(({ member }) => signGiveUp(network, signer.value, { member, heir }));
  return ok({ unsafe: { orders: orders.map(encodeOrder) } });
}

async function fetchForgetPlans(
  context: CommandContext,
  members: readonly string[],
): Promise<Result<ForgetReports>> {
  const { wait, yes } = context.command.opts<Flags>();
  const plans: ForgetReport[] = [];
  for (const text of members) {
    const found = await findMemberToForget(context.config.run, text);
    if (!found.ok) return found;
    // Refuse before the wait, which can take minutes.
    if (wait && !yes && context.io.ask === undefined && !found.value.isGone)
      return noTerminalRefusal;
    const plan = await waitForContactExpiry(context, found.value);
    if (!plan.ok) return plan;
    plans.push(plan.value);
  }
  const [first, ...others] = plans;
  return first === undefined
    ? refuse('usage', 'Name a host: "hedgerow member ls" lists them.')
    : ok([first, ...others]);
}

async function waitForForget(
  context: CommandContext,
  member: string,
  timeoutMs: number,
  request: CallArguments<'POST /v1/forget'>[0],
): Promise<Result<ForgetReport>> {
  const { timeout, unsafe } = context.command.opts<Flags>();
  const awaitOutcome = (): Promise<Result<ForgetReport>> =>
    waitFor(
      () => callAgent(context.config.run, 'GET /v1/forget', { member }),
      ({ state }) => state !== 'running',
      timeoutMs,
    );
  const first = await awaitOutcome();
  if (!first.ok) return first;
  const last = await repeatWhileInContact(context, first.value, async () => {
    const started = await callAgent(context.config.run, 'POST /v1/forget', request);
    return started.ok ? awaitOutcome() : started;
  });
  if (!last.ok) return last;
  const report = last.value;
  if (report.state === 'refused') {
    const suffix = unsafe ? '' : ' Nothing was changed.';
    return refuse('refused', `${nameOrId(report)} was not forgotten: ${report.message}.${suffix}`);
  }
  if (report.state === 'running') {
    const detail = report.message ?? 'the other hosts have not answered yet';
    return refusal('timeout', 'forget', { timeout, detail });
  }
  return ok(report);
}

/** How long an agent may take to stop once its node has left. */
const agentExitTimeoutMs = 15_000;

const leftClusterText =
  'This host has left: other hosts own its address space, and its agent has stopped. You can remove its state directory';

const keyLossWarning =
  'No host keeps another copy, and you may need it to admit hosts, add pools or resolve disputes';

/** `hedgerow leave`: starts the leave, prints what it waits for, and returns once the agent has exited. */
export const leave: CommandSpec = {
  usage: 'leave [host]',
  help: 'hand over all address space of this host and stop its agent, or order another host to do so',
  setUp: (command) => {
    command.option(
      '--timeout <time>',
      'how long to wait until this host has left, such as 30s or 5m',
      '10m',
    );
    command.option(...releaseDurableFlag);
    command.option(
      '--force',
      'begin even if the host cannot finish now; it allocates nothing while it waits',
    );
    command.option('--yes', 'do not ask for confirmation on a terminal while containers run');
    addAuthorityOptions(
      command,
      'authority key that signs the order for another host; an operator host needs none',
    );
  },
  async run(context) {
    const { command } = context;
    const { timeout, force } = command.opts<{ timeout: string; force?: boolean }>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const [other] = command.args;
    const durable = parseReleaseDurable(context);
    if (!durable.ok) return durable;
    if (other !== undefined && 'releaseDurable' in durable.value)
      return refuse(
        'usage',
        `--release-durable works only on the host that leaves: run it on ${other}.`,
      );
    if (other !== undefined) return orderRemoteLeave(context, other);
    const leaveCheck = force
      ? ok(undefined)
      : await waitUntilAbleToLeave(context, 'leave', timeoutMs);
    // Ignore other errors here. If the agent itself fails, the request to leave reports that.
    if (!leaveCheck.ok && leaveCheck.error.code === 'cannot-leave') return leaveCheck;
    const rightsWarning = await lastOperatorWarning(context);
    const confirmation = await confirmLeave(context, rightsWarning);
    if (!confirmation.ok) return confirmation;
    const left = await leaveCluster(context, timeout, durable.value);
    if (!left.ok) return left;
    const keyFilePath = await storedKeyPath(context);
    return printResult(context, left.value, () =>
      keyFilePath === undefined
        ? `${leftClusterText}.`
        : `${leftClusterText}, but first copy the authority key ${keyFilePath} to a safe place. ${keyLossWarning}.`,
    );
  },
};

/** Makes this node leave without confirmation, and waits until its agent has exited. Prints only warnings and progress. */
export async function leaveCluster(
  context: CallerContext,
  timeout: string,
  durable: { readonly releaseDurable?: number },
): Promise<Result<LeaveReport>> {
  const { config, io } = context;
  const timeoutMs = parseDuration(timeout);
  if (timeoutMs === undefined) return badTimeout(timeout);
  const rightsWarning = await lastOperatorWarning(context);
  const started = await callAgent(config.run, 'POST /v1/leave', durable);
  if (!started.ok) return started;
  if (rightsWarning !== undefined) io.err(`warning: ${rightsWarning}`);
  const key = await storedKeyPath(context);
  if (key !== undefined) {
    io.err(`warning: ${key} is an authority key. Copy it to a safe place. ${keyLossWarning}.`);
  }
  const last = await followLeave(context, timeoutMs);
  if (!last.ok) return last;
  if (last.value.message !== undefined) return refuse('quarantined', last.value.message);
  // The agent cancels its leave if it becomes the last member. The repeated request returns its refusal.
  if (last.value.state === 'no') return leaveCluster(context, timeout, durable);
  if (last.value.state !== 'left') {
    return refusal('timeout', 'leave', { timeout });
  }
  if (!(await waitForAgentExit(config, agentExitTimeoutMs))) {
    io.err(
      'warning: the agent of this host is still running. Stop it before you start another one.',
    );
  }
  return last;
}

/** Orders another member to leave. Does not wait, because its containers may run for hours. */
async function orderRemoteLeave(context: CommandContext, text: string): Promise<Result<unknown>> {
  const { run } = context.config;
  const found = await callAgent(run, 'GET /v1/forget', { member: text });
  if (!found.ok) return found;
  const { member } = found.value;
  const order = await signOrderIfKeyGiven(context, member, 'leave');
  if (!order.ok) return order;
  const leaveCheck = await checkLeaveCanFinish(context, member);
  if (!leaveCheck.ok) return leaveCheck;
  const rightsWarning = await lastOperatorWarning(context, member);
  const confirmation = await confirmLeave(context, rightsWarning, member);
  if (!confirmation.ok) return confirmation;
  const response = await callAgent(run, 'POST /v1/members/leave', { member, ...order.value });
  if (!response.ok) return response;
  if (rightsWarning !== undefined) context.io.err(`warning: ${rightsWarning}`);
  return printResult(context, response.value, ({ name }) => {
    const who = name || shortId(member);
    return `${who} was ordered to leave. It allocates no new addresses, hands over its blocks as its containers end, and then stops.`;
  });
}

/**
 * Refuses to order a leave that could not finish. If the local agent fails, the check passes, because sending the order
 * then reports that failure.
 */
async function checkLeaveCanFinish(
  { config, command }: CommandContext,
  member: string,
): Promise<Result<void>> {
  if (command.opts<{ force?: boolean }>().force) return ok(undefined);
  const outageMembers = await readRoster(config.run);
  if (!outageMembers.ok) return ok(undefined);
  const leaveCheck = checkRemoteLeave(outageMembers.value, member);
  if (leaveCheck.ok) return leaveCheck;
  return refuse(
    leaveCheck.error.code,
    `${leaveCheck.error.message} Nothing was changed. With --force, it stops allocating now and leaves once that is possible.`,
  );
}

/**
 * Asks for confirmation on a terminal if containers run on the leaving member, by default this node. Scripts are never
 * asked. `rightsWarning` is the warning that no other member may admit or forget.
 */
async function confirmLeave(
  { config, command, io }: CommandContext,
  rightsWarning: string | undefined,
  member?: string,
): Promise<Result<void>> {
  if (io.ask === undefined || config.json || command.opts<{ yes?: boolean }>().yes === true)
    return ok(undefined);
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return status;
  // Skip the confirmation if the command will only wait for a leave in progress, or if the agent will refuse the leave.
  const needsNoPrompt = ['leaving', 'quarantined'].includes(status.value.state);
  if (member === undefined && (needsNoPrompt || status.value.peers.length === 0))
    return ok(undefined);
  const nodes = await callAgent(config.run, 'GET /v1/nodes');
  if (!nodes.ok) return nodes;
  const node = nodes.value.find((each) => each.member === (member ?? status.value.member));
  const usedCount = node?.told?.pools.reduce((sum, pool) => sum + pool.used, 0) ?? 0;
  if (node === undefined || usedCount === 0) return ok(undefined);
  // The count includes addresses that do not delay a leave, such as the tunnel's.
  if (member === undefined && (await hasNoContainers(config.run))) return ok(undefined);
  const who = nameOrId(node);
  io.err(
    `Containers on ${who} use ${plural(usedCount, 'address')}. Once it leaves, no container can start there, and it finishes only when ` +
      `these have stopped. This cannot be undone: the machine can return only as a new member.${rightsWarning === undefined ? '' : ` Also, ${rightsWarning}`}`,
  );
  return confirm(io, who);
}

/** A warning if the member, by default this node, is the last that may admit or forget. A failure here does not stop the leave. */
async function lastOperatorWarning(
  { config }: CallerContext,
  member?: string,
): Promise<string | undefined> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!status.ok || !members.ok) return undefined;
  return leaveWarning(members.value, member ?? status.value.member);
}

/** Waits until the agent has closed its API and its database, so that another can start. False after the timeout. */
async function waitForAgentExit(
  { run, state }: Pick<Config, 'run' | 'state'>,
  timeoutMs: number,
): Promise<boolean> {
  const { openState } = await import('../../member/store/index.ts');
  const hasEnded = async (): Promise<Result<boolean>> => {
    const answer = await callAgent(run, 'GET /v1/leave');
    if (answer.ok || answer.error.code !== 'agent-down') return ok(false);
    // Try to open the database, because its lock is the last thing that an exiting agent releases.
    const opened = openState(state);
    if (opened.ok) opened.value.store.close();
    return ok(opened.ok || opened.error.code !== 'storage-busy');
  };
  const last = await waitFor(hasEnded, (ended) => ended, timeoutMs);
  return last.ok && last.value;
}
