/**
 * Checks that all members can encrypt, as each one that answers can. The replicated set cannot tell, because a member
 * announces that feature level only after the first host has switched.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { formatList, nameOrId } from '../../support/text.ts';

const requirementText = 'The encrypted tunnel needs this version of Hedgerow on every host';

/** See `LocalNode.checkMembersCanEncrypt`. */
export async function checkMembersCanEncrypt(runDir: string): Promise<Result<void>> {
  const members = await callAgent(runDir, 'GET /v1/members');
  if (!members.ok)
    return refuse(
      'agent-down',
      `${requirementText}, and only a running agent can check that. Run "hedgerow up" first, then repeat this command. Nothing was changed.`,
    );
  const silentMembers: string[] = [];
  for (const each of members.value.filter(({ isGone }) => !isGone)) {
    const routes = await callAgent(runDir, 'GET /v1/node/routes', { member: each.member });
    if (!routes.ok) silentMembers.push(nameOrId(each));
  }
  if (silentMembers.length === 0) return ok(undefined);
  return refuse(
    'version-unknown',
    `${requirementText}, and ${formatList(silentMembers)} did not answer. Start an upgraded agent there, then repeat this command. For a host that is permanently off, "hedgerow up" prints the command that removes it. Nothing was changed.`,
  );
}
