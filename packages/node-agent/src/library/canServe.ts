/** Tries the ports and the socket of a new member before it joins. A failure afterwards would leave a member that never ran. */
import { once } from 'node:events';
import { createServer, type ListenOptions } from 'node:net';
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { defaultListen } from '../member/transport/agentAddress.ts';
import { parseEndpoint } from '../support/listen.ts';
import { createSocketDir } from '../support/socketDir.ts';
import type { Settings } from './options.ts';
import { listenOptionsOf } from './soleFounder.ts';

/** Codes: `listen-failed`, `http`, `socket`. */
export async function checkCanServe({ agent, invitation }: Settings): Promise<Result<void>> {
  const { listen = defaultListen, http, api, runDir = defaultRunDir } = agent;
  // A founder leaves no member behind in another's list, and a listed replica listens before it joins.
  const listenCheck = invitation === undefined ? ok(undefined) : await checkCanListen(listen);
  if (!listenCheck.ok) return listenCheck;
  const httpProblem = http === undefined ? undefined : await bindProblem(parseEndpoint(http));
  if (httpProblem !== undefined)
    return refuse(
      'http',
      `Cannot serve health checks on ${http}: ${httpProblem}. Choose a free port of this host with \`http\`.`,
    );
  return api ? createSocketDir(runDir) : ok(undefined);
}

/** One address is enough, as on a host without IPv6. */
async function checkCanListen(listen: readonly string[]): Promise<Result<void>> {
  let problem: string | undefined;
  for (const address of listen) {
    const found = await bindProblem(listenOptionsOf(address));
    if (found === undefined) return ok(undefined);
    problem ??= found;
  }
  if (problem === undefined) return ok(undefined);
  return refuse(
    'listen-failed',
    `Cannot listen on ${listen.join(', ')}, so this member has not joined: ${problem}. Choose a free port of this host with \`listen\`.`,
  );
}

async function bindProblem(options: ListenOptions): Promise<string | undefined> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen({ ...options, exclusive: true }), 'listening');
    await once(server.close(), 'close');
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
