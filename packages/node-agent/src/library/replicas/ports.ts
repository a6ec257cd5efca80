/** Chooses where a listed replica listens. Replicas that share a host take its listed ports in turn. */
import { type Result, refuse } from '@hedgerow/core';
import { lookUpHost } from '../../member/transport/hostLookup.ts';
import { ownAddresses } from '../../member/transport/index.ts';
import { addressOf, splitEntry } from './list.ts';
import type { LocalReplica } from './self.ts';

/**
 * Calls `start` with each possible `listen` until one is free, beginning with that of the replica's last entry. `start`
 * also gets the entry, if it is known. Codes: those of `start`, and `not-listed` if no entry resolves to this host.
 */
export async function startOnOwnPort<T>(
  self: LocalReplica,
  start: (listen: readonly string[], entry: string | undefined) => Promise<Result<T>>,
): Promise<Result<T>> {
  const { options, entries, notes } = self;
  const lastEntry = notes.value.entry;
  for (const entry of await replacementEntries(self)) {
    const result = await start(options.listen ?? listenAddresses(entry), entry);
    if (!isPortTaken(result)) return result;
  }
  if (options.listen) return start(options.listen, lastEntry);
  let started: Result<T> = refuse(
    'not-listed',
    'The entries of `replicas` have different ports, and none resolves to an address of this host. Correct the list or, behind NAT, set `listen`.',
  );
  const [first = [], ...others] = entries.map(listenAddresses);
  const haveSameListen = others.every((listen) => listen.join() === first.join());
  // An edited entry may resolve late, or to an address in front of this host.
  if (haveSameListen && addedEntries(self).length > 0) {
    const result = await start(first, lastEntry);
    if (!isPortTaken(result)) return result;
  }
  if (lastEntry !== undefined) {
    started = await start(listenAddresses(lastEntry), lastEntry);
    if (!isPortTaken(started) || !entries.includes(lastEntry)) return started;
  }
  if (haveSameListen) return start(first, lastEntry);
  for (const entry of entries) {
    if (!(await isEntryOnThisHost(entry))) continue;
    started = await start(listenAddresses(entry), entry);
    if (!isPortTaken(started)) break;
  }
  return started;
}

/** The new entries of this host that may replace the replica's last one. Those with its port come first. */
export async function replacementEntries(self: LocalReplica): Promise<readonly string[]> {
  const { entry: last } = self.notes.value;
  if (last === undefined) return [];
  const lastHostAndPort = splitEntry(last);
  const foundEntries: string[] = [];
  for (const entry of addedEntries(self)) {
    const { host, port } = splitEntry(entry);
    if (self.options.listen?.every((address) => !address.endsWith(`/tcp/${port}`))) continue;
    if (host !== lastHostAndPort.host && !(await isEntryOnThisHost(entry))) continue;
    if (port === lastHostAndPort.port) foundEntries.unshift(entry);
    else foundEntries.push(entry);
  }
  return foundEntries;
}

/**
 * The entries that the list gained when it lost this replica's. A list that was only shortened has none, so a dropped
 * replica never takes the port of a stopped one.
 */
function addedEntries({ entries, notes }: LocalReplica): readonly string[] {
  const { entry: last, list, holders } = notes.value;
  if (last === undefined || entries.includes(last)) return [];
  if (list !== undefined) return entries.filter((entry) => !list.includes(entry));
  // Without the former list, any other port may belong to another replica.
  const { port } = splitEntry(last);
  return entries.filter((entry) => holders.length <= 1 || splitEntry(entry).port === port);
}

function isPortTaken(started: Result<unknown>): boolean {
  return !started.ok && started.error.code === 'address-in-use';
}

/** All interfaces, because a host's addresses can change. A loopback entry stays private to its host. */
function listenAddresses(entry: string): readonly string[] {
  const { host, port } = splitEntry(entry);
  if (host === 'localhost') return [`/ip4/127.0.0.1/tcp/${port}`];
  if (isLoopback(host)) return [addressOf(entry)];
  return [`/ip4/0.0.0.0/tcp/${port}`, `/ip6/::/tcp/${port}`];
}

function isLoopback(address: string): boolean {
  return /^(127(\.\d+){3}|::1)$/.test(address);
}

async function isEntryOnThisHost(entry: string): Promise<boolean> {
  const found = await lookUpHost(splitEntry(entry).host).catch(() => []);
  return found.some(({ address }) => isLoopback(address) || ownAddresses().has(address));
}
