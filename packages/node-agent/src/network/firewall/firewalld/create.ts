/**
 * Creates this cluster's policy or zone in firewalld's permanent configuration. A single `firewall-cmd` call loads each
 * from an XML file, so that a killed agent cannot leave an unusable policy or zone.
 */
import { familyOf } from '../../../support/addresses.ts';
import type { KernelAccess } from '../../kernel/access.ts';
import { type FirewalldObjectKind, firewallCmd } from './read.ts';
import { itemsOf } from './zones.ts';

/**
 * Creates a permanent firewalld policy or zone, which takes effect at the next reload. Rejects if firewalld refuses.
 */
export async function createPolicyOrZone(
  kernel: KernelAccess,
  kind: FirewalldObjectKind,
  name: string,
  sources: readonly string[],
): Promise<undefined> {
  const path = `/run/${name}.xml`;
  const xml =
    kind === 'policy'
      ? policyXml(sources)
      : zoneXml(sources, await firewallCmd(kernel, ['--permanent', '--list-all']));
  kernel.writeFile(path, xml);
  try {
    await firewallCmd(kernel, ['--permanent', `--new-${kind}-from-file=${path}`, `--name=${name}`]);
  } finally {
    await kernel.run('rm', ['-f', path]);
  }
  // Rank the zone behind the others, so that it gets only packets that the default zone would get. This takes a
  // separate call, because firewalld ignores the priority in the file.
  if (kind === 'zone')
    await firewallCmd(kernel, ['--permanent', `--zone=${name}`, '--set-priority=1000']);
}

/**
 * Returns the XML of the firewalld policy. Its priority is positive, so that the user's policies (-1 by default) decide
 * first, and only a zone's final rejection comes later.
 */
function policyXml(sources: readonly string[]): string {
  const rules = sources.map(
    (prefix) =>
      `<rule family="ipv${familyOf(prefix)}"><source address="${prefix}"/><accept/></rule>`,
  );
  const zones = '<ingress-zone name="ANY"/><egress-zone name="ANY"/>';
  return `<policy priority="1000" target="CONTINUE">${zones}${rules.join('')}</policy>`;
}

/**
 * Returns the XML of the firewalld zone. It copies the services and ports from `defaultZone`, the listing of the
 * default zone, so that containers keep their access to the host.
 */
function zoneXml(sources: readonly string[], defaultZone: string): string {
  const defaultZoneItems = (label: string): readonly string[] => itemsOf(defaultZone, label);
  const items = [
    ...sources.map((prefix) => `<source address="${prefix}"/>`),
    ...defaultZoneItems('services').map((service) => `<service name="${service}"/>`),
    ...defaultZoneItems('ports').map((port) =>
      port.replace(/(.*)\/(.*)/, '<port port="$1" protocol="$2"/>'),
    ),
  ];
  const target = defaultZoneItems('target').includes('ACCEPT') ? ' target="ACCEPT"' : '';
  return `<zone${target}>${items.join('')}</zone>`;
}
