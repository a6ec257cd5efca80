/** The faults that `hedgerow doctor` finds in the CNI plugin, the installed runtimes and their services. */

import type { Catalogue, NoArguments, Wording } from '@hedgerow/core/internal/diagnostics';
import { applyRemedySteps, type FaultRenderer, faultRenderer } from '../../cli/doctor/findings.ts';
import { ownRangeRiskText } from '../../containers/networks/messages.ts';

type Detail = { readonly detail: string };
type FilePathArgs = { readonly path: string };
type SearchedDirectories = { readonly directories: readonly string[] };
type Network = { readonly network: string };
type WithName = { readonly name: string };
type WithRemedy = { readonly remedy: string };
type DisabledUnits = { readonly units: readonly string[]; readonly command: string };

/** The arguments of each cause of each finding. `name` is the name of a runtime or of its network. */
export interface RuntimeFindingArguments {
  plugin: { missing: SearchedDirectories; broken: FilePathArgs & Detail };
  network: {
    none: SearchedDirectories;
    unreadable: FilePathArgs & Detail;
    'plugins-missing': FilePathArgs & {
      readonly plugins: readonly string[];
      readonly advice?: string | undefined;
    };
    'other-run-directory': FilePathArgs & { readonly runDir: string; readonly agentRunDir: string };
    'unknown-pools': FilePathArgs & {
      readonly pools: readonly string[];
      readonly known: readonly string[];
    };
    refused: FilePathArgs & Detail;
    'large-mtu': FilePathArgs & {
      readonly mtu: number;
      readonly tunnelMtu: number;
      readonly isFromUp?: boolean;
    };
  };
  runtime: {
    'network-removed': WithName;
    'no-driver': WithName & WithRemedy & { readonly pool: string; readonly subnet: string };
    'no-driver-in-range': WithName &
      WithRemedy & { readonly pool: string; readonly subnet: string };
    'no-network': WithName & { readonly id: string };
    /** `isSetUp` is true if the runtime got its network from `up`, and only fails to answer. */
    unusable: WithName & { readonly detail: string; readonly isSetUp?: boolean };
    'docker-chains': { readonly command: string };
    'forward-policy': NoArguments;
    'disconnected-containers': { readonly containers: readonly string[] };
    'other-network-removed': Network & {
      readonly containers: readonly string[];
      readonly subnet: string;
    };
    'filtered-bridge': Network & { readonly option: string };
    'ipv6-bridge': Network & { readonly pool: string };
  };
  service: {
    'driver-down': { readonly command: string };
    'no-spec': { readonly command: string };
    disabled: DisabledUnits;
    'docker-disabled': DisabledUnits;
  };
}

const reinstallAdvice = 'reinstall it with "hedgerow install --bin-dir DIRECTORY"';

function installAdvice(plugin: string, advice = 'install them'): string {
  return plugin === 'hedgerow-ipam'
    ? 'run "hedgerow install --bin-dir DIRECTORY"'
    : `for the standard plugins, ${advice}`;
}

/** The catalogue of these findings. */
export const runtimeFindings: Catalogue<RuntimeFindingArguments, Wording> = {
  plugin: {
    title: 'The CNI plugin is missing or does not run',
    severity: 'critical',
    impact: 'CNI runtimes cannot start containers on Hedgerow networks.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      missing: ({ directories }) => ({
        message: `the plugin hedgerow-ipam was not found in ${directories.join(', ')}`,
        remedy:
          'install it with "hedgerow install --bin-dir DIRECTORY", or specify its directory with --bin-dir',
      }),
      broken: ({ path, detail }) => ({
        message: `${path} does not run: ${detail}`,
        remedy: reinstallAdvice,
      }),
    },
  },
  network: {
    title: 'A CNI network is missing or invalid',
    severity: 'critical',
    impact: 'CNI runtimes cannot start containers on it.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      none: ({ directories }) => ({
        message: `no network in ${directories.join(', ')} uses hedgerow-ipam`,
        remedy:
          'on a new host, run "hedgerow up". For a manual setup, write one as docs/how-to/cni-runtimes.md shows, or specify its directory with --conf-dir',
        severity: 'warning',
      }),
      unreadable: ({ path, detail }) => ({ message: `${path} cannot be read: ${detail}` }),
      'plugins-missing': ({ path, plugins, advice }) => ({
        message: `${path} needs plugins that are not installed: ${plugins.join(', ')}`,
        remedy: [...new Set(plugins.map((plugin) => installAdvice(plugin, advice)))].join(', and '),
      }),
      'other-run-directory': ({ path, runDir, agentRunDir }) => ({
        message: `${path} uses the run directory ${runDir}, but the agent uses ${agentRunDir}`,
        remedy: `write "runDir": "${agentRunDir}" into its "ipam", or start the agent with --run ${runDir}`,
      }),
      'unknown-pools': ({ path, pools, known }) => ({
        message: `${path} refers to unknown pools: ${pools.join(', ')}`,
        remedy: `use one of: ${known.join(', ')}`,
      }),
      refused: ({ path, detail }) => ({ message: `${path}: ${detail}` }),
      'large-mtu': ({ path, mtu, tunnelMtu, isFromUp }) => ({
        message: `${path} gives containers an MTU of ${mtu}, but the tunnel has ${tunnelMtu}, so a larger datagram to another host can be lost`,
        remedy: isFromUp
          ? 'repeat "hedgerow up". If you have edited the file, correct its "mtu" instead'
          : `write "mtu": ${tunnelMtu} beside its "ipam". Running containers get it when they restart`,
        severity: 'warning',
      }),
    },
  },
  runtime: {
    title: 'A container runtime lacks its network or its firewall rules',
    severity: 'critical',
    impact: 'The runtime may be unable to start containers on Hedgerow, or to publish their ports.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      'network-removed': ({ name }) => ({
        message: `the ${name} network hedgerow has been removed, for example by a prune`,
        remedy: 'run "hedgerow up", which creates it again',
      }),
      'no-driver': ({ name, pool, subnet, remedy }) => ({
        message: `the Docker network ${name} (${subnet}) was created without "--ipam-driver hedgerow", so Docker itself allocates addresses of pool ${pool}, and a container on another host can get the same one`,
        remedy,
      }),
      'no-driver-in-range': ({ name, pool, subnet, remedy }) => ({
        message: `the Docker network ${name} (${subnet}) was created without "--ipam-driver hedgerow", in this host's range of pool ${pool}. ${ownRangeRiskText}`,
        remedy,
        severity: 'warning',
      }),
      'no-network': ({ name, id }) => ({
        message: `${name} is installed, but has no Hedgerow network`,
        remedy: `run "hedgerow up" to create one, or "hedgerow up --skip ${id}" if it needs none`,
        severity: 'warning',
      }),
      unusable: ({ name, detail, isSetUp }) => ({
        message: `${name} cannot use Hedgerow: ${detail}${isSetUp ? '' : ', and repeat "hedgerow up"'}`,
        severity: 'warning',
      }),
      'docker-chains': ({ command }) => ({
        message:
          "Docker's iptables chains are missing, as after a flush of the firewall, so published ports and its other networks may not work",
        remedy: `restart Docker, which also stops its containers: ${command}`,
        severity: 'warning',
      }),
      'forward-policy': () => ({
        message:
          'the policy of the FORWARD chain is ACCEPT, where Docker normally sets DROP, so this host routes packets for its neighbours',
        remedy: 'unless it routes for other machines or VMs, run: iptables -P FORWARD DROP',
        severity: 'warning',
      }),
      'disconnected-containers': ({ containers }) => ({
        message: `Docker cannot start these stopped containers, because their network was removed and created again: ${containers.join(', ')}`,
        remedy: 'run "hedgerow up", which reconnects them',
        severity: 'warning',
      }),
      'other-network-removed': ({ network, containers, subnet }) => ({
        message: `Docker cannot start these stopped containers, because their network ${network} was removed: ${containers.join(', ')}`,
        remedy: `if it used Hedgerow, create it as before, for example with "docker network create --ipam-driver hedgerow --subnet ${subnet} ${network}", or with "docker compose create" if a project defines it. Then run "hedgerow up"`,
        severity: 'warning',
      }),
      'filtered-bridge': ({ network, option }) => ({
        message: `Docker's nftables backend drops packets from other hosts to ${network}`,
        remedy: `remove the network, and create it again with -o ${option}`,
      }),
      'ipv6-bridge': ({ network, pool }) => ({
        message: `containers of ${network} cannot reach those of other hosts in pool ${pool}, because a bridge carries only IPv4 between hosts`,
        remedy:
          "create the network again without that pool. For IPv6 between hosts, use Podman's default type, or macvlan",
        severity: 'warning',
      }),
    },
  },
  service: {
    title: 'A service that containers need is stopped or disabled',
    severity: 'critical',
    impact: 'Containers fail to start, now or after the next boot.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      'driver-down': ({ command }) => ({
        message:
          "Hedgerow's driver for Docker does not answer, so Docker cannot start containers on Hedgerow's networks",
        remedy: `run: ${command}`,
      }),
      'no-spec': ({ command }) => ({
        message:
          "hedgerow.spec is missing, so after its next start Docker will not find Hedgerow's driver",
        remedy: `run: ${command}`,
      }),
      disabled: ({ units, command }) => ({
        message: `systemd will not start ${units.join(' and ')} at the next boot, so containers will lack their addresses or names`,
        remedy: `run: ${command}`,
      }),
      'docker-disabled': ({ command }) => ({
        message:
          'systemd will not start Docker at the next boot, so containers with a restart policy will stay stopped',
        remedy: `run: ${command}`,
        severity: 'warning',
      }),
    },
  },
};

/** Renders one of these findings. */
export const runtimeFault: FaultRenderer<RuntimeFindingArguments> = faultRenderer(runtimeFindings);
