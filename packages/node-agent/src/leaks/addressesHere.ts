/**
 * Addresses in all network namespaces of this machine but this process' own, each with the place where its namespace is kept.
 * Nothing is left out: whoever takes an address for free because it is not in here must be right.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import { type AddressInUse, addressesInUse, ofList, ofTrie, read } from './addressesInUse.ts';
import { machineNamespaces, namespaceOf, namespacesOfProcesses } from './namespaces.ts';

/** Canonical texts, and a path of each namespace; '' where only its processes keep it. Code: `blind`. */
export async function addressesHere(): Promise<Result<ReadonlyMap<string, string>>> {
  const used = await machineNamespaces.inUse();
  if ('problem' in used) return refuse('blind', `Cannot inspect all containers: ${used.problem}.`);
  try {
    const { members, own } = await namespacesOfProcesses();
    const paths = pathsOf(readFileSync('/proc/self/mountinfo', 'utf8'));
    const found = new Map<string, string>();
    for (const inode of new Set([...members.keys(), ...paths.keys()])) {
      if (inode === own) continue;
      const path = paths.get(inode) ?? '';
      const text = await textOf(inode, members.get(inode), path);
      for (const each of [...ofTrie(text), ...ofList(text)]) {
        const address = parseAddress(each);
        if (address.ok) found.set(formatAddress(address.value), path);
      }
    }
    return ok(found);
  } catch (error) {
    return refuse('blind', `Cannot inspect all containers: ${(error as Error).message}.`);
  }
}

/** The same together with the addresses in this process' own namespace. Code: `blind`. */
export async function addressesAnywhere(): Promise<Result<ReadonlySet<string>>> {
  const here = await addressesHere();
  return here.ok ? ok(new Set([...here.value.keys(), ...addressesOfHost()])) : here;
}

/**
 * The same for who goes by what there is: where not everything can be seen, what processes show. A container may have its
 * namespace and no process for a moment, as a pod between two containers.
 */
export async function addressesSeen(): Promise<readonly AddressInUse[]> {
  const [here, shown] = [await addressesHere(), await addressesInUse()];
  const mounted = [...(here.ok ? here.value : [])].flatMap(([text, path]) => {
    const address = parseAddress(text);
    return address.ok && path !== '' ? [{ address: address.value, text, process: '', path }] : [];
  });
  return [...shown, ...mounted];
}

/** Canonical texts of the addresses in this process' own namespace. */
export function addressesOfHost(): readonly string[] {
  const texts = [...ofTrie(read('self', 'fib_trie')), ...ofList(read('self', 'if_inet6'))];
  return texts.flatMap((text) => {
    const address = parseAddress(text);
    return address.ok ? [formatAddress(address.value)] : [];
  });
}

/** So often a namespace is looked into that is there, and gone when it is opened. */
const mostTries = 5;

/** What one namespace says of its addresses. Containers may end meanwhile: nothing where this one has. */
async function textOf(inode: string, member: string | undefined, path: string): Promise<string> {
  for (let process = member; process !== undefined; ) {
    const text = `${read(process, 'fib_trie')}\n${read(process, 'if_inet6')}`;
    if (namespaceOf(process) === inode) return text;
    process = (await namespacesOfProcesses()).members.get(inode);
  }
  for (let tries = 1; path !== '' && machineNamespaces.inodeAt(path) === inode; tries += 1) {
    try {
      return readInside(path);
    } catch (error) {
      // Another one may be under its name by now, and have its number.
      if (tries === mostTries) throw error;
    }
  }
  return '';
}

/** Of a namespace that no process is in, such as a pod's between two containers. */
function readInside(path: string): string {
  const files = ['/proc/self/net/fib_trie', '/proc/self/net/if_inet6'];
  const options = { encoding: 'utf8', stdio: 'pipe' } as const;
  return execFileSync('nsenter', [`-n${path}`, 'cat', ...files], options);
}

/**
 * proc_pid_mountinfo(5): the fourth field of a namespace is `net:[inode]`, the fifth is where it is mounted. Where something else
 * was mounted over it, nobody can reach it any more.
 */
function pathsOf(mountInfo: string): ReadonlyMap<string, string> {
  const mounts = Array.from(
    mountInfo.matchAll(/^\S+ \S+ \S+ net:\[(\d+)\] (\S+)/gm),
    ([, inode = '', path = '']): [string, string] => [inode, path],
  );
  return new Map(mounts.filter(([inode, path]) => machineNamespaces.inodeAt(path) === inode));
}
