/** Reads the output of `iptables-save`, and knows when rules that were written with nft make it unreliable. */
import type { IpOutput } from '../../../support/runIp.ts';
import type { Backend } from './backends.ts';
import type { ListedRule, ListedTables } from './listing.ts';

/** True if `iptables-save` has failed on a rule of nft, omitted a table for one, or may have misread one. */
export function needsNft({ status, stdout, stderr }: IpOutput): boolean {
  if (status !== 0) return stderr.includes('Parsing nftables rule failed');
  if (/(filter|nat|raw)' is incompatible/.test(stdout)) return true;
  // iptables omits a lookup in a set, so that a list of banned addresses looks like a rule that drops everything.
  return stdout.includes('(nf_tables)') && /^-A FORWARD -j DROP$/m.test(stdout);
}

/**
 * Returns what `iptables-save -t` prints. With nftables, that program fetches every table from the kernel, including
 * kube-proxy's nat table. So it runs only if `iptables -S`, which fetches one, fails or may have met a rule of nft.
 */
export async function saveOneTable({ kernel, program }: Backend, table: string): Promise<IpOutput> {
  const listed = await kernel.run(program, ['-w', '-t', table, '-S']);
  const isDoubtful = /incompatible|^-A FORWARD -j DROP$/m.test(listed.stdout + listed.stderr);
  if (listed.status !== 0 || isDoubtful) return kernel.run(`${program}-save`, ['-t', table]);
  const declared = listed.stdout.replace(/^-[PN] /gm, ':');
  return { ...listed, stdout: `*${table}\n${declared}` };
}

/** Parses the output of `iptables-save`. */
export function parseIptablesSave(output: string): ListedTables {
  const tables = new Map<string, Map<string, ListedRule[]>>();
  let chains = new Map<string, ListedRule[]>();
  for (const line of output.split('\n')) {
    const [head = '', chain = '', ...words] = line.split(' ');
    if (head.startsWith('*')) {
      chains = new Map();
      tables.set(head.slice(1), chains);
    } else if (head.startsWith(':')) chains.set(head.slice(1), []);
    else if (head === '-A') chains.get(chain)?.push({ text: words.join(' ') });
  }
  return tables;
}
