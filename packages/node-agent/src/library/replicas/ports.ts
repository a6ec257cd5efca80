/** Chooses where a listed replica listens. Replicas that share a host take its listed ports in turn. */
import { lookup } from 'node:dns/promises';
import { type Result, refuse } from '@hedgerow/core';
import { ownAddresses } from '../../transport/index.ts';
import { addressOf, splitEntry } from './list.ts';
import type { Self } from './self.ts';

/**
 * Calls `start` with each possible `listen` until one is free, beginning with that of the replica's last entry. `start`
 * also gets the entry, if it is known. Codes: those of `start`, and `not-listed` if no entry resolves to this host.
 */
export async function onOwnPort<T>(
  { options, entries, notes }: Self,
  start: (listen: readonly string[], entry: string | undefined) => Promise<Result<T>>,
): Promise<Result<T>> {
  const last = notes.value.entry;
  if (options.listen) return start(options.listen, last);
  let started: Result<T> = refuse(
    'not-listed',
    'The entries of `replicas` have different ports, and none resolves to an address of this host. Correct the list or, behind NAT, set `listen`.',
  );
  if (last !== undefined) {
    started = await start(listenOf(last), last);
    if (!isPortTaken(started) || !entries.includes(last)) return started;
  }
  const [first = [], ...others] = entries.map(listenOf);
  if (others.every((listen) => listen.join() === first.join())) return start(first, last);
  for (const entry of entries) {
    if (!(await isLocal(entry))) continue;
    started = await start(listenOf(entry), entry);
    if (!isPortTaken(started)) break;
  }
  return started;
}

function isPortTaken(started: Result<unknown>): boolean {
  return !started.ok && started.error.code === 'address-in-use';
}

/** All interfaces, because a host's addresses can change. A loopback entry stays private to its host. */
function listenOf(entry: string): readonly string[] {
  const { host, port } = splitEntry(entry);
  if (host === 'localhost') return [`/ip4/127.0.0.1/tcp/${port}`];
  if (isLoopback(host)) return [addressOf(entry)];
  return [`/ip4/0.0.0.0/tcp/${port}`, `/ip6/::/tcp/${port}`];
}

function isLoopback(address: string): boolean {
  return /^(127(\.\d+){3}|::1)$/.test(address);
}

async function isLocal(entry: string): Promise<boolean> {
  const found = await lookup(splitEntry(entry).host, { all: true }).catch(() => []);
  return found.some(({ address }) => isLoopback(address) || ownAddresses().has(address));
}
