/** Decides whether `up` turns on DNS names for containers, and starts or stops the service that runs dnsmasq. */
import { ok, type Result } from '@hedgerow/core';
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { Plan, Step } from '../../cli/commands/up/runner.ts';
import type { Settings, SettingsFacts } from '../../cli/commands/up/settings.ts';
import { parseBoolean } from '../../cli/config/values.ts';
import { type Host, systemctl } from '../../cli/system/host.ts';
import { removeClaims } from '../claimsFile.ts';
import { dnsObstacle } from '../commands/dnsmasq.ts';
import { removeCopies } from '../copiesFile.ts';

/** `planDns` needs these facts about the host. */
export interface DnsFacts {
  readonly settings: SettingsFacts;
  readonly hasService: boolean;
  /** Why the host cannot serve DNS names, and what to do about it. Undefined if it can. */
  readonly dnsObstacle: string | undefined;
  readonly isDnsEnabled: boolean;
}

interface DnsPlan extends Plan {
  readonly isOn: boolean;
  /** The agent's options that `up` will store in up.yaml. */
  readonly settings: Settings;
}

const dnsUnitName = 'hedgerow-dns.service';

const startStep: Step = {
  title: 'Start the service hedgerow-dns',
  detail: `, which resolves containers as NAME.${dnsDomain}`,
  run: (host) => systemctl(host, 'enable', '--now', dnsUnitName),
};

const stopStep: Step = { title: 'Stop the service hedgerow-dns', run: stopDns };

/**
 * Decides whether `up` turns on DNS names for containers. They are on by default only for a new host whose firewall the
 * agent manages.
 */
export function planDns(settings: Settings, facts: DnsFacts): DnsPlan {
  const { userOptions, isNewHost } = facts.settings;
  const { dns, forwarding } = { ...settings, ...userOptions };
  const isWanted =
    dns === undefined ? isNewHost && parseBoolean(String(forwarding)) : parseBoolean(String(dns));
  const disabledPlan = {
    isOn: false,
    settings,
    notices: [],
    steps: facts.isDnsEnabled ? [stopStep] : [],
  };
  if (!isWanted) return disabledPlan;
  if (facts.dnsObstacle !== undefined)
    return {
      ...disabledPlan,
      settings: 'dns' in settings ? { ...settings, dns: 'off' } : settings,
      notices: [
        `note: container names are off, because ${facts.dnsObstacle}. Then run "hedgerow up --dns on"`,
      ],
    };
  return {
    isOn: true,
    settings: dns === undefined ? { ...settings, dns: 'on' } : settings,
    notices: [],
    steps: facts.hasService ? [startStep] : [],
  };
}

/** Inspects the host for `planDns`. */
export async function inspectDns(
  host: Host,
): Promise<Pick<DnsFacts, 'dnsObstacle' | 'isDnsEnabled'>> {
  return { dnsObstacle: await dnsObstacle(host), isDnsEnabled: isDnsEnabled(host) };
}

/** Returns true if systemd starts dnsmasq at each boot. */
export function isDnsEnabled(host: Host): boolean {
  return host.exists(`/etc/systemd/system/multi-user.target.wants/${dnsUnitName}`);
}

/** Stops and disables the service that runs dnsmasq, if it is enabled, and removes systemd-resolved's route to it. */
export async function stopDns(host: Host): Promise<Result<unknown>> {
  if (!isDnsEnabled(host)) return ok(undefined);
  if (host.exists('/sys/class/net/hedgerow-dns')) {
    const stopped = await systemctl(host, 'stop', 'hedgerow-resolved.service');
    if (!stopped.ok) return stopped;
  }
  return systemctl(host, 'disable', '--now', dnsUnitName);
}

/** Removes the claims and copies of DNS names from the state directory. */
export function removeDnsState(stateDir: string): void {
  removeClaims(stateDir);
  removeCopies(stateDir);
}
