/** `hedgerow rejoin TOKEN`: the way back of a machine that was forgotten, has left, or has a damaged database. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import type { Status } from '../../contract/status.ts';
import type { DamagedState } from '../../store/index.ts';
import { say } from '../answer.ts';
import { nodeOptions } from '../config/index.ts';
import { givenToken, tokenOptions } from '../givenToken.ts';
import { untilJoined, waitMsOf, waitOption } from '../untilJoined.ts';
import { ignoreLiveOption } from './init.ts';
import { otherCluster, revokedText, sayJoined } from './join.ts';
import type { CommandContext, CommandSpec } from './types.ts';

/** May be said at each start of a machine: a member that lives is left alone. */
export const rejoin: CommandSpec = {
  usage: 'rejoin [token]',
  help: 'join as a new member after forget, leave or damage to the database, and archive the old state; pass - to read the token from standard input',
  options: nodeOptions,
  setUp: (command) => {
    tokenOptions(command);
    waitOption(command);
    ignoreLiveOption(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const waitMs = waitMsOf(command);
    if (!waitMs.ok) return waitMs;
    const { wait, tokenFile } = command.opts<{ wait: string; tokenFile?: string }>();
    const token = await givenToken(command, io);
    const usable = await checkToken(token, waitMs.value > 0);
    if (!usable.ok) return usable;
    const status = await callAgent(config.run, 'GET /v1/status');
    if (status.ok) {
      if (status.value.state === 'leaving') return refusal('leaving', 'rejoin', {});
      const other = await otherCluster(context, status.value.network, token);
      return other ?? sayRunning(context, status.value);
    }
    const { joinAnew, memberIn } = await import('../../agent/index.ts');
    const { state: stateDir, run: runDir } = config;
    const there = memberIn({ stateDir, runDir, ends: ['left', 'forgotten', 'damaged'] });
    if (!there.ok) return there;
    if (there.value?.end === 'revoked') return refuse('revoked', revokedText);
    if (there.value !== undefined) {
      const other = await otherCluster(context, there.value.network, token);
      return other ?? sayWell(context, there.value);
    }
    const { damagedState } = await import('../../store/index.ts');
    const damaged = damagedState(stateDir);
    const { checkBeforeJoin } = await import('../earlierCluster.ts');
    const born = await untilJoined({
      token: async () => (tokenFile === undefined ? token : givenToken(command, io)),
      isFile: tokenFile !== undefined,
      join: async (text) => {
        const clear = checkBeforeJoin(context, text);
        return clear.ok ? joinAnew({ stateDir, token: text }) : clear;
      },
      tell: (why) => io.err(`Cannot join yet, retrying for ${wait}: ${why}`),
      waitMs: waitMs.value,
    });
    if (born.ok && damaged !== undefined) io.err(`warning: ${damagedText(damaged)}`);
    return born.ok ? sayJoined(context, born.value) : born;
  },
};

function damagedText({ member, folder }: DamagedState): string {
  return `the damaged state is kept in ${folder}. The old member owns its address space until you run "hedgerow forget ${member}" on an operator node.`;
}

/** Before anything is moved: who mistyped it has changed nothing. One that is not there yet may come. */
async function checkToken(token: Result<string>, mayCome: boolean): Promise<Result<unknown>> {
  if (!token.ok) return mayCome && token.error.code === 'token-file' ? ok(undefined) : token;
  const { decodeToken } = await import('../../identity/token/index.ts');
  return decodeToken(token.value);
}

/** What can be done beside an agent: nothing, which is right where its node is well. */
function sayRunning(context: CommandContext, { member, network, alarms }: Status): Result<unknown> {
  const end = alarms.find(({ code }) => code === 'forgotten' || code === 'revoked');
  if (end?.code === 'revoked') return refuse('revoked', revokedText);
  if (alarms.some(({ code }) => code === 'rolled-back'))
    return refusal('rolled-back', 'rejoin', { member });
  if (end === undefined) return sayWell(context, { member, network });
  return refusal('agent-runs', 'rejoin', { detail: end.message });
}

function sayWell(
  context: CommandContext,
  { member, network }: Pick<Status, 'member' | 'network'>,
): Result<unknown> {
  return say(
    context,
    { member, network },
    () => `This node is still a member and has no record of being forgotten: ${member}`,
  );
}
