/** Addresses that are set in network namespaces of this machine, as far as processes show them. Never throws. */
import { readFileSync } from 'node:fs';
import { type Address, formatAddress, parseAddress } from '@hedgerow/core/address';
import { nextTurn } from '../turns/index.ts';
import { namespacesOfProcesses } from './namespaces.ts';

/** An address, and who shows that it is set in a network namespace. */
export interface AddressInUse {
  readonly address: Address;
  readonly text: string;
  /** A process in that namespace; '' where none is. */
  readonly process: string;
  /** Where the namespace is mounted, if it is known. */
  readonly path?: string;
}

/** Those of all namespaces but this process' own. What cannot be looked into is left out. */
export async function addressesInUse(): Promise<readonly AddressInUse[]> {
  const found: AddressInUse[] = [];
  try {
    const { members, own } = await namespacesOfProcesses();
    for (const [inode, process] of members) {
      if (inode === own) continue;
      await nextTurn();
      const texts = [...ofTrie(read(process, 'fib_trie')), ...ofList(read(process, 'if_inet6'))];
      for (const text of texts) {
        const address = parseAddress(text);
        if (address.ok)
          found.push({ address: address.value, text: formatAddress(address.value), process });
      }
    }
  } catch {
    // No /proc of this machine: nothing can be seen.
  }
  return found;
}

/** A file of the network that a process is in; empty where it cannot be read. */
export function read(process: string, name: string): string {
  try {
    return readFileSync(`/proc/${process}/net/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** Local IPv4 addresses: `|-- 10.0.0.5`, and `/32 host LOCAL` on the next line. */
export function ofTrie(text: string): readonly string[] {
  const found = text.matchAll(/\|-- ([\d.]+)\n\s+\/32 host LOCAL/g);
  return [...new Set([...found].map(([, address = '']) => address))];
}

/** proc_net(5): an IPv6 address begins each line, as 32 hex digits. */
export function ofList(text: string): readonly string[] {
  const found = text.matchAll(/^([\da-f]{32}) /gm);
  return [...found].map(([, digits = '']) => digits.replaceAll(/(.{4})(?!$)/g, '$1:'));
}
