/** Passes a token to a node that is already a member, because it may have the only current addresses of the cluster. */
import { statSync } from 'node:fs';
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { ReconnectReport } from '../contract/tokens.ts';
import type { Agent, Log } from '../member/index.ts';
import { detach } from '../support/bugs.ts';
import { readInputText } from '../support/inputFile.ts';
import { retryAcrossRestart } from './agentCalls.ts';
import type { CallerContext } from './commands/types.ts';

/** How long to wait for an agent that has locked its database, but does not answer yet. */
const agentStartTimeoutMs = 30_000;
/** How often the agent reads the file of `--rejoin`, which Kubernetes replaces while it runs. */
const pollIntervalMs = 5_000;

/** Has the agent dial the token's addresses, now or at its next start. The node remains a member, so a failure is only a warning. */
export async function reconnectWithToken(
  { config, io }: CallerContext,
  token: string,
): Promise<void> {
  const result = await retryAcrossRestart(
    () => passTokenToAgent(config, token),
    agentStartTimeoutMs,
  );
  if (!result.ok) return io.err(`warning: the token was not used. ${result.error.message}`);
  const [failure] = result.value.failures;
  if (failure !== undefined) io.err(`warning: cannot reach a host of the token yet: ${failure}`);
}

async function passTokenToAgent(
  { run, state }: CallerContext['config'],
  token: string,
): Promise<Result<ReconnectReport>> {
  const answer = await callAgent(run, 'POST /v1/reconnect', { token });
  if (answer.ok || answer.error.code !== 'agent-down') return answer;
  const { reconnectAtStart } = await import('../member/index.ts');
  const stored = reconnectAtStart(state, token);
  return stored.ok ? ok({ failures: [] }) : stored;
}

/** Passes the token in a file to the agent, now and whenever it changes. Returns the function that ends this. */
export function watchTokenFile(agent: Agent, file: string, log: Log): () => void {
  let lastToken = '';
  async function pollTokenFile(): Promise<void> {
    const token = tokenOrEmpty(file);
    if (token === '' || token === lastToken) return;
    lastToken = token;
    const result = await agent.reconnect(token);
    if (!result.ok) log.warn({}, `cannot use the token in ${file}: ${result.error.message}`);
  }
  detach(pollTokenFile());
  const timer = setInterval(() => detach(pollTokenFile()), pollIntervalMs).unref();
  return () => clearInterval(timer);
}

function tokenOrEmpty(file: string): string {
  try {
    // Reading a pipe would block the agent.
    return statSync(file).isFile() ? readInputText(file, 'token') : '';
  } catch {
    // A member needs no token, so the file may be missing.
    return '';
  }
}
