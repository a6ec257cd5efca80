/**
 * Keeps this cluster's rules in the host's iptables chains. They cannot have an nftables table of their own, because an
 * accept in one table does not override a drop in another, such as Docker's.
 *
 * Each rule has an iptables comment with its cluster, its group (`first` or `last`) and a hash of its text. A new rule
 * takes the position of the rule that it replaces. So a rule that the user puts ahead of ours stays ahead, and no two
 * programs compete for the top of a chain.
 */
/// <reference lib="es2024.collection" />

import { hash } from 'node:crypto';
import { familyOf } from '../../support/addresses.ts';
import { type KernelAccess, notInstalled, outputOf } from './access.ts';
import { dnsZoneChanges } from './dnsZone.ts';
import type { Repair } from './repair.ts';
import { type Chains, type Positions, positionsIn } from './rulePositions.ts';
import { tunnelDevice } from './tunnel.ts';
import { placeOfScriptRule } from './upScript.ts';

type Place = 'first' | 'last';

/** One iptables rule. Rules with the same chain and `place` are written in the order of their list. */
export interface FirewallRule {
  readonly family: 4 | 6;
  readonly table: 'filter' | 'nat' | 'raw';
  readonly chain: string;
  /** The group of the rule. `positionsIn` says where each group stands in the chain. */
  readonly place: Place;
  /** Matches and target, as `iptables-restore` reads them. */
  readonly text: string;
  /** If set, the rule is skipped on a host that lacks its chain. */
  readonly isOptional?: true;
  /** If set, and the kernel refuses the firewall rules, the agent writes them again without this rule. */
  readonly isDispensable?: true;
}

/** The rules that iptables and firewalld should have. */
export interface Firewall {
  readonly rules: readonly FirewallRule[];
  /** The prefixes whose packets firewalld should forward. */
  readonly sources: readonly string[];
  /**
   * How to treat the rules of the firewall script that `up` of 0.2.0 installed. With `await`, the agent's rules stay as
   * they are until the script has added its own.
   */
  readonly scriptRules: 'replace' | 'keep' | 'await';
  /** If this is set, leftover rules are also removed in an address family that has no pool. */
  readonly coversBothFamilies?: true;
}

interface Cluster {
  readonly network: string;
  readonly pools: readonly string[];
}

/**
 * Plans the repair of the iptables rules of one address family. Each table changes in one transaction, so that no
 * packet sees a partial change.
 */
export async function planFirewall(
  kernel: KernelAccess,
  cluster: Cluster,
  firewall: Firewall,
  family: 4 | 6,
): Promise<readonly Repair[]> {
  const repairs = await planTransactions(kernel, cluster, firewall, family);
  const rules = firewall.rules.filter(({ isDispensable }) => !isDispensable);
  if (repairs.length === 0 || rules.length === firewall.rules.length) return repairs;
  const changes = repairs.flatMap((repair) => repair.changes);
  const apply = async (): Promise<undefined> => {
    try {
      // Reverse the order to write the raw table before nat, so that no DNS query is redirected without its conntrack
      // zone.
      for (const repair of repairs.toReversed()) await repair.apply();
      if (changes.some((line) => line.includes('--dport 53 ')))
        await renewDnsZone(kernel, cluster, family);
    } catch (error) {
      const essential = await planTransactions(kernel, cluster, { ...firewall, rules }, family);
      for (const repair of essential) await repair.apply();
      throw error;
    }
  };
  return [{ changes, apply }];
}

function programOf(family: 4 | 6): string {
  return family === 4 ? 'iptables' : 'ip6tables';
}

async function renewDnsZone(kernel: KernelAccess, cluster: Cluster, family: 4 | 6): Promise<void> {
  const program = programOf(family);
  const lines = await dnsZoneChanges(kernel, program, tunnelDevice(cluster.network));
  if (lines.length > 0) await transaction(kernel, program, 'raw', lines).apply();
}

async function planTransactions(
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
  if (isUnused && saved.status !== 0) return [];
  if (saved.status === notInstalled && wanted.length === 0) return [];
  const listing = outputOf(`${program}-save`, saved);
  const isScripts = (line: string): boolean => placeOfScriptRule(line, cluster.pools) !== undefined;
  if (scriptRules === 'await' && !listing.split('\n').some(isScripts)) return [];
  const tables = parseTables(listing);
  const repairs: Repair[] = [];
  for (const table of ['filter', 'nat', 'raw']) {
    const chains: Chains = tables.get(table) ?? new Map();
    const own = wanted.filter((rule) => rule.table === table);
    // Fail for an incompatible table. iptables does not list its rules, so each round would add ours again.
    if (own.length > 0 && listing.includes(`${table}' is incompatible`))
      throw new Error(`${program} cannot read the table ${table}, which was changed with nft`);
    const byChain = Map.groupBy(own, ({ chain }) => chain);
    for (const [chain, all] of byChain) {
      if (chains.has(chain) || !all.every(({ isOptional }) => isOptional)) continue;
      if (!(await hasUnusedChain(kernel, program, table, chain))) byChain.delete(chain);
    }
    const lines = [...new Set([...chains.keys(), ...byChain.keys()])].flatMap((chain) => {
      const present = (chains.get(chain) ?? []).map((text) => classify(text, cluster, scriptRules));
      const ahead = positionsIn({
        name: chain,
        others: present.filter(({ owner }) => owner === 'other').map(({ text }) => text),
        current: { first: othersAhead(present, 'first'), last: othersAhead(present, 'last') },
        table: chains,
        pools: cluster.pools,
      });
      return chainChanges(cluster.network, chain, present, byChain.get(chain) ?? [], ahead);
    });
    if (lines.length > 0) repairs.push(transaction(kernel, program, table, lines));
  }
  return repairs;
}

function parseTables(listing: string): ReadonlyMap<string, Chains> {
  const tables = new Map<string, Chains>();
  let chains = new Map<string, string[]>();
  for (const line of listing.split('\n')) {
    const [head = '', chain = '', ...words] = line.split(' ');
    if (head.startsWith('*')) {
      chains = new Map();
      tables.set(head.slice(1), chains);
    } else if (head.startsWith(':')) chains.set(head.slice(1), []);
    else if (head === '-A') chains.get(chain)?.push(words.join(' '));
  }
  return tables;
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

interface PresentRule {
  readonly text: string;
  readonly owner: 'agent' | 'script' | 'other';
  readonly place?: string | undefined;
}

function classify(
  text: string,
  { network, pools }: Cluster,
  scriptRules: Firewall['scriptRules'],
): PresentRule {
  const [, cluster, place] = /--comment "?(\w+)-(first|last)-/.exec(text) ?? [];
  if (cluster === tunnelDevice(network)) return { text, owner: 'agent', place };
  const ofScript = scriptRules === 'replace' ? placeOfScriptRule(text, pools) : undefined;
  return { text, owner: ofScript === undefined ? 'other' : 'script', place: ofScript };
}

function commentOf(network: string, { place, text }: FirewallRule): string {
  return `${tunnelDevice(network)}-${place}-${hash('sha256', text).slice(0, 8)}`;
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
): readonly string[] {
  const wanted = ['first', 'last'].flatMap((place) => rules.filter((rule) => rule.place === place));
  const own = present.filter(({ owner }) => owner === 'agent');
  const deletion = ({ text }: PresentRule): string => `-D ${chain} ${text}`;
  const ofScript = present.filter(({ owner }) => owner === 'script').map(deletion);
  const isInPlace = (rule: FirewallRule, at: number): boolean =>
    own[at]?.text.includes(commentOf(network, rule)) === true &&
    othersAhead(present, rule.place) === ahead[rule.place];
  if (own.length === wanted.length && wanted.every(isInPlace)) return ofScript;
  const others = present.filter(({ owner }) => owner === 'other').length;
  const additions = wanted.map((rule, at) => {
    const isAtEnd = rule.place === 'last' && ahead.last === others;
    const command = isAtEnd ? `-A ${chain}` : `-I ${chain} ${ahead[rule.place] + at + 1}`;
    return `${command} -m comment --comment ${commentOf(network, rule)} ${rule.text}`;
  });
  return [...ofScript, ...own.map(deletion), ...additions];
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
  program: string,
  table: string,
  lines: readonly string[],
): Repair {
  const restore = `${program}-restore`;
  const input = [`*${table}`, ...lines, 'COMMIT', ''].join('\n');
  return {
    changes: lines.map((line) => `${program} -t ${table} ${line}`),
    async apply() {
      outputOf(restore, await kernel.run(restore, ['--noflush', '--wait'], input));
    },
  };
}
