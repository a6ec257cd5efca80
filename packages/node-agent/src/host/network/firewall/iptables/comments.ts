/** Each iptables rule of the agent has a comment with its cluster, its group and a hash of its text. */
import { hash } from 'node:crypto';
import { tunnelDevice } from '../../tunnel/device.ts';

/** The group of a rule. `positionsIn` says where each group stands in the chain. */
export type Place = 'first' | 'last';

interface Rule {
  readonly place: Place;
  readonly text: string;
}

/** Returns the comment of a rule of this cluster. */
export function commentOf(network: string, { place, text }: Rule): string {
  return `${tunnelDevice(network)}-${place}-${hash('sha256', text).slice(0, 8)}`;
}

/** Returns the rule with its comment, as iptables takes it. */
export function withComment(network: string, rule: Rule): string {
  return `-m comment --comment ${commentOf(network, rule)} ${rule.text}`;
}

/** Returns the group of a listed rule, or undefined if it has no comment of this cluster. */
export function placeByComment(network: string, text: string): string | undefined {
  const [, cluster, place] = /--comment "?(\w+)-(first|last)-/.exec(text) ?? [];
  return cluster === tunnelDevice(network) ? place : undefined;
}
