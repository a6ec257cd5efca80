/** Resolves a name from /etc/hosts and DNS on the event loop, without the system's resolver and Node's shared threads. */
import type { LookupAddress, LookupOptions } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { textOrEmpty } from '../../support/files.ts';

/** How long each DNS server may take to answer. */
const timeoutMs = 1_000;

/** Returns the addresses of a host, or none if it has none or DNS does not answer. */
export async function lookUpDirectly(
  host: string,
  family: LookupOptions['family'],
): Promise<readonly LookupAddress[]> {
  const toLookupAddresses = (addresses: readonly string[]): readonly LookupAddress[] =>
    addresses
      .map((address) => ({ address, family: isIP(address) }))
      .filter((each) => each.family !== 0 && (!family || each.family === family));
  const lines = readFields('/etc/hosts').filter((words) => words.includes(host.toLowerCase()));
  const staticAddresses = toLookupAddresses([host, ...lines.map(([address = '']) => address)]);
  if (staticAddresses.length > 0) return staticAddresses;
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  for (const name of searchedNames(host)) {
    const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
    const found = toLookupAddresses(answers.flatMap((each) => ('value' in each ? each.value : [])));
    const hasTimedOut = answers.some((each) => 'reason' in each && each.reason.code === 'ETIMEOUT');
    if (found.length > 0 || hasTimedOut) return found;
  }
  return [];
}

/** The names to ask for, in the order of resolv.conf(5). Node's resolver does not apply the search list. */
function searchedNames(host: string): readonly string[] {
  if (host.endsWith('.')) return [host];
  const lines = readFields('/etc/resolv.conf');
  const [, ...domains] = lines.findLast(([key]) => key === 'search' || key === 'domain') ?? [];
  const minDots = Number(/\bndots:(\d+)/.exec(lines.join())?.[1] ?? 1);
  const qualifiedNames = domains.map((domain) => `${host}.${domain}`);
  return host.split('.').length > minDots ? [host, ...qualifiedNames] : [...qualifiedNames, host];
}

/** The words of each line in lower case, without comments. */
function readFields(path: string): readonly (readonly string[])[] {
  const text = textOrEmpty(path)
    .toLowerCase()
    .replace(/[#;].*/g, '');
  return text.split('\n').map((line) => line.trim().split(/\s+/));
}
