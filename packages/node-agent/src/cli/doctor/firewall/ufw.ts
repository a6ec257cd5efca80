/** Checks whether this host's ufw keeps out the tunnel's packets. */
import type { ForwardChain, Rule } from './chains.ts';

/** True if ufw denies this UDP port to all senders. A rule that allows it for some is assumed to cover the members. */
export function ufwBlocks({ chains, dropsInput }: ForwardChain, port: number): boolean {
  const rules = chains.get('ufw-user-input') ?? chains.get('ufw6-user-input');
  if (rules === undefined) return false;
  const decidingRule = rules.find(
    (rule) => coversPort(rule, port) && (rule.action === 'accept' || isForAllSenders(rule)),
  );
  return decidingRule === undefined ? dropsInput === true : decidingRule.action === 'drop';
}

function isForAllSenders({ text = '' }: Rule): boolean {
  return !/(^| )-[sdi] /.test(text);
}

function coversPort({ text }: Rule, port: number): boolean {
  if (text === undefined) return false;
  const [, protocol = 'udp'] = /(?:^| )-p (\S+)/.exec(text) ?? [];
  if (protocol !== 'udp') return false;
  const [, ports = '0:65535'] = /--dports? (\S+)/.exec(text) ?? [];
  return ports.split(',').some((range) => {
    const [first, last = first] = range.split(':');
    return Number(first) <= port && port <= Number(last);
  });
}
