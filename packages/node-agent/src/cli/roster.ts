/** Reads the current members, and which of them answer right now. */
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import type { OutageMembers } from '../member/wording/removals.ts';
import { printable } from '../support/text.ts';

export type { OutageMembers };

/** How often to ask before a member counts as unreachable. A busy member may miss a request. */
const maxAttempts = 3;

/**
 * Lists the members, and which are unreachable. It asks even connected ones, since a connection outlasts a power cut.
 */
export async function readRoster(runDir: string): Promise<Result<OutageMembers>> {
  const all = await callAgent(runDir, 'GET /v1/members');
  if (!all.ok) return all;
  const members = printable(all.value).filter(({ isGone }) => !isGone);
  let unreachable = members;
  for (let attempt = 0; attempt < maxAttempts && unreachable.length > 0; attempt++) {
    const nodes = await callAgent(runDir, 'GET /v1/nodes');
    if (!nodes.ok) return nodes;
    const silentNodes = nodes.value.filter(
      ({ state, told }) => state === 'silent' || (state === 'connected' && told === undefined),
    );
    const ids = new Set(silentNodes.map(({ member }) => member));
    unreachable = unreachable.filter(({ member }) => ids.has(member));
  }
  const status = await callAgent(runDir, 'GET /v1/status');
  return status.ok ? ok({ status: status.value, members, unreachable }) : status;
}

/** Returns true for the member that created the cluster, which alone admits operators. */
export function isFounder({ by }: MemberReport): boolean {
  return by === undefined;
}
