/** `hedgerow rejoin TOKEN`: the way back of a machine that was forgotten, or has left. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { askAgent } from '../../api/index.ts';
import { nodeOptions } from '../../config/index.ts';
import type { Status } from '../../report/index.ts';
import { say } from '../answer.ts';
import { givenToken, tokenOptions } from '../givenToken.ts';
import { untilJoined, waitMsOf, waitOption } from '../untilJoined.ts';
import { ignoreLiveOption } from './init.ts';
import { otherCluster, revokedText, sayJoined } from './join.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const leavingText =
  'This node is leaving its cluster, and its agent stops once others have all that it owns: "hedgerow status" shows what it waits for. Say this again after that.';

/** May be said at each start of a machine: a member that lives is left alone. */
export const rejoin: CommandSpec = {
  usage: 'rejoin [token]',
  help: 'make a node that was forgotten, or has left, a new member: its old state goes aside (-: read the token from standard input)',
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
    const status = await askAgent<Status>(config.run, '/v1/status');
    if (status.ok) {
      if (status.value.state === 'leaving') return refuse('leaving', leavingText);
      const other = await otherCluster(context, status.value.network, token);
      return other ?? sayRunning(context, status.value);
    }
    const { joinAnew, memberIn } = await import('../../agent/index.ts');
    const { state: stateDir, run: runDir } = config;
    const there = memberIn({ stateDir, runDir, ends: ['left', 'forgotten'] });
    if (!there.ok) return there;
    if (there.value?.end === 'revoked') return refuse('revoked', revokedText);
    if (there.value !== undefined) {
      const other = await otherCluster(context, there.value.network, token);
      return other ?? sayWell(context, there.value);
    }
    const { checkBeforeJoin } = await import('../earlierCluster.ts');
    const born = await untilJoined({
      token: async () => (tokenFile === undefined ? token : givenToken(command, io)),
      isFile: tokenFile !== undefined,
      join: async (text) => {
        const clear = checkBeforeJoin(context, text);
        return clear.ok ? joinAnew({ stateDir, token: text }) : clear;
      },
      tell: (why) => io.err(`Not yet, trying for ${wait}: ${why}`),
      waitMs: waitMs.value,
    });
    return born.ok ? sayJoined(context, born.value) : born;
  },
};

/** Before anything is moved: who mistyped it has changed nothing. One that is not there yet may come. */
async function checkToken(token: Result<string>, mayCome: boolean): Promise<Result<unknown>> {
  if (!token.ok) return mayCome && token.error.code === 'token-file' ? ok(undefined) : token;
  const { decodeToken } = await import('../../token/index.ts');
  return decodeToken(token.value);
}

/** What can be done beside an agent: nothing, which is right where its node is well. */
function sayRunning(context: CommandContext, { member, network, alarms }: Status): Result<unknown> {
  const end = alarms.find(({ code }) => code === 'forgotten' || code === 'revoked');
  if (end?.code === 'revoked') return refuse('revoked', revokedText);
  if (alarms.some(({ code }) => code === 'rolled-back'))
    return refuse('rolled-back', wentBack(member));
  if (end === undefined) return sayWell(context, { member, network });
  return refuse(
    'agent-runs',
    `The agent of this node still runs, and says: ${end.message}. Stop it, then say this again. An agent that is started with ` +
      '--rejoin does all that by itself.',
  );
}

/** To somebody whose node has the disk of an earlier time, and was not forgotten. */
function wentBack(member: string): string {
  return (
    `The disk of this node went back in time, and nobody forgot it yet. Stop its agent, move its state directory away, say "hedgerow join" with a ` +
    `new token, and "hedgerow forget ${member} --unsafe" on another member.`
  );
}

function sayWell(
  context: CommandContext,
  { member, network }: Pick<Status, 'member' | 'network'>,
): Result<unknown> {
  return say(
    context,
    { member, network },
    () => `This node is a member, and nobody forgot it as far as it knows: ${member}`,
  );
}
