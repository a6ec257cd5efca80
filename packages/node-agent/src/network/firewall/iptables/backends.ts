/**
 * Finds the iptables programs to use. A host's `iptables` leads to the backend that its administrator chose. The
 * container image cannot know that choice, so it has only `iptables-nft` and `iptables-legacy`.
 */
import type { KernelAccess } from '../../kernel/access.ts';
import { nftTableName } from './native.ts';

/** One backend of iptables for one address family. */
export interface Backend {
  readonly kernel: KernelAccess;
  readonly family: 4 | 6;
  /** Such as `ip6tables` or `iptables-legacy`. */
  readonly program: string;
}

/** Returns the host's default backend. */
export function defaultBackend(kernel: KernelAccess, family: 4 | 6): Backend {
  return { kernel, family, program: family === 4 ? 'iptables' : 'ip6tables' };
}

/**
 * Returns each backend that filters forwarded packets, because a drop in either one is final. If none does, returns
 * that of nftables. Creates no table.
 */
export async function backendsInUse(base: Backend): Promise<readonly Backend[]> {
  const { kernel, family, program } = base;
  const nftBackend = { ...base, program: `${program}-nft` };
  const legacyBackend = { ...base, program: `${program}-legacy` };
  const legacyTableNames = kernel.readFile(
    `/proc/self/net/${family === 4 ? 'ip' : 'ip6'}_tables_names`,
  );
  if (!/^filter$/m.test(legacyTableNames)) return [nftBackend];
  const forwardChainListing = await kernel.run('nft', [
    `list chain ${nftTableName(family, 'filter')} FORWARD`,
  ]);
  return forwardChainListing.status === 0 ? [nftBackend, legacyBackend] : [legacyBackend];
}
