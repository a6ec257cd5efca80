/**
 * Keeps this cluster's rules in the host's iptables chains. They cannot have an nftables table of their own, because an
 * accept in one table does not override a drop in another, such as Docker's.
 *
 * A new rule takes the position of the rule that it replaces. So a rule that the user puts ahead of ours stays ahead,
 * and no two programs compete for the top of a chain.
 */
/// <reference lib="es2024.collection" />

import { familyOf } from '../../../../support/addresses.ts';
import { type KernelAccess, notInstalled, outputOf } from '../../kernel/access.ts';
import { commentOf, type Place, placeByComment, withComment } from './comments.ts';
import { listMixed } from './mixed.ts';
import { nativeName } from './native.ts';
import { needsNft, parseSaved } from './saved.ts';
import { type Cluster, type ListedRule, ownChains, programOf } from './tables.ts';
import type { Repair } from '../../kernel/repair.ts';
import { type Chains, type Positions, positionsIn } from './rulePositions.ts';
import type { Firewall, FirewallRule } from '../../state.ts';
import { placeOfScriptRule } from '../upScript.ts';

/**
 * Plans the repair of the iptables rules of one address family. Each table changes in one transaction, so that no
 * packet sees a partial change. Where nft must delete the old rules, the new ones are added first.
 */
export async function planFirewall(
  kernel: KernelAccess,
  cluster: Cluster,
  { rules, scriptRules, coversBothFamilies }: Firewall,
  family: 4 | 6,
): Promise<readonly Repair[]> {
  const program = programOf(family);
  const wanted = rules.filter((rule) => rule.family === family);
  const isUnused = wanted.length === 0 && !cluster.pools.some((pool) => familyOf(pool) === family);
  if (isUnused && !coversBothFamilies) return [];
  const saved = await kernel.run(`${program}-save`, []);
  const isMixed = needsNft(saved);
  if (isUnused && saved.status !== 0 && !isMixed) return [];
  if (saved.status === notInstalled && wanted.length === 0) return [];
  const tables = isMixed
    ? await listMixed(kernel, cluster, family)
    : parseSaved(outputOf(`${program}-save`, saved));
  const isScripts = ({ text }: ListedRule): boolean =>
    placeOfScriptRule(text, cluster.pools) !== undefined;
  const everyRule = [...tables.values()].flatMap((chains) => [...chains.values()].flat());
  if (scriptRules === 'await' && !everyRule.some(isScripts)) return [];
  const repairs: Repair[] = [];
  for (const table of Object.keys(ownChains)) {
    const listed = tables.get(table) ?? new Map<string, readonly ListedRule[]>();
    const chains: Chains = new Map(
      [...listed].map(([name, all]) => [name, all.map(({ text }) => text)]),
    );
    const own = wanted.filter((rule) => rule.table === table);
    const byChain = Map.groupBy(own, ({ chain }) => chain);
    for (const [chain, all] of byChain) {
      if (chains.has(chain) || !all.every(({ isOptional }) => isOptional)) continue;
      if (!(await hasUnusedChain(kernel, program, table, chain))) byChain.delete(chain);
    }
    const changes = [...new Set([...chains.keys(), ...byChain.keys()])].flatMap((chain) => {
      const present = (listed.get(chain) ?? []).map((rule) => classify(rule, cluster, scriptRules));
      const ahead = positionsIn({
        name: chain,
        others: present.filter(({ owner }) => owner === 'other').map(({ text }) => text),
        current: { first: othersAhead(present, 'first'), last: othersAhead(present, 'last') },
        table: chains,
        pools: cluster.pools,
      });
      return chainChanges(cluster.network, chain, present, byChain.get(chain) ?? [], ahead);
    });
    if (changes.length > 0) repairs.push(transaction(kernel, family, table, changes));
  }
  return repairs;
}

/**
 * True if this built-in chain exists. It needs its own query, because `iptables-save` omits a table that was never
 * used.
 */
async function hasUnusedChain(
  kernel: KernelAccess,
  program: string,
  table: string,
  chain: string,
): Promise<boolean> {
  if (!['PREROUTING', 'INPUT', 'FORWARD', 'OUTPUT', 'POSTROUTING'].includes(chain)) return false;
  return (await kernel.run(program, ['-w', '-t', table, '-S', chain])).status === 0;
}

interface PresentRule extends ListedRule {
  readonly owner: 'agent' | 'obsolete' | 'other';
  readonly place?: string | undefined;
}

/** A line for `iptables-restore`, or a rule that nft deletes. */
type Change = string | { readonly chain: string; readonly handle: number };

function classify(
  rule: ListedRule,
  { network, pools }: Cluster,
  scriptRules: Firewall['scriptRules'],
): PresentRule {
  const own = placeByComment(network, rule.text);
  if (own !== undefined) return { ...rule, owner: 'agent', place: own };
  const ofScript = scriptRules === 'replace' ? placeOfScriptRule(rule.text, pools) : undefined;
  const place = rule.obsolete ?? ofScript;
  return { ...rule, owner: place === undefined ? 'other' : 'obsolete', place };
}

/**
 * Returns the changes for one iptables chain. If any of our rules differs, all are rewritten, because order matters.
 */
function chainChanges(
  network: string,
  chain: string,
  present: readonly PresentRule[],
  rules: readonly FirewallRule[],
  ahead: Positions,
): readonly Change[] {
  const wanted = ['first', 'last'].flatMap((place) => rules.filter((rule) => rule.place === place));
  const own = present.filter(({ owner }) => owner === 'agent');
  const deletion = ({ text, handle }: PresentRule): Change =>
    handle === undefined ? `-D ${chain} ${text}` : { chain, handle };
  const obsolete = present.filter(({ owner }) => owner === 'obsolete').map(deletion);
  const isInPlace = (rule: FirewallRule, at: number): boolean =>
    own[at]?.text.includes(commentOf(network, rule)) === true &&
    othersAhead(present, rule.place) === ahead[rule.place];
  if (own.length === wanted.length && wanted.every(isInPlace)) return obsolete;
  // The rules that nft deletes still count when iptables inserts the new ones.
  const otherNumbers = present
    .filter(({ owner, handle }) => owner === 'other' || handle !== undefined)
    .flatMap(({ owner }, at) => (owner === 'other' ? at + 1 : []));
  const additions = wanted.map((rule, at) => {
    const isAtEnd = rule.place === 'last' && ahead.last === otherNumbers.length;
    const behind = otherNumbers[ahead[rule.place] - 1] ?? 0;
    const command = isAtEnd ? `-A ${chain}` : `-I ${chain} ${behind + at + 1}`;
    return `${command} ${withComment(network, rule)}`;
  });
  return [...obsolete, ...own.map(deletion), ...additions];
}

/**
 * Counts the rules of other programs that precede our group of rules `place`. Undefined if the chain lacks that group.
 */
function othersAhead(present: readonly PresentRule[], place: Place): number | undefined {
  const at = present.findIndex((rule) => rule.place === place);
  return at < 0 ? undefined : present.slice(0, at).filter(({ owner }) => owner === 'other').length;
}

function transaction(
  kernel: KernelAccess,
  family: 4 | 6,
  table: string,
  changes: readonly Change[],
): Repair {
  const program = programOf(family);
  const restore = `${program}-restore`;
  const lines = changes.filter((change) => typeof change === 'string');
  const deletions = changes
    .filter((change) => typeof change !== 'string')
    .map(
      ({ chain, handle }) => `delete rule ${nativeName(family, table)} ${chain} handle ${handle}`,
    );
  const input = [`*${table}`, ...lines, 'COMMIT', ''].join('\n');
  return {
    changes: [
      ...lines.map((line) => `${program} -t ${table} ${line}`),
      ...deletions.map((deletion) => `nft ${deletion}`),
    ],
    async apply() {
      if (lines.length > 0)
        outputOf(restore, await kernel.run(restore, ['--noflush', '--wait'], input));
      if (deletions.length > 0) outputOf('nft', await kernel.run('nft', [deletions.join('; ')]));
    },
  };
}
