/** Improves the message about an agent that does not answer, from what `status` and `doctor` can see on the host. */
import type { Refusal } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { Config } from './config/index.ts';
import { defaultStateDir } from './config/paths.ts';
import type { Host } from './system/host.ts';
import { hasLostState, lostStateText } from './system/lostState.ts';

/** Replaces the advice to start the agent on a host that has lost its state, where systemd would skip the service. */
export function explainMissingAgent(
  error: Refusal,
  { run, state }: Pick<Config, 'run' | 'state'>,
  host: Host,
): Refusal {
  // Only root can tell an empty state directory from one that it may not read.
  const canInspectState =
    run === defaultRunDir && state === defaultStateDir && process.getuid?.() === 0;
  if (error.code !== 'agent-down' || !canInspectState || !hasLostState(host)) return error;
  return { code: error.code, message: lostStateText };
}
