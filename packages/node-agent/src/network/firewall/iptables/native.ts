/** Reads a table of iptables through nft, which can list every rule but does not show the comments of iptables. */
import { type KernelAccess, outputOf } from '../../kernel/access.ts';

/** A rule as nft lists it. */
export interface NftListedRule {
  readonly handle: number;
  /** The rule in nft's syntax. */
  readonly printed: string;
  /** The rule in the syntax of iptables. Matches that the agent has no use for stay in that of nft. */
  readonly text: string;
  /** True if it uses an extension of iptables, such as a comment. A rule that nft wrote has none. */
  readonly hasExtension: boolean;
}

/** The replacements that turn nft's syntax into that of iptables, in order. */
const nftToIptablesRewrites: readonly (readonly [RegExp, string])[] = [
  [/ counter( packets \d+ bytes \d+)?| xt(?: match "?|_)comment"?| comment "[^"]*"/g, ''],
  [/ (?:meta l4proto|ip protocol) (\w+)(?= \1 dport)/, ''],
  [/ (tcp|udp) dport/, ' -p $1 --dport'],
  [/ ip6? ([sd])addr != /g, ' ! -$1 '],
  [/ ip6? ([sd])addr /g, ' -$1 '],
  [/( -[sd] [\d.]+)(?= )/g, '$1/32'],
  [/( -[sd] [\da-f]*:[\da-f:]+)(?= )/g, '$1/128'],
  [/\*"/g, '+"'],
  [/ ([io])ifname "(\S+)"/g, ' -$1 $2'],
  [/^( -o \S+)( -d \S+)/, '$2$1'],
  [/ ct status dnat/, ' -m conntrack --ctstate DNAT'],
  [/ ct state !=? established/, ' -m conntrack ! --ctstate ESTABLISHED'],
  [/ ct state \S*established\S*/, ' -m conntrack --ctstate ESTABLISHED'],
  [/ fib daddr type unicast/, ' -m addrtype --dst-type UNICAST'],
  [/ accept$/, ' -j ACCEPT'],
  [/ drop$/, ' -j DROP'],
  [/ return$/, ' -j RETURN'],
  [/ masquerade$/, ' -j MASQUERADE'],
  [/ meta mark set (?:meta )?mark (?:or|\|) 0x0*(\w+)$/, ' -j MARK --or-mark 0x$1'],
  [/ reject( with .*)?$/, ' -j REJECT'],
  [/ (jump|goto) (\S+)$/, ' -j $2'],
  [/ limit rate/, ' -m limit'],
  [/ log( .*)?(?= -j )/, ''],
  [/ log( .*)?$/, ' -j LOG'],
];

/** Returns a table's name as the commands of nft take it. */
export function nftTableName(family: 4 | 6, table: string): string {
  return `${family === 4 ? 'ip' : 'ip6'} ${table}`;
}

/** Lists a table's rules by chain. A missing table has no chains. Rejects if nft fails. */
export async function listRulesWithNft(
  kernel: KernelAccess,
  family: 4 | 6,
  table: string,
): Promise<ReadonlyMap<string, readonly NftListedRule[]>> {
  const args = ['--handle', '--terse', `list table ${nftTableName(family, table)}`];
  const chains = new Map<string, NftListedRule[]>();
  const listed = await kernel.run('nft', args);
  if (listed.stderr.includes('No such file')) return chains;
  const extensionHandles = handlesWithExtension(
    outputOf('nft', await kernel.run('nft', ['--json', ...args])),
  );
  let rules: NftListedRule[] = [];
  for (const line of outputOf('nft', listed).split('\n')) {
    const [, chain] = /^\tchain (\S+) \{/.exec(line) ?? [];
    const [, printed, handle = ''] = /^\t\t(.*) # handle (\d+)$/.exec(line) ?? [];
    if (chain !== undefined) {
      rules = [];
      chains.set(chain, rules);
    } else if (printed !== undefined) {
      const text = toIptablesSyntax(printed);
      rules.push({
        handle: Number(handle),
        printed,
        text,
        hasExtension: extensionHandles.has(handle),
      });
    }
  }
  return chains;
}

/** Searches the text instead of parsing it, because some versions of nft print broken JSON for extensions. */
function handlesWithExtension(json: string): ReadonlySet<string> {
  const rules = json.split('{"rule":').filter((rule) => rule.includes('{"xt":'));
  return new Set(rules.flatMap((rule) => /"handle": (\d+)/.exec(rule)?.[1] ?? []));
}

function toIptablesSyntax(printed: string): string {
  let text = ` ${printed}`.replace(/ +/g, ' ').trimEnd();
  for (const [pattern, replacement] of nftToIptablesRewrites)
    text = text.replace(pattern, replacement);
  return text.trim();
}
