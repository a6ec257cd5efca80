/**
 * An agent that brings its node back: `--rejoin FILE`. Once the cluster has forgotten the node and no container here has an address
 * of it any more, the agent ends, and its next start joins as a new member. So whoever starts agents has nothing else to do.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../agent/index.ts';
import type { Config } from './config/index.ts';
import { tokenFrom } from './givenToken.ts';
import type { Io } from './io.ts';
import { untilJoined } from './untilJoined.ts';

/** Between two looks at the containers of a node that was forgotten. */
const lookMs = 2_000;
/** Whoever starts agents tries again after that. */
const waitMs = 600_000;

/** Before a start: joins where there is no member that lives. One whose containers live goes on as it is, and says so. */
export async function joinAgain({ rejoin, state, run }: Config, io: Io): Promise<Result<unknown>> {
  const { finishReplacing, joinAnew, memberIn } = await import('../agent/index.ts');
  if (rejoin === undefined) return finishReplacing(state);
  const there = memberIn({ stateDir: state, runDir: run, ends: ['forgotten'] });
  if (!there.ok) return there.error.code === 'in-use' ? ok(undefined) : there;
  if (there.value !== undefined) return ok(undefined);
  const { checkBeforeJoin } = await import('./earlierCluster.ts');
  return untilJoined({
    token: () => tokenFrom({ word: undefined, file: rejoin }, io),
    isFile: true,
    join: async (token) => {
      const clear = checkBeforeJoin({ config: { run, state } }, token);
      return clear.ok ? joinAnew({ stateDir: state, token }) : clear;
    },
    tell: (why) => io.err(`Cannot join yet, retrying for ${waitMs / 60_000}m: ${why}`),
    waitMs,
  });
}

/** Resolves when the node was forgotten and its last container has ended; never where nobody wants it back. */
export function untilFree(running: Agent, { rejoin, run }: Config): Promise<'forgotten'> {
  return new Promise((resolve) => {
    if (rejoin === undefined) return;
    let timer: NodeJS.Timeout | undefined;
    running.on('alarm', async ({ code }) => {
      if (code !== 'forgotten' || timer !== undefined) return;
      const { livingHere } = await import('../agent/index.ts');
      timer ??= setInterval(() => {
        if (livingHere({ runDir: run }).length > 0) return;
        clearInterval(timer);
        resolve('forgotten');
      }, lookMs);
      timer.unref();
    });
  });
}

/** What an agent ends with then: supervisors start again what failed. */
export const forgottenEnd: Result<never> = refuse(
  'forgotten',
  'The cluster has forgotten this node, and no container uses its addresses any more. The next start makes it a new member.',
);
