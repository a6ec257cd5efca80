/** Lets `openIpam` use the agent's port, before and after the agent starts. */
import type { AgentOptions } from '../../contract/agent.ts';
import type { PollService } from '../../transport/types.ts';

/** What the library does on the agent's port. */
export interface PortSharing {
  /** Frees the port. The agent calls it just before it listens, so that the port never seems unused. */
  readonly release?: (() => Promise<void>) | undefined;
  readonly polls?: PollService;
}

const portSharingKey = Symbol('port sharing');

/** Attaches the sharing to the options, without making it a public option. */
export function withPortSharing(options: AgentOptions, sharing: PortSharing): AgentOptions {
  return Object.assign({ [portSharingKey]: sharing }, options);
}

/** The sharing that `withPortSharing` attached, if any. */
export function portSharingOf(options: AgentOptions): PortSharing {
  return (options as { [portSharingKey]?: PortSharing })[portSharingKey] ?? {};
}
