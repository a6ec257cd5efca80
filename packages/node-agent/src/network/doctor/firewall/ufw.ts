/** Checks whether this host's ufw keeps out the tunnel's packets, or connections to the agent. */
import type { ForwardChain, Rule } from './chains.ts';

type Protocol = 'tcp' | 'udp';

/** True if ufw is on, and denies this TCP port to all senders in every address family that it filters. */
export function ufwBlocksTcp(firewall: readonly ForwardChain[], port: number): boolean {
  const filtered = firewall.filter((chain) => userRules(chain) !== undefined);
  return filtered.length > 0 && filtered.every((chain) => ufwBlocks(chain, 'tcp', port));
}

function userRules({ chains }: ForwardChain): readonly Rule[] | undefined {
  return chains.get('ufw-user-input') ?? chains.get('ufw6-user-input');
}

/** True if ufw denies this port to all senders. A rule that allows it for some is assumed to cover the members. */
export function ufwBlocks(chain: ForwardChain, protocol: Protocol, port: number): boolean {
  const rules = userRules(chain);
  if (rules === undefined) return false;
  const decidingRule = rules.find(
    (rule) =>
      coversPort(rule, protocol, port) &&
      (admits(rule) || (rule.action === 'drop' && isForAllSenders(rule))),
  );
  return decidingRule === undefined ? chain.dropsInput === true : decidingRule.action === 'drop';
}

/** `ufw limit` accepts through a chain of its own. */
function admits({ action, text = '' }: Rule): boolean {
  return action === 'accept' || text.endsWith('-user-limit-accept');
}

function isForAllSenders({ text = '' }: Rule): boolean {
  return !/(^| )-[sdi] /.test(text);
}

function coversPort({ text }: Rule, protocol: Protocol, port: number): boolean {
  if (text === undefined) return false;
  const [, ruleProtocol = protocol] = /(?:^| )-p (\S+)/.exec(text) ?? [];
  if (ruleProtocol !== protocol) return false;
  const [, ports = '0:65535'] = /--dports? (\S+)/.exec(text) ?? [];
  return ports.split(',').some((range) => {
    const [first, last = first] = range.split(':');
    return Number(first) <= port && port <= Number(last);
  });
}
