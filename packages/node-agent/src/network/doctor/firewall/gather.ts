/** Reads the host's forward chains from both iptables backends and from nftables, which all filter the same packets. Changes nothing. */

import { readFile } from 'node:fs/promises';
import { runProgram } from '../../../support/programs.ts';
import type { ForwardChain } from './chains.ts';
import { parseIptables } from './iptables.ts';
import { parseNftables } from './nftables.ts';

/** Reads the chains that filter forwarded packets. Undefined if no firewall program is installed, or without root. */
export async function gatherFirewall(): Promise<readonly ForwardChain[] | undefined> {
  const [ipv4Chains, ipv6Chains, nftChains] = await Promise.all([
    readIptables('iptables', 'ip_tables_names'),
    readIptables('ip6tables', 'ip6_tables_names'),
    readNftables(),
  ]);
  const iptablesChains = [...ipv4Chains, ...ipv6Chains];
  if (iptablesChains.length === 0) return nftChains;
  const nftCounterpart = ({ program, families }: ForwardChain): ForwardChain | undefined => {
    const nftLabel = `${families[0] === 4 ? 'ip' : 'ip6'} filter FORWARD`;
    return nftChains?.find(({ label }) => program.endsWith('-nft') && label === nftLabel);
  };
  // Prefer the listing of iptables-nft, because nft cannot show iptables extensions. But iptables silently omits a
  // lookup in a set, so that a ban would seem to drop everything.
  const usableChains = iptablesChains.filter((chain) => !nftCounterpart(chain)?.usesSets);
  const counterparts = usableChains.map(nftCounterpart);
  return [...usableChains, ...(nftChains ?? []).filter((chain) => !counterparts.includes(chain))];
}

async function readIptables(name: string, loadedTables: string): Promise<readonly ForwardChain[]> {
  const read = async (program: string): Promise<readonly ForwardChain[]> => {
    const text = await outputOf(program, ['-w', '-S']);
    return text === undefined ? [] : [parseIptables(program, text)];
  };
  // Check first whether the legacy table is loaded, because listing it would create it.
  const loadedTablesText = await readFile(`/proc/net/${loadedTables}`, 'utf8').catch(() => '');
  const nftChains = await read(`${name}-nft`);
  if (!/^filter$/m.test(loadedTablesText)) return nftChains;
  const legacyChains = await read(`${name}-legacy`);
  // Fall back to the plain name: before version 1.8, iptables has one backend, and its program has no suffix.
  return nftChains.length + legacyChains.length === 0
    ? read(name)
    : [...nftChains, ...legacyChains];
}

async function readNftables(): Promise<readonly ForwardChain[] | undefined> {
  const text = await outputOf('nft', ['--json', '--terse', 'list', 'ruleset']);
  try {
    return text === undefined ? undefined : parseNftables(text);
  } catch {
    // Treat the rules as unreadable. Some versions of nft print broken JSON for the extensions of iptables.
    return undefined;
  }
}

/** Runs a program and returns its output. Undefined if it is missing, fails or takes over 5 s. */
async function outputOf(program: string, args: readonly string[]): Promise<string | undefined> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  const { error, stdout } = await runProgram(program, args, { env, timeout: 5000 });
  return error === null ? stdout : undefined;
}
