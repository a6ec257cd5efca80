/** Checks that the cluster has a sponsor to admit nodes, before a command creates a token or lets a member leave. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import type { Role } from '@hedgerow/core/internal/entries';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import { nameOrId } from '../support/text.ts';

/** How often to ask before concluding that no sponsor answers. A busy sponsor may miss one request. */
const maxAttempts = 3;
const maxQueriedSponsors = 8;

/**
 * Refuses to create a token that names no particular node if no sponsor answers now. An authority can sign such a token
 * on any member, but only a sponsor can admit with it. If no sponsor is left at all, the agent itself refuses. Codes:
 * `not-allowed`, and those of the agent.
 */
export async function checkSomeSponsorAnswers(
  run: string,
  self: MemberId,
  role: Role,
): Promise<Result<void>> {
  const members = await callAgent(run, 'GET /v1/members');
  if (!members.ok) return members;
  const sponsors = members.value.filter((each) => !each.isGone && mayAdmit(each, role));
  if (sponsors.length === 0 || sponsors.some(({ member }) => member === self)) return ok(undefined);
  const queriedSponsors = sponsors
    .toSorted((a, b) => +b.connected - +a.connected)
    .slice(0, maxQueriedSponsors);
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const nodes = await callAgent(run, 'GET /v1/nodes');
    if (!nodes.ok) return nodes;
    const sponsorNodes = nodes.value.filter((node) =>
      queriedSponsors.some(({ member }) => member === node.member),
    );
    if (sponsorNodes.some(({ told }) => told !== undefined)) return ok(undefined);
    // In a large cluster, request the alarms of unconnected sponsors, only to make the agent connect to them.
    const unconnected = sponsorNodes.filter(({ state }) => state === 'apart');
    await Promise.all(
      unconnected.map(({ member }) => callAgent(run, 'GET /v1/node/alarms', { member })),
    );
  }
  const promotionHint =
    role === 'member'
      ? `, or first make this host an operator with "${promotionCommand(self)}"`
      : '';
  return refuse(
    'not-allowed',
    `This token would not work: no host that may admit a host as ${role} answers (${queriedSponsors.map(nameOrId).join(', ')}). ` +
      `Add --for with the id that "hedgerow key" prints on the new host${promotionHint}. Nothing was changed.`,
  );
}

/** True if this member may admit a node in the role `admittedRole`. Only a founder admits sponsors and operators. */
function mayAdmit({ role, by }: MemberReport, admittedRole: Role): boolean {
  return admittedRole === 'member' ? role !== 'member' : by === undefined;
}

/** Returns a warning, with a remedy, if no other member could admit or forget nodes once this member has left. */
export function leaveWarning(
  members: readonly MemberReport[],
  leaving: MemberId,
): string | undefined {
  const leaver = members.find(({ member }) => member === leaving);
  const others = members.filter(
    ({ member, name, isGone }) => member !== leaving && !isGone && name !== '',
  );
  const successor = others.find(({ connected }) => connected) ?? others[0];
  if (leaver === undefined || successor === undefined) return undefined;
  const isLastSponsor = leaver.role !== 'member' && others.every(({ role }) => role === 'member');
  const isLastOperator =
    leaver.role === 'operator' && others.every(({ role }) => role !== 'operator');
  if (!isLastSponsor && !isLastOperator) return undefined;
  const lostRightsText = [isLastSponsor && 'admit hosts', isLastOperator && 'forget hosts']
    .filter(Boolean)
    .join(' and ');
  const tokenWarning = isLastSponsor ? ' Once it has left, no token works.' : '';
  return `${nameOrId(leaver)} is the only host that may ${lostRightsText}.${tokenWarning} To make ${nameOrId(successor)} an operator, run "${promotionCommand(successor.member)}" there.`;
}
