/** `hedgerow leave`: takes this node, or another one, out of the cluster for good. */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { identityOf, refusal } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import type { LeaveReport } from '../../contract/departures.ts';
import { plural, shortId } from '../../support/text.ts';
import { say } from '../answer.ts';
import { withAuthorityKey } from '../authority.ts';
import { parseDuration } from '../config/index.ts';
import { confirm } from '../confirm.ts';
import { orderOf } from '../order.ts';
import { leaveWarning } from '../sponsors.ts';
import { untilEnded } from '../untilEnded.ts';
import { badTimeout, waitFor } from '../waitFor.ts';
import type { CommandContext, CommandSpec } from './types.ts';

/** How long an agent may take to stop once its node has left. */
const endingMs = 15_000;

const leftText =
  'This node has left: other members own its address space, and its agent has stopped. You can remove its state directory';

/** The key of an authority, where one lies in the state directory: whoever leaves removes that next. */
async function keyLeftIn({ config }: CommandContext): Promise<string | undefined> {
  const { authorityKeyPath } = await import('../../agent/index.ts');
  const path = authorityKeyPath(config.state);
  return existsSync(path) ? path : undefined;
}

const withoutKey =
  'No node keeps another copy, and you may need it to admit members, add pools or resolve disputes';

/** Starts it, tells what it waits for, and ends when the node has left and its agent has ended. */
export const leave: CommandSpec = {
  usage: 'leave [member]',
  help: 'hand over all address space of this node and stop its agent, or order another member to do so',
  options: [],
  setUp: (command) => {
    command.option(
      '--timeout <time>',
      'how long to wait until this node has left, such as 30s or 5m',
      '10m',
    );
    command.option('--yes', 'do not ask for confirmation on a terminal while containers run');
    withAuthorityKey(
      command,
      'authority key that signs the order for another member; an operator node needs none',
    );
  },
  async run(context) {
    const { config, command, io } = context;
    const { timeout } = command.opts<{ timeout: string }>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const [other] = command.args;
    if (other !== undefined) return leaveThere(context, other);
    const lost = await rightsLost(context);
    const meant = await confirmLeave(context, lost);
    if (!meant.ok) return meant;
    const begun = await callAgent(config.run, 'POST /v1/leave');
    if (!begun.ok) return begun;
    if (lost !== undefined) io.err(`warning: ${lost}`);
    const key = await keyLeftIn(context);
    if (key !== undefined) {
      io.err(`warning: ${key} is an authority key. Copy it to a safe place. ${withoutKey}.`);
    }
    const last = await waitFor(progress(context), hasEnded, timeoutMs);
    if (!last.ok) return last;
    if (last.value.message !== undefined) return refuse('quarantined', last.value.message);
    if (last.value.state !== 'left') {
      return refusal('timeout', 'leave', { timeout });
    }
    if (!(await untilEnded(config, endingMs))) {
      io.err(
        'warning: the agent of this node is still running. Stop it before you start another one.',
      );
    }
    return say(context, last.value, () =>
      key === undefined
        ? `${leftText}.`
        : `${leftText}, but first copy the authority key ${key} to a safe place. ${withoutKey}.`,
    );
  },
};

/** Passes the word on, and does not wait: that node may go on for hours, until its containers have ended. */
async function leaveThere(context: CommandContext, text: string): Promise<Result<unknown>> {
  const { run } = context.config;
  const found = await callAgent(run, 'GET /v1/forget', { member: text });
  if (!found.ok) return found;
  const { member } = found.value;
  const order = await orderOf(context, member, 'leave');
  if (!order.ok) return order;
  const lost = await rightsLost(context, member);
  const meant = await confirmLeave(context, lost, member);
  if (!meant.ok) return meant;
  const asked = await callAgent(run, 'POST /v1/members/leave', { member, ...order.value });
  if (!asked.ok) return asked;
  if (lost !== undefined) context.io.err(`warning: ${lost}`);
  return say(context, asked.value, ({ name }) => {
    const who = name || shortId(member);
    return `${who} was ordered to leave. It allocates no new addresses, hands over its blocks as its containers end, and then stops.`;
  });
}

/** Asks on a terminal if containers run on the member, by default this node. Scripts are never asked. `lost`: see `rightsLost`. */
async function confirmLeave(
  { config, command, io }: CommandContext,
  lost: string | undefined,
  member?: string,
): Promise<Result<void>> {
  if (io.ask === undefined || config.json || command.opts<{ yes?: boolean }>().yes === true)
    return ok(undefined);
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return status;
  // The command then only waits, or is refused.
  const isSettled = ['leaving', 'quarantined'].includes(status.value.state);
  if (member === undefined && (isSettled || status.value.peers.length === 0)) return ok(undefined);
  const nodes = await callAgent(config.run, 'GET /v1/nodes');
  if (!nodes.ok) return nodes;
  const node = nodes.value.find((each) => each.member === (member ?? status.value.member));
  const used = node?.told?.pools.reduce((sum, pool) => sum + pool.used, 0) ?? 0;
  if (node === undefined || used === 0) return ok(undefined);
  const who = node.name || shortId(node.member);
  io.err(
    `Containers on ${who} use ${plural(used, 'address')}. Once it leaves, no container can start there, and it finishes only when ` +
      `these have stopped. This cannot be undone: the machine can return only as a new member.${lost === undefined ? '' : ` Also, ${lost}`}`,
  );
  return confirm(io, who);
}

/** A warning if the member, by default this node, is the last that may admit or forget. A failure here does not stop the leave. */
async function rightsLost(
  { config }: CommandContext,
  member?: string,
): Promise<string | undefined> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!status.ok || !members.ok) return undefined;
  return leaveWarning(members.value, member ?? status.value.member);
}

function hasEnded({ state }: LeaveReport): boolean {
  return state === 'left' || state === 'quarantined';
}

/** Asks how far it is, and tells each thing that is waited for once, however its counts change. */
function progress({ config, io }: CommandContext): () => Promise<Result<LeaveReport>> {
  const told = new Set<string>();
  return async () => {
    const answer = await callAgent(config.run, 'GET /v1/leave');
    for (const each of answer.ok ? answer.value.waiting : []) {
      const about = identityOf(each);
      if (!told.has(about)) io.err(`waiting: ${each.message}`);
      told.add(about);
    }
    return answer;
  };
}
