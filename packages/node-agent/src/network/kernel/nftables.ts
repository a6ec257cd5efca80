/**
 * Keeps whole nftables tables. Versions of nft print one rule differently, so each rule carries a digest of its text as a comment,
 * and the digests are compared. A rule that nft has saved and loaded keeps its comment, but not always its meaning. So a running
 * agent trusts only a table that it has written itself.
 */
import { hash } from 'node:crypto';
import type { IpOutput } from '../../support/runIp.ts';
import { type KernelAccess, outputOf } from './access.ts';
import type { Repair } from './repair.ts';

/** An nftables table of the family `inet`. If it has no chains, it is removed from the kernel. */
export interface NftTable {
  readonly name: string;
  readonly chains: readonly NftChain[];
  /** The sets that the rules fill, each as its name and definition. */
  readonly sets?: readonly string[];
}

/** A chain of an nftables table. */
export interface NftChain {
  readonly name: string;
  /** The chain's nftables hook, such as `type filter hook input priority 0`. A chain without one must precede those that jump to it. */
  readonly hook?: string;
  readonly rules: readonly string[];
}

/** Plans the repair of these nftables tables. Each table that differs is replaced in one transaction. */
export async function planTables(
  kernel: KernelAccess,
  tables: readonly NftTable[],
): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  for (const table of tables) {
    const { status, stdout } = await listTable(kernel, table.name);
    if (table.chains.length > 0 ? isTableIntact(kernel, table, stdout) : status !== 0) continue;
    repairs.push(replaceTablesRepair(kernel, [table]));
  }
  return repairs;
}

/**
 * Like `planTables`, but for tables between which rules move. All change in one transaction, so that no packet misses a
 * rule. It lists no table that should not exist.
 */
export async function planAtomicTables(
  kernel: KernelAccess,
  tables: readonly NftTable[],
): Promise<readonly Repair[]> {
  const present = (await kernel.run('nft', ['list', 'tables', 'inet'])).stdout.split('\n');
  const differing: NftTable[] = [];
  for (const table of tables) {
    const differs =
      table.chains.length > 0
        ? !isTableIntact(kernel, table, (await listTable(kernel, table.name)).stdout)
        : present.includes(`table inet ${table.name}`);
    if (differs) differing.push(table);
  }
  return differing.length > 0 ? [replaceTablesRepair(kernel, differing)] : [];
}

/**
 * Returns the arguments with which nft replaces the tables. There are many, because nft cannot open Node's input socket
 * as a file, and one argument is limited to 128 KiB.
 */
export function nftArguments(...tables: readonly NftTable[]): readonly string[] {
  const transaction = tables.flatMap(commandsOf).join('; ');
  return transaction.split(/(?<=[,;]) /);
}

function replaceTablesRepair(kernel: KernelAccess, tables: readonly NftTable[]): Repair {
  return {
    changes: tables.map(
      ({ name, chains }) =>
        `${chains.length > 0 ? 'write' : 'delete'} the nftables table inet ${name}`,
    ),
    async apply() {
      outputOf('nft', await kernel.run('nft', nftArguments(...tables)));
      for (const { name } of tables.filter(({ chains }) => chains.length > 0))
        kernel.ownTables?.set(name, hash('sha256', (await listTable(kernel, name)).stdout));
    },
  };
}

/** The listing has the handles, which change when a program loads the table again, and nothing that packets change. */
async function listTable(kernel: KernelAccess, name: string): Promise<IpOutput> {
  const listed = await kernel.run('nft', [
    '--handle',
    '--stateless',
    'list',
    'table',
    'inet',
    name,
  ]);
  return { ...listed, stdout: listed.stdout.replace(/\s*elements = \{[^}]*\}/g, '') };
}

function isTableIntact(
  { ownTables }: KernelAccess,
  { name, chains }: NftTable,
  listing: string,
): boolean {
  if (ownTables !== undefined && ownTables.get(name) !== hash('sha256', listing)) return false;
  if (/flags dormant|policy drop/.test(listing)) return false;
  const rules = listing.split('\n').filter((line) => /[^{] # handle \d+$/.test(line));
  const comments = chains.flatMap((chain) => chain.rules.map((rule) => commentOf(chain, rule)));
  return (
    rules.length === comments.length && comments.every((text, at) => rules[at]?.includes(text))
  );
}

function commentOf({ hook = '' }: NftChain, rule: string): string {
  return `comment "${hash('sha256', `${hook} ${rule}`).slice(0, 12)}"`;
}

function commandsOf({ name, chains, sets = [] }: NftTable): readonly string[] {
  const table = `inet ${name}`;
  const content = chains.flatMap((chain) => [
    `add chain ${table} ${chain.name}${chain.hook ? ` { ${chain.hook}; }` : ''}`,
    ...chain.rules.map(
      (rule) => `add rule ${table} ${chain.name} ${rule} ${commentOf(chain, rule)}`,
    ),
  ]);
  // Deleting a missing table would fail, so the transaction adds it first.
  const removal = [`add table ${table}`, `delete table ${table}`];
  if (chains.length === 0) return removal;
  return [
    ...removal,
    `add table ${table}`,
    ...sets.map((set) => `add set ${table} ${set}`),
    ...content,
  ];
}
