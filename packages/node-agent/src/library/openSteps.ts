/** The steps of opening a member in which a replica and a peer differ. */
import type { Result } from '@hedgerow/core';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import type { IpamOptions } from '../contract/ipam.ts';
import type { LocalReplica } from './replicas/self.ts';
import type { RunningMember } from './runningMember.ts';

/** What a member does only if it has the option `replicas`. */
export interface ListSteps {
  /** Reads what a removed member had, before its state moves aside and it joins as a new one. */
  beforeRejoin(options: AgentOptions): Promise<Result<void>>;
  /** Starts the background work. Returns the agent, whose `stop` now ends that too. */
  follow(self: LocalReplica, running: RunningMember): Agent;
}

/** What `openMember` leaves to its caller. */
export interface OpenSteps {
  /** These steps load the network code, which a static import would add to the start of every program. */
  listSteps(): Promise<ListSteps>;
  /** Waits for what the member has missed, before its program reads anything. */
  catchUp?(running: RunningMember, options: IpamOptions): Promise<void>;
}
