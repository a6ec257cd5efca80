/**
 * Finds saved nftables rulesets with rules of ours that nft cannot load, such as those of release 0.3.0 for DNS and for
 * IPv6 masquerading. nft loads a ruleset whole or not at all.
 */
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import { unloadableRule } from '../../../host/network/index.ts';
import { shellWord } from '../../../support/text.ts';
import type { Host } from '../../system/host.ts';
import type { Facts } from '../facts.ts';
import { type Finding, fault } from '../findings.ts';

const unloadableMasquerade: RegExp = /(fib daddr type unicast .*)xt target "MASQUERADE"/;
/** nft 1.1.7 prints the comment of an iptables rule before the counter, but reads it only at the end. */
const misplacedComment: RegExp = /\scomment "hedgerow[^"]*"(.* counter)/;
const unloadable: readonly RegExp[] = [unloadableRule, unloadableMasquerade, misplacedComment];

/** The files that the distributions load at boot. */
const bootFiles: readonly string[] = [
  '/etc/nftables.conf',
  '/etc/sysconfig/nftables.conf',
  '/etc/nftables.nft',
  '/etc/nftables/rules/main.nft',
  '/var/lib/nftables/rules-save',
];

/** Returns the boot files, and the files that they include, that hold such a rule. */
export function unloadableRulesets(host: Pick<Host, 'read' | 'list'>): readonly string[] {
  const paths = new Set(bootFiles);
  const found: string[] = [];
  for (const path of paths) {
    const text = host.read(path).replace(/#.*/g, '');
    if (unloadable.some((pattern) => pattern.test(text))) found.push(path);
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
      `s/${misplacedComment.source}/\\1/`,
      `/${unloadableRule.source}/d`,
      `s/${unloadableMasquerade.source}/\\1masquerade/`,
    ];
    const command = `sed -Ei '${edits.join('; ')}' ${shellWord(path)}`;
    return fault('saved-ruleset', 'unloadable', { path, command });
  });
}
