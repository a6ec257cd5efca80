/**
 * Keeps this cluster's iptables chains, and the jumps to them. Their rules cannot have an nftables table of their own,
 * because an accept in one table does not override a drop in another, such as Docker's.
 */
import { familyOf } from '../../../support/addresses.ts';
import { type KernelAccess, notInstalledStatus, outputOf } from '../../kernel/access.ts';
import type { Repair } from '../../kernel/repair.ts';
import type { Cluster, Firewall } from '../../state.ts';
import { placeOfScriptRule } from '../upScript.ts';
import { type Backend, backendsInUse, defaultBackend } from './backends.ts';
import { type OwnChain, ownChains, tableNames } from './chains.ts';
import { type Change, tableChanges } from './changes.ts';
import type { ListedRule, ListedTables } from './listing.ts';
import { listMixedTables, listWithIptables } from './mixed.ts';
import { nftTableName } from './native.ts';
import { needsNft, parseIptablesSave, saveOneTable } from './saved.ts';

/** What one address family should have. */
interface DesiredChains extends Cluster, Pick<Firewall, 'scriptRules' | 'watchesNat'> {
  readonly chains: readonly OwnChain[];
  /** True if the family has neither rules nor pools, so that the kernel need not support it. */
  readonly isUnused: boolean;
}

/**
 * Plans the repair of the iptables rules of one address family, as one call of `iptables-restore` for each backend. A
 * table changes in one transaction, so that no packet sees a partial change. Where nft must delete rules, their
 * replacements are added first.
 */
export async function planFirewall(
  kernel: KernelAccess,
  { network, pools }: Cluster,
  { rules, scriptRules, watchesNat }: Firewall,
  family: 4 | 6,
): Promise<readonly Repair[]> {
  const wanted = rules.filter((rule) => rule.family === family);
  // A family without a pool can still have the rules of an earlier start, such as those of the encrypted tunnel.
  const isUnused = wanted.length === 0 && !pools.some((pool) => familyOf(pool) === family);
  const desiredChains: DesiredChains = {
    network,
    pools,
    scriptRules,
    ...(watchesNat && { watchesNat }),
    isUnused,
    chains: ownChains(network, wanted),
  };
  const base = defaultBackend(kernel, family);
  const defaultRepairs = await planBackend(base, desiredChains);
  if (defaultRepairs !== undefined) return defaultRepairs;
  const repairs: Repair[] = [];
  for (const backend of await backendsInUse(base)) {
    const planned = await planBackend(backend, desiredChains);
    if (planned !== undefined) repairs.push(...planned);
    else if (wanted.length > 0) throw new Error(`${base.program}-save: not installed`);
  }
  return repairs;
}

/** Resolves to undefined if the backend is not installed. */
async function planBackend(
  backend: Backend,
  goal: DesiredChains,
): Promise<readonly Repair[] | undefined> {
  const nonEmptyChains = goal.chains.filter(
    ({ table, rules }) => rules.length > 0 && !(goal.watchesNat && table === 'nat'),
  );
  // kube-proxy's nat table can be huge and changes often. With only the rules of `forwarding: accept`, skip it while
  // the filter table is right: every other setting leaves its traces there too, or has `watchesNat`.
  if (nonEmptyChains.length === 1 && nonEmptyChains[0]?.parent === 'FORWARD') {
    const repairs = await planTables(backend, goal, 'filter');
    if (repairs === undefined) return undefined;
    if (repairs.length === 0 && (!goal.watchesNat || (await isNatIntact(backend, goal)))) return [];
  }
  return planTables(backend, goal);
}

/** Compares only the agent's chain in the nat table and the jump to it, without reading the rest of that table. */
async function isNatIntact(backend: Backend, goal: DesiredChains): Promise<boolean> {
  const own = goal.chains.filter(({ table }) => table === 'nat');
  const listed = new Map<string, readonly ListedRule[]>();
  for (const chain of own.flatMap(({ name, parent }) => [name, parent])) {
    const rules = await listWithIptables(backend, 'nat', chain);
    if (rules !== undefined) listed.set(chain, rules);
  }
  return tableChanges({ ...goal, listed, own, scriptRules: 'keep' }).length === 0;
}

/** Compares all tables, or only `onlyTable`. Resolves to undefined if the backend is not installed. */
async function planTables(
  backend: Backend,
  goal: DesiredChains,
  onlyTable?: string,
): Promise<readonly Repair[] | undefined> {
  const tables = onlyTable ? [onlyTable] : tableNames;
  const saveProgram = `${backend.program}-save`;
  const saved = onlyTable
    ? await saveOneTable(backend, onlyTable)
    : await backend.kernel.run(saveProgram, []);
  if (saved.status === notInstalledStatus) return undefined;
  const hasNftOnlyRules = needsNft(saved);
  if (goal.isUnused && saved.status !== 0 && !hasNftOnlyRules) return [];
  const listing = hasNftOnlyRules
    ? await listMixedTables(backend, tables, goal.chains)
    : parseIptablesSave(outputOf(saveProgram, saved));
  if (goal.scriptRules === 'await' && !hasScriptRules(listing, goal.pools)) return [];
  const chains: OwnChain[] = [];
  for (const chain of goal.chains)
    chains.push((await shouldOmitChain(backend, listing, chain)) ? { ...chain, rules: [] } : chain);
  const byTable = new Map<string, readonly Change[]>();
  for (const table of tables) {
    const own = chains.filter((chain) => chain.table === table);
    const listed = listing.get(table) ?? new Map();
    const changes = tableChanges({ ...goal, listed, own });
    if (changes.length > 0) byTable.set(table, changes);
  }
  return byTable.size === 0 ? [] : [buildRepair(backend, byTable)];
}

function hasScriptRules(listing: ListedTables, pools: readonly string[]): boolean {
  const rules = [...listing.values()].flatMap((chains) => [...chains.values()].flat());
  return rules.some(({ text }) => placeOfScriptRule(text, pools) !== undefined);
}

/** True for an optional chain with rules whose parent the host lacks, and will not get from Docker. */
async function shouldOmitChain(
  { kernel, program }: Backend,
  listing: ListedTables,
  { table, parent, rules, isOptional }: OwnChain,
): Promise<boolean> {
  if (!isOptional || rules.length === 0 || listing.get(table)?.has(parent)) return false;
  // A raw table costs time for every packet. Docker 28, which has this chain, creates one when a container starts.
  if (table !== 'raw' || !listing.get('filter')?.has('DOCKER-FORWARD')) return true;
  // The kernel may lack the table.
  return (await kernel.run(program, ['-w', '-t', table, '-S', parent])).status !== 0;
}

function buildRepair(
  { kernel, family, program }: Backend,
  byTable: ReadonlyMap<string, readonly Change[]>,
): Repair {
  const descriptions: string[] = [];
  const deletions: string[] = [];
  let input = '';
  for (const [table, changes] of byTable) {
    const lines = changes.filter((change) => typeof change === 'string');
    if (lines.length > 0) input += [`*${table}`, ...lines, 'COMMIT', ''].join('\n');
    for (const line of lines)
      descriptions.push(`${program} -t ${table} ${line.replace(/^:(\S+).*/, '-F $1')}`);
    for (const { kind, path } of changes.filter((change) => typeof change !== 'string'))
      deletions.push(`delete ${kind} ${nftTableName(family, table)} ${path}`);
  }
  const restoreProgram = `${program}-restore`;
  return {
    changes: [...descriptions, ...deletions.map((deletion) => `nft ${deletion}`)],
    async apply() {
      if (input !== '')
        outputOf(restoreProgram, await kernel.run(restoreProgram, ['--noflush', '--wait'], input));
      if (deletions.length > 0) outputOf('nft', await kernel.run('nft', [deletions.join('; ')]));
    },
  };
}
