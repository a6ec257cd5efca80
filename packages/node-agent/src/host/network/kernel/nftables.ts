/**
 * Keeps whole nftables tables. Versions of nft print one rule differently, so each rule carries a digest of its text as a comment,
 * and the digests are compared.
 */
import { hash } from 'node:crypto';
import { type KernelAccess, outputOf } from './access.ts';
import type { Repair } from './repair.ts';

/** An nftables table of the family `inet`. If it has no chains, it is removed from the kernel. */
export interface NftTable {
  readonly name: string;
  readonly chains: readonly NftChain[];
  /**
   * If set, the agent changes the kernel's table only if its listing contains one of these strings. That protects
   * another cluster's nftables table of the same name.
   */
  readonly onlyWith?: readonly string[];
}

interface NftChain {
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
    const { status, stdout } = await kernel.run('nft', [
      '--handle',
      'list',
      'table',
      'inet',
      table.name,
    ]);
    if (table.onlyWith?.every((text) => !stdout.includes(text))) continue;
    const isWanted = table.chains.length > 0;
    if (isWanted ? matches(table, stdout) : status !== 0) continue;
    repairs.push({
      changes: [`${isWanted ? 'write' : 'delete'} the nftables table inet ${table.name}`],
      async apply() {
        outputOf('nft', await kernel.run('nft', nftArguments(table)));
      },
    });
  }
  return repairs;
}

/**
 * Returns the arguments with which nft replaces the table. There are many, because nft cannot open Node's input socket
 * as a file, and one argument is limited to 128 KiB.
 */
export function nftArguments(table: NftTable): readonly string[] {
  return transactionOf(table).split(/(?<=[,;]) /);
}

function matches({ chains }: NftTable, listing: string): boolean {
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

function transactionOf({ name, chains }: NftTable): string {
  const table = `inet ${name}`;
  const content = chains.flatMap((chain) => [
    `add chain ${table} ${chain.name}${chain.hook ? ` { ${chain.hook}; }` : ''}`,
    ...chain.rules.map(
      (rule) => `add rule ${table} ${chain.name} ${rule} ${commentOf(chain, rule)}`,
    ),
  ]);
  // Deleting a missing table would fail, so the transaction adds it first.
  const removal = [`add table ${table}`, `delete table ${table}`];
  return (chains.length === 0 ? removal : [...removal, `add table ${table}`, ...content]).join(
    '; ',
  );
}
