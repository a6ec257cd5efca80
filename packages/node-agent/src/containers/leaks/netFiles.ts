/** Reads the addresses of a network namespace from /proc/PID/net, which needs no privilege. Never throws. */
import { readFileSync } from 'node:fs';

/** Reads a file in /proc/PID/net. Undefined if that fails. */
export function readNetFile(process: string, name: string): string | undefined {
  try {
    return readFileSync(`/proc/${process}/net/${name}`, 'utf8');
  } catch {
    return undefined;
  }
}

/** The addresses in the namespace of a process; undefined where they cannot be read. A kernel without IPv6 has no `if_inet6`. */
export function addressesOfProcess(process: string): readonly string[] | undefined {
  const trie = readNetFile(process, 'fib_trie');
  if (trie === undefined) return undefined;
  return [...parseFibTrie(trie), ...parseIfInet6(readNetFile(process, 'if_inet6') ?? '')];
}

/**
 * Reads the local IPv4 addresses from `fib_trie`. Each is a line like `|-- 10.0.0.5` with `/32 host LOCAL` below it.
 */
export function parseFibTrie(text: string): readonly string[] {
  const found = text.matchAll(/\|-- ([\d.]+)\n(?: +\/32 .*\n)*? +\/32 host LOCAL/g);
  return [...new Set([...found].map(([, address = '']) => address))];
}

/** Reads the IPv6 addresses from `if_inet6`, in which each line begins with one as 32 hex digits. */
export function parseIfInet6(text: string): readonly string[] {
  const found = text.matchAll(/^([\da-f]{32}) /gm);
  return [...found].map(([, digits = '']) => digits.replaceAll(/(.{4})(?!$)/g, '$1:'));
}
