/** Lists the features of each entry point. */
import { ok, type Result } from '@hedgerow/core';
import { containers } from '../containers/feature.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import type { LibraryRole } from '../member/runtime/parts.ts';
import { type StartedMember, startMember } from '../member/startMember.ts';
import { ranges } from '../ranges/feature.ts';

/** Starts the member of `hedgerow agent` and `createAgent`, or with `role` that of `openIpam` or `openRanges`. */
export function startAgent(
  options: AgentOptions,
  role?: LibraryRole,
): Promise<Result<StartedMember>> {
  if (role?.kind === 'peer') return startMember(options, [ranges(role.value)], role);
  return startMember(options, [containers()], role);
}

/** Starts an agent without servers. */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const started = await startAgent(options);
  return started.ok ? ok(started.value.agent) : started;
}
