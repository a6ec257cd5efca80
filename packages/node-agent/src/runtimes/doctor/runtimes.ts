/** Checks what containers need of the installed software: a network in each runtime, the firewall rules of Docker, and kernel modules. */
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Facts, RuntimeFacts, RuntimeNetwork } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding } from '../../cli/doctor/findings.ts';
import { type Host, hasService } from '../../cli/system/host.ts';
import { predictVerdict, sampleOutsideAddress } from '../../network/doctor/firewall/chains.ts';
import { networkFault } from '../../network/doctor/messages.ts';
import { familyOf } from '../../support/addresses.ts';
import { gatherNetworks } from '../setup/networks.ts';
import { networkName, type StoredNetwork } from '../setup/runtime.ts';
import { recordedRuntimes } from '../setup/runtimeRecord.ts';
import { runtimeFault } from './messages.ts';
import { gatherStoppedContainers } from './stoppedContainers.ts';

/** Inspects the installed container runtimes, without calling any that the last `up` skipped. */
export async function gatherRuntimes(
  host: Host,
  pools: readonly Pool[],
): Promise<readonly RuntimeFacts[]> {
  const { runtimes } = await gatherNetworks(host, recordedRuntimes(host, 'skipped'));
  const configured = recordedRuntimes(host, 'configured');
  const pendingFacts = runtimes.map(
    async ({ id, name, obstacle, isUnreachable = false, stored, networks = [], hasFile }) => ({
      id,
      name,
      obstacle,
      isUnreachable,
      hasNetwork: stored !== undefined || hasFile === true,
      wasConfigured: configured.includes(id),
      networks: networks.map((network) => networkFacts(name, network, pools)),
      ...(id === 'docker' && !obstacle && (await gatherStoppedContainers(host, networks))),
      iptables: id === 'docker' && !obstacle ? await gatherDockerIptables(host) : undefined,
    }),
  );
  return Promise.all(pendingFacts);
}

function networkFacts(
  runtime: string,
  { name, uses, removal: _, ...settings }: StoredNetwork,
  pools: readonly Pool[],
): RuntimeNetwork {
  return {
    ...settings,
    name,
    label: name === networkName ? `the ${runtime} network` : `the ${runtime} network ${name}`,
    pools: pools.filter(uses).map((pool) => pool.name),
  };
}

/**
 * Checks whether Docker's iptables chains exist. Undefined if Docker does not use iptables, or the rules are
 * unreadable.
 */
async function gatherDockerIptables(host: Host): Promise<RuntimeFacts['iptables']> {
  const settingsTexts = [
    '/etc/docker/daemon.json',
    '/var/snap/docker/current/config/daemon.json',
    `/proc/${host.read('/run/docker.pid').trim()}/cmdline`,
  ].map((path) => host.read(path));
  const optOutPattern = /\biptables\W+(false|0)|firewall-backend\W+nftables/;
  if (settingsTexts.some((text) => optOutPattern.test(text))) return undefined;
  // Try every backend of iptables, because Docker may not use the host's default.
  const programs = ['iptables-save', 'iptables-nft-save', 'iptables-legacy-save'];
  const saved = await Promise.all(programs.map((program) => host.exec(program)));
  if (!saved.some(({ ok }) => ok)) return undefined;
  const rules = saved.map((each) => (each.ok ? each.value : '')).join('\n');
  const jumpChecks = await Promise.all([
    /^-A PREROUTING .*-j DOCKER$/m.test(rules) || jumpsToDocker(host, 'nat', 'PREROUTING'),
    /^-A FORWARD .*-j DOCKER/m.test(rules) || jumpsToDocker(host, 'filter', 'FORWARD'),
  ]);
  return { hasChains: jumpChecks.every(Boolean), restart: dockerRestartCommand(host) };
}

/** Asks nft, because iptables does not list a table that has a rule which only nft understands. */
async function jumpsToDocker(host: Host, table: string, chain: string): Promise<boolean> {
  const listed = await host.exec('nft', 'list', 'chain', 'ip', table, chain);
  return listed.ok && listed.value.includes('jump DOCKER');
}

function dockerRestartCommand(host: Host): string {
  if (host.exists('/snap/bin/docker')) return 'snap restart docker';
  return hasService(host) ? 'systemctl restart docker' : 'service docker restart';
}

/** Checks that each container runtime has a usable Hedgerow network. */
export function checkRuntimes(facts: Facts): readonly Finding[] {
  const { runtimes = [], firewall, pools, driverless = [] } = facts;
  // `checkDriverlessNetworks` has the remedy for a network that has taken our name.
  const isNameTaken = driverless.some(({ name }) => name === networkName);
  return runtimes.flatMap((runtime) => [
    ...(runtime.id === 'docker' && isNameTaken ? [] : [checkRuntimeNetwork(runtime)]),
    ...(runtime.networks ?? []).flatMap((network) => checkBridge(network, pools)),
    ...checkStoppedContainers(runtime),
    ...checkDockerRules(runtime, firewall),
  ]);
}

/** Reports what keeps a bridge network from reaching other hosts, and what the agent cannot repair. */
function checkBridge(facts: RuntimeNetwork, pools: readonly Pool[]): readonly Finding[] {
  const { label: network, link, missingOption: option } = facts;
  if (link?.type !== 'bridge') return [];
  const routed = pools.filter(
    ({ name, routes }) => facts.pools.includes(name) && routes !== 'none',
  );
  const findings = routed
    .filter(({ prefix }) => familyOf(prefix) === 6)
    .map(({ name }) => runtimeFault('runtime', 'ipv6-bridge', { network, pool: name }));
  if (option === undefined || routed.length === 0) return findings;
  return [...findings, runtimeFault('runtime', 'filtered-bridge', { network, option })];
}

function checkStoppedContainers(runtime: RuntimeFacts): readonly Finding[] {
  const { disconnected: containers = [], removedNetworks = [] } = runtime;
  return [
    ...(containers.length > 0
      ? [runtimeFault('runtime', 'disconnected-containers', { containers })]
      : []),
    ...removedNetworks.map((removed) => runtimeFault('runtime', 'other-network-removed', removed)),
  ];
}

function checkRuntimeNetwork(runtime: RuntimeFacts): Finding {
  const { id, name, obstacle, isUnreachable = false, hasNetwork, wasConfigured } = runtime;
  const isSetUpButUnreachable = isUnreachable && wasConfigured;
  if (obstacle !== undefined)
    return runtimeFault('runtime', 'unusable', {
      name,
      detail: obstacle,
      isSetUp: isSetUpButUnreachable,
    });
  if (hasNetwork) return okFinding(`${name} has a Hedgerow network`);
  if (wasConfigured) return runtimeFault('runtime', 'network-removed', { name });
  return runtimeFault('runtime', 'no-network', { name, id });
}

function checkDockerRules(
  { iptables }: RuntimeFacts,
  firewall: Facts['firewall'],
): readonly Finding[] {
  if (iptables === undefined) return [];
  const forwardsAll = firewall
    ?.filter(({ families }) => families.includes(4))
    .every((chain) => predictVerdict(chain, sampleOutsideAddress[4]) === 'accepted');
  // While Docker's chains exist, report a FORWARD policy that accepts everything as advice instead of a warning. Docker
  // does not change that policy if IP forwarding was on before Docker started, which the user may intend.
  const level = iptables.hasChains ? 'ok' : 'warning';
  const policy: Finding = { ...runtimeFault('runtime', 'forward-policy', {}), level };
  return [
    ...(iptables.hasChains
      ? []
      : [runtimeFault('runtime', 'docker-chains', { command: iptables.restart })]),
    ...(forwardsAll ? [policy] : []),
  ];
}

/** Reports the kernel modules that this host needs and lacks. */
export function checkKernelModules({ modules = [] }: Facts): readonly Finding[] {
  return modules.map(({ module, remedy }) =>
    networkFault('kernel-module', 'missing', { module, remedy }),
  );
}
