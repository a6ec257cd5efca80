/** Checks the options `replicas` and `secret`. */
import { isIP } from 'node:net';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { IpamOptions } from '../../contract/ipam.ts';

/** The options that all replicas share. */
export interface ReplicaList {
  /** Each entry as `HOST:PORT`, in canonical form and sorted. */
  readonly entries: readonly string[];
  readonly secret: string;
}

const minSecretLength = 32;
const maxEntries = 15;
const entryPattern = /^(\[[\da-f:.]+\]|[\w.-]{1,240}):[1-9]\d*$/i;

/** Returns undefined without `replicas`. Code: `bad-option`. */
export function replicaListOf(options: IpamOptions): Result<ReplicaList | undefined> {
  const { replicas, create, join, listen } = options;
  // A secret that is read from a file often ends in a newline.
  const secret = options.secret?.trim();
  if (replicas === undefined)
    return secret === undefined
      ? ok(undefined)
      : refuse('bad-option', '`secret` needs `replicas`, such as ["ctl-0.ctl:4710"].');
  if (create || join)
    return refuse(
      'bad-option',
      'With `replicas`, the replicas found and join their cluster themselves. Remove `create` and `join`.',
    );
  if (secret === undefined || secret.length < minSecretLength)
    return refuse(
      'bad-option',
      `\`replicas\` needs a \`secret\` of at least ${minSecretLength} characters. Create one with "openssl rand -hex 32", and pass it to every replica. To change a secret, restart the replicas in turn with the new one.`,
    );
  if (listen?.every((address) => address.endsWith('/tcp/0')))
    return refuse(
      'bad-option',
      '`replicas` needs a fixed port. Omit `listen` to use the listed one, or name a port in it.',
    );
  const entries = parseEntries(replicas);
  return entries.ok ? ok({ entries: entries.value, secret }) : entries;
}

function parseEntries(replicas: readonly string[]): Result<readonly string[]> {
  if (replicas.length === 0 || replicas.length > maxEntries)
    return refuse(
      'bad-option',
      `\`replicas\` must list 1 to ${maxEntries} replicas. With openRanges, list a few peers: all others join through them.`,
    );
  const entries: string[] = [];
  for (const text of replicas.map((each) => each.trim())) {
    const url = entryPattern.test(text) ? URL.parse(`tcp://${text.toLowerCase()}`) : null;
    if (url === null || ['0.0.0.0', '[::]'].includes(url.hostname))
      return refuse(
        'bad-option',
        `\`replicas\` has "${text}", but needs the HOST:PORT at which the others reach a replica, such as ctl-0.ctl:4710 or [fd00::1]:4710.`,
      );
    if (entries.includes(url.host))
      return refuse('bad-option', `\`replicas\` has "${text}" twice. List each replica once.`);
    entries.push(url.host);
  }
  return ok(entries.sort());
}

/** The host of an entry, without brackets, and its port. */
export function splitEntry(entry: string): { readonly host: string; readonly port: string } {
  const { hostname, port } = new URL(`tcp://${entry}`);
  return { host: hostname.replace(/^\[|\]$/g, ''), port };
}

/** True if only this machine can reach the entry. */
export function isOnLoopback(entry: string): boolean {
  const { host } = splitEntry(entry);
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

/** The multiaddr of an entry. */
export function addressOf(entry: string): string {
  const { host, port } = splitEntry(entry);
  const family = isIP(host);
  return `/${family === 0 ? 'dns' : `ip${family}`}/${host}/tcp/${port}`;
}
