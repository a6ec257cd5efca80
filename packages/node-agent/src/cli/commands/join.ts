/** `hedgerow join TOKEN`: makes this node a member. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import { callAgent } from '../../api/index.ts';
import { startAdvice } from '../agentCommand.ts';
import { say } from '../answer.ts';
import { nodeOptions } from '../config/index.ts';
import { givenToken, tokenOptions } from '../givenToken.ts';
import { surroundingsOf } from '../surroundings.ts';
import { untilJoined, waitMsOf, waitOption } from '../untilJoined.ts';
import { ignoreLiveOption } from './init.ts';
import type { CommandContext, CommandSpec } from './types.ts';

interface Flags {
  readonly ifNeeded?: boolean;
  readonly wait: string;
  readonly tokenFile?: string;
}

interface Member {
  readonly member: MemberId;
  readonly network: NetworkId;
}

/** Needs a member that answers at the token's addresses. */
export const join: CommandSpec = {
  usage: 'join [token]',
  help: 'join a cluster with a token; pass - to read the token from standard input',
  options: nodeOptions,
  setUp: (command) => {
    tokenOptions(command);
    command.option('--if-needed', 'succeed without changes if this node is already a member');
    waitOption(command);
    ignoreLiveOption(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const { ifNeeded = false, tokenFile } = command.opts<Flags>();
    const waitMs = waitMsOf(command);
    if (!waitMs.ok) return waitMs;
    const known = ifNeeded ? await memberHere(context) : ok(undefined);
    if (!known.ok) return known;
    if (known.value !== undefined) return sayKnown(context, known.value);
    const { joinAnew, joinCluster } = await import('../../agent/index.ts');
    const { checkBeforeJoin } = await import('../earlierCluster.ts');
    const joins = ifNeeded ? joinAnew : joinCluster;
    const born = await untilJoined({
      token: () => givenToken(command, io),
      isFile: tokenFile !== undefined,
      join: async (token) => {
        const clear = checkBeforeJoin(context, token);
        return clear.ok ? joins({ stateDir: config.state, token }) : clear;
      },
      ...(ifNeeded ? { known: () => memberHere(context) } : {}),
      tell: (why) => io.err(`Cannot join yet, retrying: ${why}`),
      waitMs: waitMs.value,
    });
    return born.ok ? sayJoined(context, born.value) : born;
  },
};

/** Says that this node is a member from now on, and how it is started. */
export function sayJoined(context: CommandContext, born: Member): Result<unknown> {
  const { start, routes } = startAdvice(context.command, surroundingsOf(context.io.env));
  return say(
    context,
    born,
    ({ member, network }) => `This node is now a member.
  member   ${member}
  cluster  ${network}
  state    ${context.config.state}

Start it:  ${start}
           ${routes}`,
  );
}

/**
 * By the word of the agent, or of the state directory while that is stopped. One that has left is none: whoever says `join` once
 * more wants it back.
 */
export async function memberHere({ config }: CommandContext): Promise<Result<Member | undefined>> {
  const status = await callAgent(config.run, 'GET /v1/status');
  if (status.ok) {
    const isRevoked = status.value.alarms.some(({ code }) => code === 'revoked');
    return isRevoked ? refuse('revoked', revokedText) : status;
  }
  const { memberIn } = await import('../../agent/index.ts');
  const there = memberIn({ stateDir: config.state, runDir: config.run, ends: ['left'] });
  return there.ok && there.value?.end === 'revoked' ? refuse('revoked', revokedText) : there;
}

/** To somebody who wants to bring back what an authority took out. */
export const revokedText: string =
  'An authority revoked this node, so it cannot rejoin with its old key. To admit it again, move its state directory away ' +
  'and run "hedgerow join" with a new token. Nothing was changed.';

/** A token that is at hand must be of the same cluster: else somebody thinks that this node is elsewhere. */
async function sayKnown(context: CommandContext, known: Member): Promise<Result<unknown>> {
  const { command, io } = context;
  const { member, network } = known;
  const token = await givenToken(command, io);
  if (!token.ok && token.error.code === 'usage') return token;
  const other = await otherCluster(context, network, token);
  if (other !== undefined) return other;
  return say(context, { member, network }, () => `This node is already a member: ${member}`);
}

/** The refusal for a token of a cluster that this node does not belong to. */
export async function otherCluster(
  { config }: CommandContext,
  network: NetworkId,
  token: Result<string>,
): Promise<ReturnType<typeof refuse> | undefined> {
  const { decodeToken } = await import('../../identity/token/index.ts');
  const read = token.ok ? decodeToken(token.value) : token;
  if (!read.ok || read.value.invitation.network === network) return undefined;
  return refuse(
    'other-network',
    `This node is a member of another cluster (${network}), so it cannot use this token. Nothing was changed. To change clusters, ` +
      `run "hedgerow leave", move ${config.state} away, and join again.`,
  );
}
