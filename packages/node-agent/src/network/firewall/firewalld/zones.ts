/** Reads the zones of the running firewalld. */
import type { KernelAccess } from '../../kernel/access.ts';
import { firewallCmd } from './read.ts';

/** The runtime settings of a firewalld zone. */
export interface Zone {
  readonly name: string;
  readonly isDefault: boolean;
  /** True if its target is ACCEPT, so that it admits and forwards everything. */
  readonly acceptsAll: boolean;
  readonly interfaces: readonly string[];
  readonly sources: readonly string[];
  readonly services: readonly string[];
  /** Such as `22/tcp` or `5000-5010/udp`. */
  readonly ports: readonly string[];
  readonly protocols: readonly string[];
}

const zonesCache: WeakMap<
  KernelAccess,
  { readonly rules: string; readonly zones: readonly Zone[] }
> = new WeakMap();

/**
 * Lists the zones. It asks firewalld only if `rules`, its rules in the kernel, have changed since the last call.
 * Rejects if firewalld does not answer.
 */
export async function runningZones(kernel: KernelAccess, rules: string): Promise<readonly Zone[]> {
  const last = zonesCache.get(kernel);
  if (last?.rules === rules) return last.zones;
  const listing = await firewallCmd(kernel, ['--list-all-zones']);
  const conf = kernel.readFile('/etc/firewalld/firewalld.conf');
  const [, defaultZone = 'public'] = /^\s*DefaultZone\s*=\s*(\S+)/m.exec(conf) ?? [];
  const zones = listing.split(/\n(?=\S)/).map((section) => parseZone(section, defaultZone));
  zonesCache.set(kernel, { rules, zones });
  return zones;
}

function parseZone(section: string, defaultZone: string): Zone {
  const [name = ''] = section.split(/\s/);
  return {
    name,
    isDefault: name === defaultZone,
    acceptsAll: itemsOf(section, 'target').includes('ACCEPT'),
    interfaces: itemsOf(section, 'interfaces'),
    sources: itemsOf(section, 'sources'),
    services: itemsOf(section, 'services'),
    ports: itemsOf(section, 'ports'),
    protocols: itemsOf(section, 'protocols'),
  };
}

/** Returns the words after a label in firewalld's listing of one zone. */
export function itemsOf(listing: string, label: string): readonly string[] {
  return new RegExp(`^ +${label}: (.*)`, 'm').exec(listing)?.[1]?.match(/\S+/g) ?? [];
}
