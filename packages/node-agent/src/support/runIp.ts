/** Starts iproute2's `ip`, without a shell. */

import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { runProgram } from './programs.ts';

/** Runs a program: `ip` with these arguments and this input. */
export type RunIp = (args: readonly string[], input: string) => Promise<IpOutput>;

/** The result of a program. A non-zero status is not an error of `RunIp`. */
export interface IpOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly status: number;
}

/** Starts `ip`; rejects when it is missing or takes longer than 10 s. */
export async function runIp(args: readonly string[], input: string): Promise<IpOutput> {
  const { error, ...output } = await runProgram('ip', args, { input, timeout: 10_000 });
  const status = error === null ? 0 : error.code;
  if (typeof status === 'number') return { ...output, status };
  throw new Error(`cannot run ip (iproute2): ${error?.message ?? status}`);
}

/**
 * How long the output of `ip` stays cached. A change that /proc omits, such as a route's protocol, can go unnoticed for
 * this long.
 */
const maxCacheAgeMs = 600_000;

/**
 * Returns a function that runs read-only `ip` commands and caches their output, because starting programs is an idle
 * agent's largest cost. The output is reused while `readFingerprint` returns the same fingerprint of the host's network.
 */
export function createReadIp(
  run: RunIp = runIp,
  readFingerprint: () => string | undefined = networkFingerprint,
): RunIp {
  const cache = new Map<string, ReturnType<RunIp>>();
  let lastFingerprint: string | undefined;
  let cachedSinceMs = 0;
  return (args, input) => {
    const fingerprint = readFingerprint();
    if (
      fingerprint === undefined ||
      fingerprint !== lastFingerprint ||
      performance.now() - cachedSinceMs > maxCacheAgeMs
    ) {
      cache.clear();
      lastFingerprint = fingerprint;
      cachedSinceMs = performance.now();
    }
    const key = args.join(' ');
    const result = cache.get(key) ?? run(args, input);
    cache.set(key, result);
    result.catch(() => cache.delete(key));
    return result;
  };
}

/** Runs a read-only `ip` command on this host, and reuses its output while the host's network is unchanged. */
export const readIp: RunIp = createReadIp();

/** Interfaces, addresses and routes as the kernel has them now; undefined if they cannot be read. */
function networkFingerprint(): string | undefined {
  try {
    // Drop the seventh and eighth column, which count a route's users and packets, and so change all the time.
    const ipv6Routes = readProcNetTable('ipv6_route').replace(/^((?:\S+\s+){6})\S+\s+\S+/gm, '$1');
    return JSON.stringify([
      networkInterfaces(),
      readProcNetTable('route'),
      readProcNetTable('if_inet6'),
      ipv6Routes,
    ]);
  } catch {
    return undefined;
  }
}

/** Reads a network table of this process from /proc. Returns '' if the kernel lacks it. */
function readProcNetTable(table: string): string {
  const path = `/proc/self/net/${table}`;
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** The rows that `ip -json` printed. Throws if the text is neither empty nor JSON. */
export function parseJsonRows<Row>(json: string): readonly Row[] {
  const rows: unknown = json.trim() === '' ? [] : JSON.parse(json);
  return Array.isArray(rows) ? rows : [];
}
