/** Says what `hedgerow agent` and `createAgent` run. */

import { ok, type Result } from '@hedgerow/core';
import { containers } from '../containers/feature.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { dns } from '../dns/feature.ts';
import { ipam } from '../ipam/feature.ts';
import type { Audience } from '../member/audience.ts';
import { startMember } from '../member/startMember.ts';
import { migration } from '../migration/feature.ts';
import { network } from '../network/feature.ts';

/** Starts the agent of a host, without servers. */
export async function startAgent(
  options: AgentOptions,
  audience?: Audience,
): Promise<Result<Agent>> {
  const started = await startMember(
    options,
    [ipam(), containers(), network(), dns(), migration()],
    { audience },
  );
  return started.ok ? ok(started.value.agent) : started;
}
