// Whether this host forwards packets, without which routes to other hosts' pods lead nowhere.

import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { familyOf } from '../support/addresses.ts';
import { textOrEmpty } from '../support/files.ts';

/** The sysctl that enables forwarding, by address family. */
export const forwardingSysctls = {
  4: 'net.ipv4.ip_forward',
  6: 'net.ipv6.conf.all.forwarding',
} as const;

/** The value of a sysctl; empty if it cannot be read. */
export function readSysctl(name: string, read: (path: string) => string = textOrEmpty): string {
  return read(`/proc/sys/${name.replaceAll('.', '/')}`).trim();
}

/** Returns a waiting entry for each address family of the pools that this host does not forward. */
export function forwardingProblems(
  pools: readonly Pick<Pool, 'prefix'>[],
  read: (path: string) => string = textOrEmpty,
): readonly Diagnostic[] {
  const families = new Set(pools.map(({ prefix }) => familyOf(prefix)));
  return [...families].sort().flatMap((family) => {
    const setting = forwardingSysctls[family];
    return readSysctl(setting, read) === '0' ? [waiting('forwarding', 'off', { setting })] : [];
  });
}
