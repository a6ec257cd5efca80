/** The MAC addresses with which a container of this node can answer. Any other answer for its address is a conflict. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { AddressHolder } from '../../contract/addresses.ts';
import { type AddressScan, readLinks, readNetFile, scanAddresses } from '../leaks/index.ts';

/** Looks up the MAC addresses of the container that has this address. Undefined if they cannot be determined. */
export type ContainerMacs = (
  address: string,
  holder: AddressHolder,
) => Promise<readonly string[] | undefined>;

/** How long one scan of all processes is reused. Milliseconds. */
const scanCacheMs = 1_000;

/**
 * Returns a lookup of a container's MAC addresses. It lists the interfaces of the container's network namespace, or
 * else reads /proc of a process in that namespace.
 */
export function createContainerMacLookup(): ContainerMacs {
  let scan: Promise<AddressScan> | undefined;
  return async (address, { netns, netnsState }) => {
    const links = netnsState === 'present' && netns ? await linksIn(netns) : undefined;
    if (links !== undefined) return macsOfLinks(links);
    if (scan === undefined) {
      scan = scanAddresses();
      setTimeout(() => {
        scan = undefined;
      }, scanCacheMs).unref();
    }
    const addressInUse = (await scan).addresses.find(
      ({ text, process }) => text === address && process !== '',
    );
    if (addressInUse !== undefined)
      return macsOfLinkLocals(readNetFile(addressInUse.process, 'if_inet6') ?? '');
    return netnsState === 'gone' ? [] : undefined;
  };
}

interface LinkRow {
  readonly address?: string;
  readonly linkinfo?: { readonly info_kind?: string };
}

async function linksIn(netns: string): Promise<readonly LinkRow[] | undefined> {
  const links = await readLinks(netns);
  if (links !== undefined)
    return links.map(({ mac, kind }) => ({
      ...(mac && { address: mac }),
      linkinfo: { info_kind: kind },
    }));
  // Fall back to `nsenter`, which needs CAP_SYS_ADMIN, if the statically linked plugin cannot list the interfaces.
  try {
    const args = [`-n${netns}`, 'ip', '-json', '-details', 'link', 'show'];
    return JSON.parse((await promisify(execFile)('nsenter', args, { timeout: 2_000 })).stdout);
  } catch {
    return undefined;
  }
}

/**
 * Returns the MAC addresses in the output of `ip -json -details link show`. Undefined if a bridge or tap device may
 * lead to a VM, whose MAC address the namespace does not show.
 */
export function macsOfLinks(links: readonly LinkRow[]): readonly string[] | undefined {
  if (links.some(({ linkinfo }) => /bridge|tun|tap/.test(linkinfo?.info_kind ?? '')))
    return undefined;
  return links.flatMap(({ address }) => address ?? []);
}

/**
 * Derives MAC addresses from the link-local addresses in /proc/PID/net/if_inet6. Undefined unless each of those is
 * built from a MAC address (RFC 4291, appendix A).
 */
export function macsOfLinkLocals(text: string): readonly string[] | undefined {
  const lines = text.split('\n').filter((line) => line.startsWith('fe80'));
  const macs = lines.flatMap((line) => {
    const [, first = '', vendor, rest] = /^fe800{12}(..)(.{4})fffe(.{6}) /.exec(line) ?? [];
    if (rest === undefined || /\s(tap|k6t)\S*$/.test(line)) return [];
    const firstOctet = (Number.parseInt(first, 16) ^ 2).toString(16).padStart(2, '0');
    return [`${firstOctet}${vendor}${rest}`.replace(/(..)(?!$)/g, '$1:')];
  });
  return macs.length > 0 && macs.length === lines.length ? macs : undefined;
}
