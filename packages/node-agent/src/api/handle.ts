/** The part of an agent that the local API shows. */
import type { Agent } from '../agent/index.ts';

/** A running agent, as far as the API is concerned. */
export type AgentHandle = Pick<
  Agent,
  | 'status'
  | 'nodes'
  | 'askNode'
  | 'map'
  | 'journal'
  | 'addresses'
  | 'showAddress'
  | 'showBlock'
  | 'releaseAddress'
  | 'collectGarbage'
  | 'aboutLoss'
  | 'acceptLoss'
  | 'createToken'
  | 'tokens'
  | 'revokeToken'
  | 'members'
  | 'planRevocation'
  | 'authorities'
  | 'planAuthorities'
  | 'pools'
  | 'planPool'
  | 'planAddition'
  | 'migrations'
  | 'migrate'
  | 'disputes'
  | 'planRuling'
  | 'publishMembership'
  | 'changeKey'
  | 'aboutForget'
  | 'forget'
  | 'leave'
  | 'leaving'
  | 'orderLeave'
  | 'on'
  | 'off'
>;

/** Where the API of an agent listens. */
export function apiSocketPath(runDir: string): string {
  return `${runDir}/api.sock`;
}

/** Where the API tells what happens as it happens: server-sent events, after the entry that `after` names. */
export const streamPath = '/v1/events/stream';
