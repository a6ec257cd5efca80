/**
 * Addresses in all network namespaces of this machine but this process' own, each with the place where its namespace is kept.
 * Nothing is left out: whoever takes an address for free because it is not in here must be right.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import { eachInTurns, nextTurn } from '../turns/index.ts';
import { type AddressInUse, addressesInUse, ofList, ofTrie, read } from './addressesInUse.ts';
import {
  machineNamespaces,
  mountedNamespaces,
  namespaceOf,
  namespacesOfProcesses,
} from './namespaces.ts';

/** Canonical texts, and a path of each namespace; '' where only its processes keep it. Code: `blind`. */
export async function addressesHere(): Promise<Result<ReadonlyMap<string, string>>> {
  const used = await machineNamespaces.inUse();
  if ('problem' in used) return refuse('blind', `Cannot inspect all containers: ${used.problem}.`);
  try {
    const { members, own } = await namespacesOfProcesses();
    const paths = await reachablePaths();
    const found = new Map<string, string>();
    for (const inode of new Set([...members.keys(), ...paths.keys()])) {
      if (inode === own) continue;
      await nextTurn();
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
      return await readInside(path);
    } catch (error) {
      // Another one may be under its name by now, and have its number.
      if (tries === mostTries) throw error;
    }
  }
  return '';
}

/** Of a namespace that no process is in, such as a pod's between two containers. */
async function readInside(path: string): Promise<string> {
  const files = ['/proc/self/net/fib_trie', '/proc/self/net/if_inet6'];
  return (await promisify(execFile)('nsenter', [`-n${path}`, 'cat', ...files])).stdout;
}

/** A path of each mounted namespace. One that a later mount covers is unreachable. */
async function reachablePaths(): Promise<ReadonlyMap<string, string>> {
  const paths = new Map<string, string>();
  await eachInTurns(await mountedNamespaces(), ({ inode, path }) => {
    if (machineNamespaces.inodeAt(path) === inode) paths.set(inode, path);
  });
  return paths;
}
