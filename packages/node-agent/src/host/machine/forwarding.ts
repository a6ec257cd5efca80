/** Whether this host forwards packets, without which routes to other hosts' pods lead nowhere. */
import { readFileSync } from 'node:fs';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/pool';

const switches = {
  4: { name: 'net.ipv4.ip_forward', path: '/proc/sys/net/ipv4/ip_forward' },
  6: { name: 'net.ipv6.conf.all.forwarding', path: '/proc/sys/net/ipv6/conf/all/forwarding' },
} as const;

/** One sentence for each address family of the pools that is not forwarded. */
export function forwardingProblems(
  pools: readonly Pick<Pool, 'prefix'>[],
  read: (path: string) => string = readSwitch,
): readonly Diagnostic[] {
  const families = new Set(pools.map(({ prefix }) => (prefix.includes(':') ? 6 : 4)));
  return [...families].sort().flatMap((family) => {
    const { name, path } = switches[family];
    if (read(path).trim() !== '0') return [];
    return [waiting('forwarding', 'off', { setting: name })];
  });
}

/** '' when it cannot be read: then nobody knows. */
function readSwitch(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
