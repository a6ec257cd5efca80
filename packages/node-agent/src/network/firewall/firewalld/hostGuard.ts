/**
 * Keeps the host's closed ports closed to pools that the agent has put in the zone `trusted`. Containers reach what the
 * zone of their interface admits, or else the default zone.
 */
import type { KernelAccess } from '../../kernel/access.ts';
import type { NftTable } from '../../kernel/nftables.ts';
import { addressMatches } from '../poolFilter.ts';
import { firstCaptureGroups } from './read.ts';
import type { Zone } from './zones.ts';

/** firewalld accepts these packets in a zone with the default target. */
const alwaysAdmittedMatches: readonly string[] = [
  'ct state established,related',
  'ct status dnat',
  'iifname "lo"',
  'meta l4proto { 1, 58 }',
];

/** Returns the nftables table that guards the host against these pools. Without pools it is removed. */
export function hostGuardTable(
  kernel: KernelAccess,
  device: string,
  pools: readonly string[],
  zones: readonly Zone[],
): NftTable {
  const name = `${device}_host`;
  if (pools.length === 0) return { name, chains: [] };
  const interfaceRules = zones.flatMap((zone) =>
    zone.interfaces.flatMap((each) =>
      zoneRules(kernel, zone).map((rule) => `iifname "${each.replace(/\+$/, '*')}" ${rule}`),
    ),
  );
  const defaultZone = zones.find(({ isDefault }) => isDefault);
  const rules = [
    ...alwaysAdmittedMatches.map((match) => `${match} accept`),
    ...interfaceRules,
    ...(defaultZone === undefined ? ['reject'] : zoneRules(kernel, defaultZone)),
  ];
  const input = {
    name: 'input',
    hook: 'type filter hook input priority 20',
    rules: addressMatches('saddr', pools).map((match) => `${match} goto zones`),
  };
  return { name, chains: [{ name: 'zones', rules }, input] };
}

function zoneRules(kernel: KernelAccess, zone: Zone): readonly string[] {
  if (zone.acceptsAll) return ['accept'];
  const matches = [
    ...serviceMatches(kernel, zone.services),
    ...zone.ports.map((port) => port.replace(/(.*)\/(.*)/, '$2 dport $1')),
    ...zone.protocols.map((protocol) => `meta l4proto ${protocol}`),
  ];
  return [...matches.map((match) => `${match} accept`), 'reject'];
}

/** Returns the ports of these services and of those that they include. A service for one destination stays closed. */
function serviceMatches(kernel: KernelAccess, services: readonly string[]): readonly string[] {
  const names = new Set(services);
  const matches: string[] = [];
  for (const name of names) {
    const file = `firewalld/services/${name}.xml`;
    const text = kernel.readFile(`/etc/${file}`) || kernel.readFile(`/usr/lib/${file}`);
    const xml = text.replace(/<!--.*?-->/gs, '').replaceAll("'", '"');
    if (xml.includes('<destination')) continue;
    for (const included of firstCaptureGroups(xml, /<include service="([^"]+)"/g))
      names.add(included);
    const ports = xml.matchAll(/<port(?=[^>]*\sprotocol="(\w+)")[^>]*\sport="([\w-]+)"/g);
    for (const [, protocol, port] of ports) matches.push(`${protocol} dport ${port}`);
  }
  return matches;
}
