/**
 * Reloads firewalld without losing its runtime settings. A plain reload discards what was added without `--permanent`,
 * which may be the port of SSH or of the agent.
 */
import type { KernelAccess } from '../access.ts';
import { firewallCmd } from './read.ts';

/** For each one-line list in the listing of a firewalld zone, the option of `firewall-cmd` that adds an item to it. */
const listOptions: Readonly<Record<string, string>> = {
  sources: '--add-source',
  services: '--add-service',
  ports: '--add-port',
  protocols: '--add-protocol',
  'source-ports': '--add-source-port',
  'icmp-blocks': '--add-icmp-block',
};

/** Reloads firewalld, and adds to its zones what they lost. Rejects with the first failure, after it has tried every item. */
export async function reloadFirewalld(kernel: KernelAccess): Promise<void> {
  const before = zoneItems(await firewallCmd(kernel, ['--list-all-zones']));
  const errors: unknown[] = [];
  // Go on after a failure. On a busy host the command can time out while firewalld completes the reload.
  await firewallCmd(kernel, ['--reload']).catch((error) => errors.push(error));
  const after = zoneItems(await firewallCmd(kernel, ['--list-all-zones']));
  for (const [zone, kept] of after) {
    for (const option of before.get(zone) ?? []) {
      if (kept.includes(option)) continue;
      await firewallCmd(kernel, [`--zone=${zone}`, option]).catch((error) => errors.push(error));
    }
  }
  if (errors.length > 0) throw errors[0];
}

/** Turns the output of `--list-all-zones` into the options that add each item, by zone. */
function zoneItems(listing: string): ReadonlyMap<string, readonly string[]> {
  return new Map(
    listing.split(/\n(?=\S)/).map((section) => {
      const [heading = '', ...lines] = section.split('\n');
      return [heading.replace(/ .*/, ''), lines.flatMap((line) => optionsOf(line.trim()))];
    }),
  );
}

function optionsOf(line: string): readonly string[] {
  if (line.startsWith('rule ')) return [`--add-rich-rule=${line}`];
  if (line.startsWith('port=')) return [`--add-forward-port=${line.replace(/:\w+=(?=:|$)/g, '')}`];
  if (line === 'masquerade: yes') return ['--add-masquerade'];
  const [label = '', ...items] = line.split(/:? +/);
  const option = listOptions[label];
  return option === undefined ? [] : items.map((item) => `${option}=${item}`);
}
