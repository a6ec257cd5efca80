/** Checks the services that containers need: that Docker's driver answers now, and that systemd starts each of them at the next boot. */

import type { Facts, RuntimeFacts, ServiceFacts } from '../../cli/doctor/facts.ts';
import type { Finding } from '../../cli/doctor/findings.ts';
import { type Host, hasService } from '../../cli/system/host.ts';
import { defaultSocket } from '../docker/defaults.ts';
import { callEngine } from '../docker/engine.ts';
import { hasPluginSpec } from '../setup/docker.ts';
import { runtimeFault } from './messages.ts';

const agentUnit = 'hedgerow.service';
const podmanUnit = 'hedgerow-podman.service';
const dnsUnit = 'hedgerow-dns.service';
const driverSocket = 'hedgerow-docker.socket';
const driverUnit = 'hedgerow-docker.service';
const dockerUnit = 'docker.service';
const writeSpecCommand = `mkdir -p /etc/docker/plugins && echo unix://${defaultSocket} >/etc/docker/plugins/hedgerow.spec`;

/** Inspects the services of a host that `up` has set up. Undefined on any other host. */
export async function gatherServices(
  { runtimes, lookup }: Facts,
  host: Host,
): Promise<ServiceFacts | undefined> {
  if (runtimes === undefined) return undefined;
  const runtimeInUse = (wanted: RuntimeFacts['id']): RuntimeFacts | undefined =>
    runtimes.find(
      ({ id, hasNetwork, wasConfigured }) => id === wanted && (hasNetwork || wasConfigured),
    );
  const docker = runtimeInUse('docker');
  const units = [
    agentUnit,
    ...(runtimeInUse('podman') ? [podmanUnit] : []),
    ...(lookup ? [dnsUnit] : []),
    ...(docker ? [driverSocket, driverUnit, dockerUnit] : []),
  ];
  const hasSystemd = hasService(host);
  // Only root may connect to the driver.
  const asksDriver = docker?.isUnreachable === false && process.geteuid?.() === 0;
  return {
    hasSystemd,
    disabled: hasSystemd ? await disabledUnits(host, units) : [],
    isDriverDown: asksDriver && !(await callEngine(defaultSocket, '/Plugin.Activate')).ok,
    lacksPluginSpec: docker !== undefined && !hasPluginSpec(host),
  };
}

async function disabledUnits(
  host: Host,
  units: readonly string[],
): Promise<ServiceFacts['disabled']> {
  const shown = await host.exec('systemctl', 'show', '--property=Id,UnitFileState', ...units);
  return (shown.ok ? shown.value.split('\n\n') : []).flatMap((properties) => {
    const unit = /^Id=(.+)$/m.exec(properties)?.[1];
    const state = /^UnitFileState=(disabled|masked|enabled-runtime)$/m.exec(properties)?.[1];
    return unit && state ? { unit, isMasked: state === 'masked' } : [];
  });
}

/** Returns the commands after which systemd starts these units now and at each boot. */
function enableCommands(disabled: ServiceFacts['disabled']): readonly string[] {
  const masked = disabled.filter(({ isMasked }) => isMasked).map(({ unit }) => unit);
  // The driver's service has no install section, because its socket starts it.
  const installable = disabled.map(({ unit }) => unit).filter((unit) => unit !== driverUnit);
  return [
    ...(masked.length > 0 ? [`systemctl unmask ${masked.join(' ')}`] : []),
    ...(installable.length > 0 ? [`systemctl enable --now ${installable.join(' ')}`] : []),
  ];
}

/** Returns the disabled ones of these units. */
function disabledAmong({ services }: Facts, ...units: string[]): ServiceFacts['disabled'] {
  return services?.disabled.filter(({ unit }) => units.includes(unit)) ?? [];
}

/** Returns the command that starts a stopped agent whose unit is disabled. Undefined if the unit is enabled. */
export function enableAgentCommand(facts: Facts): string | undefined {
  if (disabledAmong(facts, agentUnit).length === 0) return undefined;
  return enableCommands(disabledAmong(facts, agentUnit, podmanUnit)).join(' && ');
}

/** Reports the driver if it is down, and the disabled units. A service that is both stopped and disabled gets one finding. */
export function checkServices(facts: Facts): readonly Finding[] {
  const { services, agent } = facts;
  if (services === undefined) return [];
  const isAgentReported =
    agent.startCommand !== undefined && enableAgentCommand(facts) !== undefined;
  const own = disabledAmong(
    facts,
    ...(isAgentReported ? [] : [agentUnit, podmanUnit]),
    dnsUnit,
    ...(services.isDriverDown ? [] : [driverSocket, driverUnit]),
  );
  // Docker may be disabled on purpose, because its socket starts it on demand.
  const docker = disabledAmong(facts, dockerUnit);
  return [
    ...(services.isDriverDown ? [driverFinding(facts)] : []),
    ...(services.lacksPluginSpec
      ? [runtimeFault('service', 'no-spec', { command: writeSpecCommand })]
      : []),
    ...(own.length > 0 ? [disabledFinding('disabled', own)] : []),
    ...(docker.length > 0 ? [disabledFinding('docker-disabled', docker)] : []),
  ];
}

/** True if dnsmasq's unit is disabled, which also explains a failed lookup. */
export function isDnsUnitDisabled({ services }: Pick<Facts, 'services'>): boolean {
  return services?.disabled.some(({ unit }) => unit === dnsUnit) ?? false;
}

function driverFinding(facts: Facts): Finding {
  const commands = facts.services?.hasSystemd
    ? [
        ...enableCommands(disabledAmong(facts, driverSocket, driverUnit)),
        `systemctl restart ${driverSocket} ${driverUnit}`,
      ]
    : ['hedgerow docker'];
  return runtimeFault('service', 'driver-down', { command: commands.join(' && ') });
}

function disabledFinding(
  cause: 'disabled' | 'docker-disabled',
  disabled: ServiceFacts['disabled'],
): Finding {
  const units = disabled.map(({ unit }) => unit);
  return runtimeFault('service', cause, { units, command: enableCommands(disabled).join(' && ') });
}
