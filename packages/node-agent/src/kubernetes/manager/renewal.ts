/** When and how the join token of a Kubernetes cluster is replaced. */
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { waitFor } from '../../cli/agentCalls.ts';
import { createAdmission, publishEntries } from '../../cli/authority.ts';
import type { CommandContext } from '../../cli/commands/types.ts';
import type { MemberReport } from '../../contract/members.ts';

interface Token {
  /** Where a joining node looks for a sponsor. Each address ends in that sponsor's id. */
  readonly dial: readonly string[];
  readonly invitation: { readonly expiresAtMs: number };
}

const hourMs = 3_600_000;
/** A new token names this many sponsors beside the node that creates it. */
const maxOtherSponsors = 3;

/**
 * True if the token is an hour old or past half its lifetime, or if a new token would name more reachable sponsors.
 * Renewal thus lets nodes join while any single node is off. `others` are all members but this node.
 */
export function isRenewalDue(
  { dial, invitation }: Token,
  others: readonly Pick<MemberReport, 'member' | 'name' | 'role' | 'connected' | 'isGone'>[],
  ttlMs: number,
  nowMs: number,
): boolean {
  if (invitation.expiresAtMs - nowMs < ttlMs - Math.min(hourMs, ttlMs / 2)) return true;
  // Skip members without a name, because they have not announced their addresses yet.
  const sponsors = others.filter(
    ({ role, connected, isGone, name }) => role !== 'member' && connected && !isGone && name !== '',
  );
  const tokenSponsors = sponsors.filter(({ member }) =>
    dial.some((address) => address.endsWith(member)),
  );
  return tokenSponsors.length < Math.min(maxOtherSponsors, sponsors.length);
}

/** True if every sponsor in the token is unreachable, as when this node is the last one left. */
export function allSponsorsUnreachable(
  { dial }: Token,
  members: readonly Pick<MemberReport, 'member' | 'connected'>[],
): boolean {
  const unreachable = members.filter(({ connected }) => !connected);
  return dial.every((address) => unreachable.some(({ member }) => address.endsWith(member)));
}

/** True if the token has none of the current addresses of a reachable sponsor, as after that node has booted with others. */
export function hasMovedSponsor(
  { dial }: Token,
  members: readonly Pick<MemberReport, 'member' | 'connected' | 'dial'>[],
): boolean {
  const hostOf = (address: string): string | undefined => address.split('/')[2];
  return members.some(({ member, connected, dial: current = [] }) => {
    const tokenHosts = dial.filter((address) => address.endsWith(member)).map(hostOf);
    if (!connected || tokenHosts.length === 0 || current.length === 0) return false;
    return !current.some((address) => tokenHosts.includes(hostOf(address)));
  });
}

/** How long to wait for an agent that was started at the same time as this command. */
const agentStartTimeoutMs = 120_000;

/**
 * Has this node's agent create a join token. With the authority key, it first makes every plain member an operator, so
 * that admitting and forgetting depend on no single node. Codes: those of the agent.
 */
export async function renewedToken(
  { config }: CommandContext,
  { ttlMs, authorityKey }: { readonly ttlMs: number; readonly authorityKey: string | undefined },
): Promise<Result<string>> {
  const status = await waitFor(
    async () => ok(await callAgent(config.run, 'GET /v1/status')),
    (answer) => answer.ok || answer.error.code !== 'agent-down',
    agentStartTimeoutMs,
  );
  if (!status.ok) return status;
  if (!status.value.ok) return status.value;
  const promoted =
    authorityKey === undefined
      ? ok(undefined)
      : await promoteAllMembers(config, status.value.value.network, authorityKey);
  if (!promoted.ok) return promoted;
  const ttlSeconds = Math.floor(ttlMs / 1000);
  const created = await callAgent(config.run, 'POST /v1/tokens', { ttlSeconds });
  return created.ok ? ok(created.value.token) : created;
}

/** Makes every plain member an operator. Codes: those of the key file and of the agent. */
export async function promoteAllMembers(
  config: CommandContext['config'],
  network: string,
  authorityKey: string,
): Promise<Result<unknown>> {
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!members.ok) return members;
  const plainMembers = members.value.filter(({ role, isGone }) => role === 'member' && !isGone);
  if (plainMembers.length === 0) return ok(undefined);
  const { loadAuthorityKey, signerOf } = await import('../../member/identity/keys/index.ts');
  const key = loadAuthorityKey(authorityKey);
  if (!key.ok) return key;
  const signer = signerOf(key.value);
  const entries = await Promise.all(
    plainMembers.map(({ member }) =>
      createAdmission(signer, { network, member, role: 'operator' }),
    ),
  );
  return publishEntries(config, entries);
}
