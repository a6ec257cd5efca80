/** Names the iptables chains of a cluster. Each holds only the agent's rules, and one rule in a shared chain jumps to it. */

import { hash } from 'node:crypto';
import { tunnelDeviceName } from '../../../containers/networks/localNetwork.ts';

/** Where a jump stands among the rules of other programs. `jumpPositions` has the details. */
export type JumpPosition = 'first' | 'last';

/** The end of the name of one of the agent's chains. iptables leaves room for 13 characters. */
export type ChainId =
  'input' | 'output' | 'pools' | 'forward' | 'transit' | 'docker' | 'nat' | 'raw';

/** The tables, in the order in which they are written. One that the kernel refuses stops only those after it. */
export const tableNames = ['filter', 'nat', 'raw'] as const;

/** How packets reach one of the agent's chains. */
interface ChainEntryPoint {
  readonly table: (typeof tableNames)[number];
  /** The shared chain that has the jump. */
  readonly parent: string;
  readonly place: JumpPosition;
  /** If set, the chain is omitted on a host that lacks its parent. */
  readonly isOptional?: true;
  /** If set, the jump moves behind each rule that another program appends, so that the chain acts like a policy. */
  readonly isFinal?: true;
}

/** Chains with the same parent are listed in the order of their jumps. */
const chainEntryPoints: Readonly<Record<ChainId, ChainEntryPoint>> = {
  input: { table: 'filter', parent: 'INPUT', place: 'first' },
  output: { table: 'filter', parent: 'OUTPUT', place: 'first' },
  pools: { table: 'filter', parent: 'FORWARD', place: 'first' },
  forward: { table: 'filter', parent: 'FORWARD', place: 'last' },
  transit: { table: 'filter', parent: 'FORWARD', place: 'last', isFinal: true },
  // Whenever Docker starts, it puts its chains ahead of ours in FORWARD, beginning with DOCKER-USER.
  docker: { table: 'filter', parent: 'DOCKER-USER', place: 'first', isOptional: true },
  nat: { table: 'nat', parent: 'POSTROUTING', place: 'last' },
  // Here Docker 28 drops packets from untrusted interfaces, such as those of another runtime's containers.
  raw: { table: 'raw', parent: 'PREROUTING', place: 'first', isOptional: true },
};

/** One iptables rule. The rules of a chain are written in the order of their list. */
export interface FirewallRule {
  readonly family: 4 | 6;
  readonly chain: ChainId;
  /** Matches and target, as `iptables-restore` reads them. */
  readonly text: string;
}

/** One of the agent's chains as it should be. Without rules, it is removed. */
export interface OwnChain extends ChainEntryPoint {
  readonly name: string;
  readonly rules: readonly string[];
}

/** Sorts the rules of one family into the cluster's chains. Returns all chains, including those without rules. */
export function ownChains(network: string, rules: readonly FirewallRule[]): readonly OwnChain[] {
  return Object.entries(chainEntryPoints).map(([id, hook]) => ({
    ...hook,
    name: `${tunnelDeviceName(network)}-${id}`,
    rules: rules.filter(({ chain }) => chain === id).map(({ text }) => text),
  }));
}

/**
 * Returns the comment of a rule or jump. Versions of iptables print one rule differently, so the agent compares the
 * digest in the comment.
 */
function commentOf(network: string, place: JumpPosition, text: string): string {
  return `${tunnelDeviceName(network)}-${place}-${hash('sha256', text).slice(0, 8)}`;
}

/** All versions of iptables print these rules as they were written. Most packets between containers end at one. */
const verbatimRulePattern = /^-s \S+ -d \S+ -j ACCEPT$/;

/**
 * Returns the rule as iptables takes it. The kernel evaluates a comment like any other match, so it comes last, and a
 * plain rule has none.
 */
export function withComment(network: string, place: JumpPosition, text: string): string {
  if (verbatimRulePattern.test(text)) return text;
  return text.replace('-j ', `-m comment --comment ${commentOf(network, place, text)} -j `);
}

/** True if the rule that iptables lists is the one that `withComment` returns for this text. */
export function isListedAs(
  network: string,
  place: JumpPosition,
  text: string,
  listed = '',
): boolean {
  return verbatimRulePattern.test(text)
    ? listed === text
    : listed.includes(commentOf(network, place, text));
}

/** Returns the place in a listed rule's comment, or undefined if it has no comment of this cluster. */
export function jumpPositionInComment(network: string, text: string): JumpPosition | undefined {
  const [, cluster, place] = /--comment "?(\w+)-(first|last)-/.exec(text) ?? [];
  return cluster === tunnelDeviceName(network) ? (place as JumpPosition) : undefined;
}
