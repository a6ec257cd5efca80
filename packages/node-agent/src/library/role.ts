/** What `openIpam` and `openRanges` each tell the code that they share. */
import type { Result } from '@hedgerow/core';
import type { LibraryKind } from '@hedgerow/core/internal/diagnostics';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import type { FeatureSpec } from '../member/startMember.ts';

/** The member that an entry point opens. */
export interface LibraryRole {
  readonly kind: LibraryKind;
  /** True if it replaces a member. A cluster then exists, so no listed member founds one. */
  readonly isReplacement?: boolean;
  /** Loads the features that the member runs. A static import would add them to the start of every program. */
  features(): Promise<readonly FeatureSpec[]>;
  /** Starts the servers that the options ask for. A refusal stops the agent. */
  serve(agent: Agent, options: AgentOptions): Promise<Result<Agent>>;
}
