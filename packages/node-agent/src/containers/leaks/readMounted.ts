/** Reads the addresses of network namespaces that have a mount and no process, such as a pod's between two containers. Never throws. */

import { existsSync } from 'node:fs';
import { bundledPluginPath } from '../../support/ownPlugin.ts';
import { runProgram } from '../../support/programs.ts';
import { parseFibTrie, parseIfInet6 } from './netFiles.ts';
import type { InspectionFailure } from './types.ts';

/** The addresses of one namespace, or why they are unknown. */
export type NamespaceReading = readonly string[] | InspectionFailure;

const subprocessLimits = {
  timeout: 5_000,
  killSignal: 'SIGKILL',
  maxBuffer: 64 * 1024 * 1024,
} as const;
/** The most namespace paths to pass to one process, which keeps its command line well below the kernel's limit. */
const pathsPerCall = 1_000;

/**
 * Reads the addresses of the network namespace at each path. Netlink needs CAP_NET_ADMIN and the statically linked
 * plugin. The fallback, `nsenter`, needs CAP_SYS_ADMIN.
 */
export async function readMountedAddresses(
  paths: readonly string[],
): Promise<readonly NamespaceReading[]> {
  const readings: NamespaceReading[] = [];
  for (let at = 0; at < paths.length; at += pathsPerCall)
    readings.push(...(await readViaNetlink(paths.slice(at, at + pathsPerCall))));
  for (const [at, reading] of readings.entries()) {
    const path = paths[at] ?? '';
    if (!('problem' in reading) || !existsSync(path)) continue;
    const nsenterResult = await readViaNsenter(path);
    if (nsenterResult === 'denied') break;
    readings[at] = nsenterResult ?? reading;
  }
  return readings;
}

/** The interfaces of a namespace, by netlink; undefined where they cannot be read. `mac` and `kind` may be empty. */
export async function readLinks(
  path: string,
): Promise<readonly { readonly mac: string; readonly kind: string }[] | undefined> {
  const [line = ''] = await netlinkLines('list-links', [path]);
  const [status, ...links] = line.split(' ');
  if (status !== 'ok') return undefined;
  return links.map((link) => {
    const [mac = '', kind = ''] = link.split('/');
    return { mac, kind };
  });
}

/**
 * Runs the plugin to read the addresses of these network namespaces over netlink. The plugin's code for that is in
 * packages/cni/native/addresses.c.
 */
async function readViaNetlink(paths: readonly string[]): Promise<readonly NamespaceReading[]> {
  const lines = await netlinkLines('list-addresses', paths);
  return paths.map((_, at) => {
    const [status, ...rest] = (lines[at] ?? '').split(' ');
    if (status === 'ok') return rest;
    const reason = status === 'error' ? rest.join(' ') : 'the static hedgerow-ipam did not answer';
    return { problem: `${reason}; that needs CAP_NET_ADMIN and Linux 4.20, or CAP_SYS_ADMIN` };
  });
}

async function netlinkLines(verb: string, paths: readonly string[]): Promise<readonly string[]> {
  if (bundledPluginPath === undefined) return [];
  const { error, stdout } = await runProgram(bundledPluginPath, [verb, ...paths], {
    ...subprocessLimits,
    env: {},
  });
  return error === null ? stdout.split('\n').slice(0, -1) : [];
}

/** Reads a namespace's addresses with `nsenter`. Returns `denied` if this process may not enter any namespace. */
async function readViaNsenter(path: string): Promise<readonly string[] | 'denied' | undefined> {
  const files = ['fib_trie', 'if_inet6'].map((name) => `/proc/self/net/${name}`).filter(existsSync);
  const options = { ...subprocessLimits, env: { ...process.env, LC_ALL: 'C' } };
  const { error, stdout } = await runProgram('nsenter', [`-n${path}`, 'cat', ...files], options);
  if (error === null) return [...parseFibTrie(stdout), ...parseIfInet6(stdout)];
  return /not permitted|spawn nsenter/.test(String(error)) ? 'denied' : undefined;
}
