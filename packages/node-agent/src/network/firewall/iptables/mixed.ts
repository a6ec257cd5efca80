/**
 * Lists tables that also hold rules written with nft, which iptables refuses to list as a whole. iptables lists each
 * chain that it can, and nft the others.
 */
import type { Backend } from './backends.ts';
import type { OwnChain } from './chains.ts';
import type { ListedRule, ListedTable, ListedTables } from './listing.ts';
import { listRulesWithNft, type NftListedRule } from './native.ts';

/** Lists these tables chain by chain. Rejects if nft cannot list them. */
export async function listMixedTables(
  backend: Backend,
  tables: readonly string[],
  own: readonly OwnChain[],
): Promise<ListedTables> {
  const parents = own.map(({ parent }) => parent);
  const listing = new Map<string, ListedTable>();
  for (const table of tables) {
    const native = await listRulesWithNft(backend.kernel, backend.family, table);
    const chains = new Map<string, readonly ListedRule[]>(native);
    for (const [chain, rules] of native) {
      if (own.some(({ name }) => name === chain))
        chains.set(chain, (await listWithIptables(backend, table, chain)) ?? rules);
      else if (parents.includes(chain))
        chains.set(chain, await listSharedChain(backend, table, chain, rules));
    }
    listing.set(table, chains);
  }
  return listing;
}

/** Takes a rule from iptables only if it has an extension, because iptables may misread one that nft wrote. */
async function listSharedChain(
  backend: Backend,
  table: string,
  chain: string,
  rules: readonly NftListedRule[],
): Promise<readonly ListedRule[]> {
  const needsIptables = rules.some(({ hasExtension }) => hasExtension);
  const iptablesRules = needsIptables ? await listWithIptables(backend, table, chain) : undefined;
  // The two listings differ in length if the chain has changed between them.
  if (iptablesRules?.length !== rules.length) return rules.map(withShownComment);
  return rules.map(
    (rule, at) => (rule.hasExtension && iptablesRules[at]) || withShownComment(rule),
  );
}

/** Only some versions of nft show the comment of an iptables rule. */
function withShownComment({ handle, printed, text, hasExtension }: NftListedRule): ListedRule {
  const [, comment] = / comment ("[^"]*")/.exec(` ${printed}`) ?? [];
  if (comment === undefined) return { handle, text, hidesComment: hasExtension };
  return { handle, text: `-m comment --comment ${comment} ${text}` };
}

/** Returns a chain's rules as iptables lists them, or undefined if it cannot. */
export async function listWithIptables(
  { kernel, program }: Backend,
  table: string,
  chain: string,
): Promise<readonly ListedRule[] | undefined> {
  const { status, stdout } = await kernel.run(program, ['-w', '-t', table, '-S', chain]);
  if (status !== 0) return undefined;
  return Array.from(stdout.matchAll(/^-A \S+ ?(.*)/gm), ([, text = '']) => ({ text }));
}
