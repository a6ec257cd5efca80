/** Faults that only `hedgerow doctor` finds, because it inspects the host and works without an agent. */

import { type ContainerFindingArguments, containerFindings } from './containerFindings.ts';
import { loneBootSizes, pluralize, replaceHostAdvice } from './phrases.ts';
import { risks } from './risks.ts';
import type { Catalogue, NoArguments, Wording } from './types.ts';

type Detail = { readonly detail: string };
type WithRecoveryPlan = { readonly hasPlan: boolean };
type NoAllocationArgs = WithRecoveryPlan & { readonly hasNoContainers?: boolean };
type DiskSpaceArgs = { readonly what: string; readonly path: string; readonly left: string };
/** `canAllocate` is true if the plugin allocates from open blocks without the agent. */
type AgentDownArgs = { readonly hasRunDirectory: boolean; readonly canAllocate: boolean };
type VersionMismatchArgs = { readonly version: string; readonly ownVersion: string };
/** `reloads` is true if the command reloads firewalld. */
type Remedy = { readonly command: string; readonly reloads?: boolean };
type FirewallDropArgs = Remedy & { readonly chain: string; readonly pool: string };
type BridgeArgs = { readonly bridge: string; readonly command: string };
type FilePathArgs = { readonly path: string };
type SearchedDirectories = { readonly directories: readonly string[] };

/** The arguments of each cause of each finding. `name` is the name of a member. */
export interface FindingArguments extends ContainerFindingArguments {
  'agent-down': {
    'no-answer': Detail & AgentDownArgs;
    stopped: AgentDownArgs & { readonly command: string };
    library: Detail;
  };
  'no-allocation': {
    unconfirmed: WithRecoveryPlan;
    'no-block': NoAllocationArgs;
    'no-address': NoAllocationArgs & { readonly pool: string };
  };
  'space-unreachable': {
    held: WithRecoveryPlan & {
      readonly count: number;
      readonly pools: Readonly<Record<string, number>>;
    };
  };
  version: { agent: VersionMismatchArgs; plugin: VersionMismatchArgs & FilePathArgs };
  'pool-disabled': { disabled: { readonly pool: string } };
  'no-offline-blocks': {
    unset: NoArguments;
    unpinned: NoArguments;
    awaited: { readonly awaited: readonly string[] };
    'small-pool': { readonly pool: string; readonly family: number };
  };
  'up-unfinished': { interrupted: NoArguments };
  directory: { unusable: Detail; full: DiskSpaceArgs; 'nearly-full': DiskSpaceArgs };
  port: {
    closed: { readonly address: string };
    'in-use': { readonly address: string };
    foreign: { readonly address: string };
  };
  peer: {
    isolated: NoArguments;
    unreachable: Detail & { readonly target: string; readonly port?: number };
    'ufw-blocks': { readonly port: number };
    'not-connected': { readonly target: string; readonly detail: string | undefined };
    unresponsive: { readonly name: string };
    'port-closed': { readonly name: string; readonly address: string; readonly port: number };
  };
  clock: {
    skewed: { readonly offsets: readonly string[]; readonly isOwn: boolean };
    undecided: { readonly offsets: readonly string[] };
  };
  'forwarding-off': { sysctl: { readonly family: number; readonly setting: string } };
  firewall: {
    drops: FirewallDropArgs;
    'may-drop': FirewallDropArgs;
    'rule-drops': FirewallDropArgs & { readonly rule: string };
  };
  'not-routed': {
    /** `reset` is the command that sets the count of `packets` to zero. */
    dropped: {
      readonly packets: number;
      readonly device: string | undefined;
      readonly destination: string | undefined;
      readonly command: string;
      readonly reset: string;
    };
  };
  'saved-ruleset': { unloadable: { readonly path: string; readonly command: string } };
  'kernel-state': {
    /**
     * The kernel differs from the desired state. `changes` lists what a repair would do, and `detail` says why the
     * agent's repair failed.
     */
    differs: {
      readonly part: string;
      readonly changes: readonly string[];
      readonly detail: string | undefined;
    };
    unreadable: Detail & { readonly part: string };
  };
  routing: {
    unreadable: Detail;
    off: NoArguments;
    'not-restarted': { readonly mode: string };
    'ufw-blocks': { readonly name: string; readonly port: number };
    'vpn-down': { readonly device: string; readonly address: string };
    'other-endpoint': {
      readonly name: string;
      readonly address: string;
      readonly connected: string;
    };
    'no-handshake': { readonly name: string; readonly address: string; readonly port: number };
    'modes-differ': { readonly name: string; readonly mode: string; readonly ownMode: string };
    /** `hint`: what to check in this route mode. */
    'no-answer': {
      readonly name: string;
      readonly addresses: readonly string[];
      readonly mode: string;
      readonly hint: string;
    };
  };
  bridge: {
    'no-proxy': BridgeArgs;
    'slow-proxy': BridgeArgs;
    ipv6: { readonly bridge: string; readonly pool: string };
  };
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
  };
}

const applyRemedySteps = ['Apply the remedy that `hedgerow doctor` prints, and run it again.'];
const reinstallAdvice = 'reinstall it with "hedgerow install --bin-dir DIRECTORY"';
const noContainerMessage = 'no container can start on this host';
const noTrafficImpact = 'Containers get addresses, but may not reach those of other hosts.';

function recoveryAdvice({ hasPlan }: WithRecoveryPlan): string {
  return hasPlan
    ? 'follow the recovery steps below'
    : 'run "hedgerow status" for the cause and the next command';
}

function agentDownImpact({ canAllocate }: AgentDownArgs): string {
  return canAllocate
    ? 'Containers can still start while this host has usable addresses left'
    : 'Containers cannot start until the agent runs';
}

function clockSkewMessage(offsets: readonly string[]): string {
  return `join tokens may be rejected, or accepted after they expire: ${offsets.join(', ')}`;
}

function lowDiskSpaceWording({ what, path, left }: DiskSpaceArgs): Wording {
  return {
    message: `the ${what} ${path} has room for ${left} more`,
    remedy: 'free space on its file system',
  };
}

function firewallAdvice({ command, reloads }: Remedy): string {
  return reloads
    ? `run this once (the reload drops firewalld's runtime-only rules, such as bans): ${command}`
    : `run this now and at each boot: ${command}`;
}

function installAdvice(plugin: string, advice = 'install them'): string {
  return plugin === 'hedgerow-ipam'
    ? 'run "hedgerow install --bin-dir DIRECTORY"'
    : `for the standard plugins, ${advice}`;
}

/** All findings. `doctor` reports a critical one as a problem, and then fails. */
export const findings: Catalogue<FindingArguments, Wording> = {
  'agent-down': {
    title: 'The agent does not answer',
    severity: 'critical',
    impact: 'The host opens no blocks and updates no routes.',
    steps: ['Start the agent. If it exits, read its log.'],
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      'no-answer': ({ detail, ...down }) => ({
        message: down.hasRunDirectory ? `${detail} ${agentDownImpact(down)}.` : detail,
      }),
      stopped: ({ command, ...down }) => ({
        message: `this host is a member, but its agent is not running${down.hasRunDirectory ? `. ${agentDownImpact(down)}` : ''}`,
        remedy: `start it with "${command}", or name its run directory with --run`,
      }),
      library: ({ detail }) => ({ message: detail }),
    },
  },
  'no-allocation': {
    title: 'New containers get no address',
    severity: 'critical',
    impact: 'Running containers keep their addresses.',
    steps: ['Run `hedgerow status` for the cause and the next command.'],
    runbook: 'docs/runbooks/node-not-ready.md',
    messages: {
      unconfirmed: (args) => ({
        message: `${noContainerMessage}: the agent has not confirmed which addresses it owns`,
        remedy: recoveryAdvice(args),
      }),
      'no-block': (args) => ({
        message: args.hasNoContainers
          ? 'this host cannot allocate addresses'
          : `${noContainerMessage}: it has no usable address and cannot get one`,
        remedy: recoveryAdvice(args),
      }),
      'no-address': (args) => ({
        message: args.hasNoContainers
          ? `this host cannot get addresses of pool ${args.pool}`
          : `no container can get an address of pool ${args.pool} on this host`,
        remedy: recoveryAdvice(args),
      }),
    },
  },
  'space-unreachable': {
    title: 'Unreachable hosts own address space',
    severity: 'warning',
    impact: 'No other host can allocate these addresses.',
    steps: ['Start the hosts, or follow the recovery steps of `hedgerow doctor`.'],
    runbook: 'docs/runbooks/dead-node.md',
    messages: {
      held: (args) => {
        const amounts = Object.entries(args.pools).map(
          ([pool, sum]) =>
            `${sum < Number.MAX_SAFE_INTEGER ? sum : '2^53 or more'} of pool ${pool}`,
        );
        return {
          message: `addresses are owned by ${pluralize(args.count, 'unreachable host')}: ${amounts.join(', ')}`,
          remedy: recoveryAdvice(args),
        };
      },
    },
  },
  version: {
    title: 'The programs on this host have different versions',
    severity: 'warning',
    impact: 'The older program lacks the fixes of the newer one.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/upgrade.md',
    messages: {
      agent: ({ version, ownVersion }) => ({
        message: `the agent has version ${version}, and this program is ${ownVersion}`,
        remedy: 'restart the agent, or use a hedgerow command of the same version',
      }),
      plugin: ({ path, version, ownVersion }) => ({
        message: `${path} has version ${version}, and this program is ${ownVersion}`,
        remedy: reinstallAdvice,
      }),
    },
  },
  'pool-disabled': {
    title: 'A pool is disabled',
    severity: 'warning',
    impact: 'No host allocates new addresses from it.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      disabled: ({ pool }) => ({
        message: `pool ${pool} is disabled, so containers get no new addresses from it`,
        remedy: `unless you are retiring it, run: hedgerow pool enable ${pool}`,
      }),
    },
  },
  'no-offline-blocks': {
    title: 'This host needs other hosts to start containers after a reboot',
    severity: 'info',
    impact: 'If it boots alone, its containers wait until it reaches them.',
    risk: risks.revoke,
    riskyCauses: ['awaited'],
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      unset: () => ({
        message: 'if this host boots while the others are off, its containers wait for them',
        remedy:
          'read the risks in docs/how-to/edge-sites.md, and run "hedgerow up --pin-blocks on", or set that option in config.yaml. "--offline-blocks 0" hides this advice',
      }),
      unpinned: () => ({
        message:
          'if this host boots alone after a long outage, or with its clock behind, its containers wait for the other hosts',
        remedy:
          'run "hedgerow up --pin-blocks on", or set that option in config.yaml. The value off hides this advice',
      }),
      'small-pool': ({ pool, family }) => ({
        message: `if this host boots while the others are off, its containers in pool ${pool} cannot start until they are back. The pool is too small to set addresses aside for each host to use alone`,
        remedy: `if they must start then, add a larger pool with "hedgerow pool add", and move them to a network on it. ${loneBootSizes(family)}`,
      }),
      awaited: ({ awaited }) => ({
        message: `this host can boot alone only for a limited time or with some of its addresses, until it gets a confirmation from ${awaited.join(', ')}`,
        remedy:
          'if this lasts, start Hedgerow there, and upgrade it if it is older than here. A destroyed host that "hedgerow member ls" shows as not started needs "hedgerow member revoke ID"',
      }),
    },
  },
  'up-unfinished': {
    title: 'The set-up of this host is incomplete',
    severity: 'critical',
    impact: 'The service or the container networks may be missing.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      interrupted: () => ({
        message: '"hedgerow up" did not finish',
        remedy: 'repeat "hedgerow up"',
      }),
    },
  },
  directory: {
    title: 'The state or run directory is unusable or short of space',
    severity: 'critical',
    impact: 'The agent and the plugin stop allocating when they cannot write.',
    steps: applyRemedySteps,
    runbook: 'docs/runbooks/storage-failure.md',
    messages: {
      unusable: ({ detail }) => ({ message: detail }),
      full: lowDiskSpaceWording,
      'nearly-full': (args) => ({ ...lowDiskSpaceWording(args), severity: 'warning' }),
    },
  },
  port: {
    title: 'The agent does not have its port',
    severity: 'critical',
    impact: 'Other hosts cannot connect to this host.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-host-cannot-join-or-connect',
    messages: {
      foreign: ({ address }) => ({
        message: `the agent cannot listen on ${address} at its next start, because this host does not have that address`,
        remedy:
          'set the option "listen" to an address of this host, or remove it to listen on all of them',
      }),
      closed: ({ address }) => ({
        message: `nothing answers on ${address}, where the agent should listen`,
        remedy: 'restart the agent',
      }),
      'in-use': ({ address }) => ({
        message: `${address} is in use, and no agent answers in the run directory`,
        remedy:
          'stop the program that uses it (ss -ltnp shows which), or choose another with --listen',
      }),
    },
  },
  peer: {
    title: 'A host is unreachable',
    severity: 'warning',
    impact: 'It cannot vote for this host or grant it space.',
    steps: applyRemedySteps,
    runbook: 'docs/runbooks/unreachable-peers.md',
    messages: {
      isolated: () => ({
        message:
          'this host is isolated: it allocates its free addresses, but may be unable to get more',
        remedy: `start the other hosts, or repair the network to them. ${replaceHostAdvice}`,
      }),
      unreachable: ({ target, detail, port }) => ({
        message: `${target} is unreachable: ${detail}`,
        remedy: `check that the host is on and runs Hedgerow. If so, open its TCP port in the firewalls between the two hosts${port ? `. With ufw, run there: ufw allow ${port}/tcp` : ''}`,
      }),
      'ufw-blocks': ({ port }) => ({
        message: `ufw on this host denies TCP port ${port}, so other hosts cannot open a connection to its agent`,
        remedy: `delete any ufw rule that denies the port, and run on this host: ufw allow ${port}/tcp`,
      }),
      'not-connected': ({ target, detail }) => ({
        message: `${target} answers, but is not connected`,
        remedy: detail ?? 'run "hedgerow status" for the reason',
      }),
      unresponsive: ({ name }) => ({
        message: `${name} counts as connected, but does not answer`,
        remedy: `check that ${name} is on, and that its agent is not hung or overloaded. Otherwise the path drops large packets, so run on both hosts: echo net.ipv4.tcp_mtu_probing=1 | tee /etc/sysctl.d/90-mtu-probing.conf | sysctl -p -`,
      }),
      'port-closed': ({ name, address, port }) => ({
        message: `${name} accepts no new connection at ${address}, TCP port ${port}. Unless it can connect to this host, the two lose contact at the next restart`,
        remedy: `open that port in the firewall of ${name}, and in any between the hosts. With ufw, run there: ufw allow ${port}/tcp`,
      }),
    },
  },
  clock: {
    title: 'The clocks of hosts differ by more than 30 s',
    severity: 'warning',
    impact: 'Join tokens expire too early or too late.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-host-cannot-join-or-connect',
    messages: {
      skewed: ({ offsets, isOwn }) => ({
        message: clockSkewMessage(offsets),
        remedy: `set the clock ${isOwn ? 'of this host' : 'there'}, and keep it synchronized with chrony or systemd-timesyncd`,
      }),
      undecided: ({ offsets }) => ({
        message: clockSkewMessage(offsets),
        remedy:
          'run "date" on each host to see which clock is wrong. Correct that one, and keep it synchronized with chrony or systemd-timesyncd',
      }),
    },
  },
  'forwarding-off': {
    title: 'This host does not forward packets',
    severity: 'critical',
    impact: noTrafficImpact,
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      sysctl: ({ family, setting }) => ({
        message: `this host does not forward IPv${family}: its containers cannot reach other hosts`,
        remedy: `sysctl -w ${setting}=1, and to make it permanent: echo ${setting}=1 >>/etc/sysctl.d/90-hedgerow.conf`,
      }),
    },
  },
  firewall: {
    title: 'The firewall drops packets of a pool',
    severity: 'critical',
    impact: noTrafficImpact,
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      drops: ({ chain, pool, ...remedy }) => ({
        message: `the chain ${chain} drops packets of pool ${pool}: its containers cannot reach those of other hosts`,
        remedy: firewallAdvice(remedy),
      }),
      'rule-drops': ({ chain, rule, pool, command }) => ({
        message: `the rule "${rule}" in the chain ${chain} drops packets of pool ${pool}: its containers cannot reach those of other hosts`,
        remedy: `narrow the rule, or delete it, also from any file that restores it: ${command}`,
      }),
      'may-drop': ({ chain, pool, ...remedy }) => ({
        message: `the chain ${chain} drops packets of pool ${pool} unless a rule for certain interfaces, ports or addresses accepts them`,
        remedy: `if containers cannot reach other hosts, ${firewallAdvice(remedy)}`,
        severity: 'warning',
      }),
    },
  },
  'not-routed': {
    title: 'This host has dropped packets that other machines sent through it',
    severity: 'warning',
    impact: 'Those machines cannot use this host as a router. Containers are not affected.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/host-networking.md#routing-for-other-machines',
    messages: {
      dropped: ({ packets, device, destination, command, reset }) => ({
        message: `the agent has dropped ${pluralize(packets, 'packet')} that machines on ${device ?? 'another interface'} sent through this host${destination ? ` to ${destination}` : ''}`,
        remedy: `if that is right, "${reset}" clears this warning. To route for all those machines, ${firewallAdvice({ command })}`,
      }),
    },
  },
  'saved-ruleset': {
    title: 'A saved nftables ruleset does not load',
    severity: 'critical',
    impact: 'The host boots without its firewall.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/host-networking.md#saved-rulesets',
    messages: {
      unloadable: ({ path, command }) => ({
        message: `${path} has rules of Hedgerow that nft cannot load, so this host boots without its firewall`,
        remedy: `repair the file: ${command}`,
      }),
    },
  },
  'kernel-state': {
    title: 'The kernel differs from what the agent has set up',
    severity: 'critical',
    impact: 'Containers may not reach other hosts or outside networks.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      differs: ({ part, changes, detail }) => ({
        message: `the ${part} in the kernel and the agent's settings differ. A repair would run: ${changes.slice(0, 5).join('; ')}${changes.length > 5 ? '; --json lists the rest' : ''}`,
        remedy:
          detail === undefined
            ? 'start the agent, which repairs this. If it runs, stop the program that undoes its changes'
            : `the agent keeps trying, and reports: ${detail}`,
      }),
      unreadable: ({ part, detail }) => ({
        message: `cannot read the ${part}: ${detail}`,
        remedy:
          'run "hedgerow doctor" as root, with iproute2, nftables and iptables installed. On Kubernetes, run it in the agent\'s pod',
      }),
    },
  },
  routing: {
    title: 'Packets do not reach the containers of other hosts',
    severity: 'critical',
    impact: noTrafficImpact,
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      unreadable: ({ detail }) => ({ message: detail, remedy: 'install iproute2' }),
      off: () => ({
        message: 'this host has no routes to the containers of other hosts',
        remedy:
          'start the agents with --routes host-gw (on one link) or --routes vxlan, unless your own network routes the pools',
        severity: 'warning',
      }),
      'not-restarted': ({ mode }) => ({
        message: 'this host has no routes to the containers of other hosts',
        remedy: `restart the agent: the configuration has routes: ${mode}, but the agent was started without it`,
        severity: 'warning',
      }),
      'vpn-down': ({ device, address }) => ({
        message: `the VPN on ${device} (${address}) is down, so the tunnel drops its packets instead of sending them unencrypted`,
        remedy:
          'start the VPN. To stop using it, set --advertise, or --node-address if you use it, to an address outside the VPN on each host',
      }),
      'other-endpoint': ({ name, address, connected }) => ({
        message: `the tunnel sends to ${name} at ${address} and gets no answer, but its agent is connected at ${connected}`,
        remedy: `if ${name} is behind NAT, forward the tunnel's UDP port to it, and run "hedgerow up --node-address ${connected}" there, or start its agent with that option`,
      }),
      'no-handshake': ({ name, address, port }) => ({
        message: `WireGuard has no handshake with ${name} at ${address}`,
        remedy: `allow UDP port ${port} between the hosts. If both are behind NAT, forward that port to one of them`,
      }),
      'modes-differ': ({ name, mode, ownMode }) => ({
        message: `${name} has routes: ${mode}, but this host has ${ownMode}`,
        remedy: 'give all agents the same routes and tunnel-port, and restart them',
      }),
      'ufw-blocks': ({ name, port }) => ({
        message: `no answer from ${name} through the tunnel: ufw on this host blocks UDP port ${port}`,
        remedy: `delete any ufw rule that denies the port, and run on this host: ufw allow ${port}`,
      }),
      'no-answer': ({ name, addresses, mode, hint }) => ({
        message: `no answer from ${addresses.join(', ')} on ${name} through ${mode}`,
        remedy: `run hedgerow doctor on ${name}. If that shows no other cause, ${hint}`,
      }),
    },
  },
  bridge: {
    title: 'A bridge does not answer for the containers of other hosts',
    severity: 'critical',
    impact: noTrafficImpact,
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      'no-proxy': ({ bridge, command }) => ({
        message: `containers on ${bridge} cannot reach those of other hosts`,
        remedy: command,
      }),
      'slow-proxy': ({ bridge, command }) => ({
        message: `the first packet from ${bridge} to each container of another host waits up to 0.8 s`,
        remedy: command,
        severity: 'warning',
      }),
      ipv6: ({ bridge, pool }) => ({
        message: `containers on ${bridge} cannot reach those of other hosts in pool ${pool}: IPv6 has no proxy_arp`,
        remedy: 'use the ptp plugin for this network',
        severity: 'warning',
      }),
    },
  },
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
    },
  },
  ...containerFindings,
};
