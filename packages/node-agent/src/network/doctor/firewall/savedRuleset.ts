/**
 * Finds saved rulesets with rules of ours. nft cannot load some, such as those of release 0.3.0 for DNS and for
 * IPv6 masquerading, and it loads a ruleset whole or not at all.
 */
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import type { Facts } from '../../../cli/doctor/facts.ts';
import type { Finding } from '../../../cli/doctor/findings.ts';
import type { Host } from '../../../cli/system/host.ts';
import { shellQuote } from '../../../support/text.ts';
import { unloadableDnsRulePattern } from '../../index.ts';
import { networkFault } from '../messages.ts';

const badMasqueradePattern: RegExp = /(fib daddr type unicast .*)xt target "MASQUERADE"/;
/** nft 1.1.7 prints the comment of an iptables rule before the counter, but reads it only at the end. */
const misplacedCommentPattern: RegExp = /\scomment "hedgerow[^"]*"(.* counter)/;
const unloadablePatterns: readonly RegExp[] = [
  unloadableDnsRulePattern,
  badMasqueradePattern,
  misplacedCommentPattern,
];

/** The files that the distributions load at boot. */
const bootRulesetFiles: readonly string[] = [
  '/etc/nftables.conf',
  '/etc/sysconfig/nftables.conf',
  '/etc/nftables.nft',
  '/etc/nftables/rules/main.nft',
  '/var/lib/nftables/rules-save',
];

const iptablesFiles: readonly string[] = [
  '/etc/iptables/rules.v4',
  '/etc/iptables/rules.v6',
  '/etc/sysconfig/iptables',
  '/etc/sysconfig/ip6tables',
];

/** Returns the boot files, and the files that they include, that hold such a rule. */
export function unloadableRulesets(host: Pick<Host, 'read' | 'list'>): readonly string[] {
  return findMatchingFiles(host, bootRulesetFiles, (text) =>
    unloadablePatterns.some((pattern) => pattern.test(text)),
  );
}

/** Returns the saved rulesets of nftables and iptables that have chains or tables whose names begin with `prefix`. */
export function rulesetsWithPrefix(
  host: Pick<Host, 'read' | 'list'>,
  prefix: string,
): readonly string[] {
  return findMatchingFiles(host, [...bootRulesetFiles, ...iptablesFiles], (text) =>
    text.includes(prefix),
  );
}

function findMatchingFiles(
  host: Pick<Host, 'read' | 'list'>,
  rootFiles: readonly string[],
  matches: (text: string) => boolean,
): readonly string[] {
  const paths = new Set(rootFiles);
  const found: string[] = [];
  for (const path of paths) {
    const text = host.read(path).replace(/#.*/g, '');
    if (matches(text)) found.push(path);
    for (const [, included = ''] of text.matchAll(/^\s*include\s+"([^"]+)"/gm)) {
      const directory = dirname(resolve('/etc', included));
      for (const name of host.list(directory))
        if (matchesGlob(name, basename(included))) paths.add(join(directory, name));
    }
  }
  return found;
}

/** Reports each such file, with the command that changes only those rules. */
export function checkSavedRulesets({
  unloadableRulesets = [],
}: Pick<Facts, 'unloadableRulesets'>): readonly Finding[] {
  return unloadableRulesets.map((path) => {
    const edits = [
      `s/${misplacedCommentPattern.source}/\\1/`,
      `/${unloadableDnsRulePattern.source}/d`,
      `s/${badMasqueradePattern.source}/\\1masquerade/`,
    ];
    const command = `sed -Ei '${edits.join('; ')}' ${shellQuote(path)}`;
    return networkFault('saved-ruleset', 'unloadable', { path, command });
  });
}
