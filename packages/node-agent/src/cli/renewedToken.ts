/**
 * A new token for all nodes, made by the agent of this one. With the key of the authority at hand every member is made an operator
 * first: then each may let in others and have a dead one forgotten, and no node is special, not even the one that was first.
 */
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import { admission } from './admission.ts';
import { publish } from './authority.ts';
import type { CommandContext } from './commands/types.ts';
import { waitFor } from './waitFor.ts';

/** An agent that was started with this command may take so long until it answers. */
const patienceMs = 120_000;

/** Codes: those of the agent. */
export async function renewedToken(
  { config }: CommandContext,
  { ttlMs, authorityKey }: { readonly ttlMs: number; readonly authorityKey: string | undefined },
): Promise<Result<string>> {
  const status = await waitFor(
    async () => ok(await callAgent(config.run, 'GET /v1/status')),
    (answer) => answer.ok || answer.error.code !== 'agent-down',
    patienceMs,
  );
  if (!status.ok) return status;
  if (!status.value.ok) return status.value;
  const promoted =
    authorityKey === undefined
      ? ok(undefined)
      : await promoteAll(config, status.value.value.network, authorityKey);
  if (!promoted.ok) return promoted;
  const ttlSeconds = Math.floor(ttlMs / 1000);
  const made = await callAgent(config.run, 'POST /v1/tokens', { ttlSeconds });
  return made.ok ? ok(made.value.token) : made;
}

/** Makes every plain member an operator. Codes: those of the key file and of the agent. */
export async function promoteAll(
  config: CommandContext['config'],
  network: string,
  authorityKey: string,
): Promise<Result<unknown>> {
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!members.ok) return members;
  const plain = members.value.filter(({ role, isGone }) => role === 'member' && !isGone);
  if (plain.length === 0) return ok(undefined);
  const { loadAuthorityKey, signerOf } = await import('../identity/keys/index.ts');
  const key = loadAuthorityKey(authorityKey);
  if (!key.ok) return key;
  const signer = signerOf(key.value);
  const entries = await Promise.all(
    plain.map(({ member }) => admission(signer, { network, member, role: 'operator' })),
  );
  return publish(config, entries);
}
