/**
 * Lists tables that also hold rules written with nft, which iptables refuses to list.
 *
 * Some of those may be copies of the agent's rules, from a ruleset that was saved with `nft list ruleset`. A copy has
 * lost its comment, and the rule for replies has lost a part of its match, so the agent must replace them.
 */
import type { KernelAccess } from '../../kernel/access.ts';
import { unloadableRule } from '../dnsRules.ts';
import { withComment } from './comments.ts';
import { listNative, type NativeRule } from './native.ts';
import { masqueradedPools, placeByShape } from './shapes.ts';
import { type Cluster, type ListedRule, type Listing, ownChains, programOf } from './tables.ts';

interface Reader extends Cluster {
  readonly kernel: KernelAccess;
  readonly program: string;
  /** The pools whose rules a saved ruleset has restored. For any other, a rule without a comment is the user's. */
  readonly savedPools: readonly string[];
}

/** Lists the agent's tables chain by chain. Rejects if nft cannot list them. */
export async function listMixed(
  kernel: KernelAccess,
  { network, pools }: Cluster,
  family: 4 | 6,
): Promise<Listing> {
  const nat = await listNative(kernel, family, 'nat');
  const sourceNat = nat.get('POSTROUTING') ?? [];
  const fromNft = sourceNat.filter(({ hasExtension }) => !hasExtension);
  const reader: Reader = {
    kernel,
    network,
    program: programOf(family),
    pools: [...pools, ...masqueradedPools(sourceNat, pools)],
    savedPools: masqueradedPools(fromNft, pools),
  };
  const listing = new Map<string, Map<string, readonly ListedRule[]>>();
  for (const [table, own] of Object.entries(ownChains)) {
    const native = table === 'nat' ? nat : await listNative(kernel, family, table);
    const chains = new Map<string, readonly ListedRule[]>(native);
    for (const [chain, rules] of native)
      if (own.includes(chain)) chains.set(chain, await listChain(reader, table, chain, rules));
    listing.set(table, chains);
  }
  return listing;
}

async function listChain(
  reader: Reader,
  table: string,
  chain: string,
  rules: readonly NativeRule[],
): Promise<readonly ListedRule[]> {
  const exact = await exactTexts(reader, table, chain, rules);
  const texts = rules.map(({ text }) => text);
  const listed: ListedRule[] = [];
  for (const [at, rule] of rules.entries()) {
    const text = rule.hasExtension ? exact?.[at] : undefined;
    listed.push(text === undefined ? await recognize(reader, table, chain, rule, texts) : { text });
  }
  return listed;
}

/** Restores the comment of a rule that the agent wrote, and marks an obsolete one. `texts` is the whole chain. */
async function recognize(
  reader: Reader,
  table: string,
  chain: string,
  { handle, printed, text, hasExtension }: NativeRule,
  texts: readonly string[],
): Promise<ListedRule> {
  if (unloadableRule.test(printed)) return { handle, text, obsolete: 'first' };
  const pools = hasExtension ? reader.pools : reader.savedPools;
  const place = placeByShape(`${table} ${chain}`, text, texts, pools);
  if (place !== undefined && !hasExtension) return { handle, text, obsolete: place };
  // Some versions of nft show the comment.
  const [, comment] = / comment ("[^"]*")/.exec(printed) ?? [];
  if (comment !== undefined) return { handle, text: `-m comment --comment ${comment} ${text}` };
  if (place === undefined) return { handle, text };
  const own = withComment(reader.network, { place, text });
  return { handle, text: (await isAbsent(reader, table, chain, own)) ? text : own };
}

/** Returns the rules as iptables lists them, or undefined if the listing of nft must do. */
async function exactTexts(
  { kernel, program }: Reader,
  table: string,
  chain: string,
  rules: readonly NativeRule[],
): Promise<readonly string[] | undefined> {
  if (!rules.some(({ hasExtension }) => hasExtension)) return undefined;
  const { status, stdout } = await kernel.run(program, ['-w', '-t', table, '-S', chain]);
  const texts = Array.from(stdout.matchAll(/^-A \S+ ?(.*)/gm), ([, text = '']) => text);
  // The two listings differ in length if the chain has changed between them.
  if (status === 0 && texts.length === rules.length) return texts;
  // An nft without libxtables hides what our rules do, so each round would add them again.
  if (rules.some(({ printed }) => /xt( match "?|_)comment/.test(printed)))
    throw new Error(
      `neither ${program} nor nft can list all of the chain ${chain} in the table ${table}: move the rules that nft wrote there to another chain`,
    );
  return undefined;
}

/** True if iptables is sure that the chain lacks this rule. Some rules of nft end its search with another status. */
async function isAbsent(
  { kernel, program }: Reader,
  table: string,
  chain: string,
  rule: string,
): Promise<boolean> {
  const checked = await kernel.run(program, ['-w', '-t', table, '-C', chain, ...rule.split(' ')]);
  return checked.status === 1;
}
