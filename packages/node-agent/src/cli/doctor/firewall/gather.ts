/** Reads the host's forward chains from both iptables backends and from nftables, which all filter the same packets. Changes nothing. */

import { readFile } from 'node:fs/promises';
import { runProgram } from '../../../support/programs.ts';
import type { ForwardChain } from './chains.ts';
import { parseIptables } from './iptables.ts';
import { parseNftables } from './nftables.ts';

/** Reads the chains that filter forwarded packets. Undefined if no firewall program is installed, or without root. */
export async function gatherFirewall(): Promise<readonly ForwardChain[] | undefined> {
  const [four, six, native] = await Promise.all([
    ofIptables('iptables', 'ip_tables_names'),
    ofIptables('ip6tables', 'ip6_tables_names'),
    ofNftables(),
  ]);
  const listed = [...four, ...six];
  if (listed.length === 0) return native;
  const twinOf = ({ program, families }: ForwardChain): ForwardChain | undefined => {
    const same = `${families[0] === 4 ? 'ip' : 'ip6'} filter FORWARD`;
    return native?.find(({ label }) => program.endsWith('-nft') && label === same);
  };
  // Prefer the listing of iptables-nft, because nft cannot show iptables extensions. But iptables silently omits a
  // lookup in a set, so that a ban would seem to drop everything.
  const shown = listed.filter((chain) => !twinOf(chain)?.usesSets);
  const twins = shown.map(twinOf);
  return [...shown, ...(native ?? []).filter((chain) => !twins.includes(chain))];
}

async function ofIptables(name: string, loadedTables: string): Promise<readonly ForwardChain[]> {
  const read = async (program: string): Promise<readonly ForwardChain[]> => {
    const text = await outputOf(program, ['-w', '-S']);
    return text === undefined ? [] : [parseIptables(program, text)];
  };
  // Check first whether the legacy table is loaded, because listing it would create it.
  const loaded = await readFile(`/proc/net/${loadedTables}`, 'utf8').catch(() => '');
  const modern = await read(`${name}-nft`);
  if (!/^filter$/m.test(loaded)) return modern;
  const legacy = await read(`${name}-legacy`);
  // Fall back to the plain name: before version 1.8, iptables has one backend, and its program has no suffix.
  return modern.length + legacy.length === 0 ? read(name) : [...modern, ...legacy];
}

async function ofNftables(): Promise<readonly ForwardChain[] | undefined> {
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
