/** Checks that the cluster has a sponsor to admit nodes, before a command creates a token or lets a member leave. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Role } from '@hedgerow/core/entries';
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import { nameOrId } from '../support/text.ts';

/** How often to ask before concluding that no sponsor answers. A busy sponsor may miss one request. */
const tries = 3;
const maxQueried = 8;

/**
 * Refuses to create a token that names no particular node if no sponsor answers now. An authority can sign such a token
 * on any member, but only a sponsor can admit with it. If no sponsor is left at all, the agent itself refuses. Codes:
 * `not-allowed`, and those of the agent.
 */
export async function checkSponsorAnswers(
  run: string,
  self: MemberId,
  role: Role,
): Promise<Result<void>> {
  const members = await callAgent(run, 'GET /v1/members');
  if (!members.ok) return members;
  const able = members.value.filter((each) => !each.isGone && mayAdmit(each, role));
  if (able.length === 0 || able.some(({ member }) => member === self)) return ok(undefined);
  const queried = able.toSorted((a, b) => +b.connected - +a.connected).slice(0, maxQueried);
  for (let tried = 0; tried < tries; tried++) {
    const nodes = await callAgent(run, 'GET /v1/nodes');
    if (!nodes.ok) return nodes;
    const theirs = nodes.value.filter((node) =>
      queried.some(({ member }) => member === node.member),
    );
    if (theirs.some(({ told }) => told !== undefined)) return ok(undefined);
    // In a large cluster, request the alarms of unconnected sponsors, only to make the agent connect to them.
    const apart = theirs.filter(({ state }) => state === 'apart');
    await Promise.all(apart.map(({ member }) => callAgent(run, 'GET /v1/node/alarms', { member })));
  }
  const here =
    role === 'member'
      ? `, or first make this host an operator with "${promotionCommand(self)}"`
      : '';
  return refuse(
    'not-allowed',
    `This token would not work: no host that may admit a host as ${role} answers (${queried.map(nameOrId).join(', ')}). ` +
      `Add --for with the id that "hedgerow key" prints on the new host${here}. Nothing was changed.`,
  );
}

/** True if this member may admit a node in the role `admitted`. Only a founder admits sponsors and operators. */
function mayAdmit({ role, by }: MemberReport, admitted: Role): boolean {
  return admitted === 'member' ? role !== 'member' : by === undefined;
}

/** Returns a warning, with a remedy, if no other member could admit or forget nodes once this member has left. */
export function leaveWarning(
  members: readonly MemberReport[],
  leaving: MemberId,
): string | undefined {
  const own = members.find(({ member }) => member === leaving);
  const others = members.filter(
    ({ member, name, isGone }) => member !== leaving && !isGone && name !== '',
  );
  const heir = others.find(({ connected }) => connected) ?? others[0];
  if (own === undefined || heir === undefined) return undefined;
  const admits = own.role !== 'member' && others.every(({ role }) => role === 'member');
  const forgets = own.role === 'operator' && others.every(({ role }) => role !== 'operator');
  if (!admits && !forgets) return undefined;
  const rights = [admits && 'admit hosts', forgets && 'forget hosts'].filter(Boolean).join(' and ');
  const tokens = admits ? ' Once it has left, no token works.' : '';
  return `${nameOrId(own)} is the only host that may ${rights}.${tokens} To make ${nameOrId(heir)} an operator, run "${promotionCommand(heir.member)}" there.`;
}
