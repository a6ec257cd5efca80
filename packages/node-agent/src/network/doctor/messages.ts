/** The faults that `hedgerow doctor` finds in routes, firewalls and a container's packets. */
import {
  type Catalogue,
  type NoArguments,
  pluralize,
  type Wording,
} from '@hedgerow/core/internal/diagnostics';
import { applyRemedySteps, type FaultRenderer, faultRenderer } from '../../cli/doctor/findings.ts';

type Detail = { readonly detail: string };
/** `reloads` is true if the command reloads firewalld. */
type Remedy = { readonly command: string; readonly reloads?: boolean };
type FirewallDropArgs = Remedy & { readonly chain: string; readonly pool: string };
type BridgeArgs = { readonly bridge: string; readonly command: string };
type Network = { readonly network: string };
type WithName = { readonly name: string };
type WithRemedy = { readonly remedy: string };

/** The arguments of each cause of each finding. `name` is the name of a member. Sizes are in bytes. */
export interface NetworkFindingArguments {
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
    'beside-ptp': BridgeArgs;
    'slow-proxy': BridgeArgs;
    ipv6: { readonly bridge: string; readonly pool: string };
  };
  'packet-path': {
    attach: Network & WithRemedy & { readonly detail: string };
    'no-default-route': Network & { readonly destination: string };
    'not-forwarded': Network & WithName & WithRemedy & { readonly device: string };
    'containers-silent': Network & WithName & { readonly addresses: readonly string[] };
    mtu: Network & WithName & WithRemedy & { readonly fullSize: number; readonly mtu: number };
    'gateway-blocked': Network & { readonly gateway: string; readonly chain: string };
    'no-way-out': Network & WithRemedy & { readonly gateway: string; readonly device: string };
  };
  isolation: {
    'open-pool': Network & { readonly closed: string; readonly open: string };
  };
  'kernel-module': { missing: WithRemedy & { readonly module: string } };
}

const noTrafficImpact = 'Containers get addresses, but may not reach those of other hosts.';

function firewallAdvice({ command, reloads }: Remedy): string {
  return reloads
    ? `run this once (the reload drops firewalld's runtime-only rules, such as bans): ${command}`
    : `run this now and at each boot: ${command}`;
}

/** The catalogue of these findings. */
export const networkFindings: Catalogue<NetworkFindingArguments, Wording> = {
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
      'beside-ptp': ({ bridge, command }) => ({
        message: `containers on ${bridge} cannot reach those of a ptp network in the same range`,
        remedy: `start the agent with --forwarding on, or run after each boot: ${command}`,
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
  'packet-path': {
    title: 'Test packets from a container network do not arrive',
    severity: 'critical',
    impact: 'Containers on that network lose the same packets.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#no-traffic-between-hosts',
    messages: {
      attach: ({ network, detail, remedy }) => ({
        message: `${network} cannot attach a container: ${detail}`,
        remedy,
      }),
      'no-default-route': ({ network, destination }) => ({
        message: `containers of ${network} have no default route, so they cannot answer other hosts or reach outside networks`,
        remedy: `unless another network provides that route, add {"dst": "${destination}"} to "routes" in its "ipam" on each host, and recreate the containers`,
        severity: 'warning',
      }),
      'not-forwarded': ({ network, name, device, remedy }) => ({
        message: `containers of ${network} cannot reach ${name}, although this host can. A firewall or routing rule on this host probably drops the packets that it must forward between them and ${device}, its interface towards ${name}`,
        remedy,
      }),
      'containers-silent': ({ network, name, addresses }) => ({
        message: `${name} is reachable, but its containers (${addresses.join(', ')}) do not answer packets from ${network}`,
        remedy: `unless they are stopped or filter packets, run "hedgerow doctor" on ${name} to test its forwarding`,
        severity: 'warning',
      }),
      mtu: ({ network, name, fullSize, mtu, remedy }) => ({
        message: `only small packets from ${network} reach ${name}: the MTU is ${fullSize}, but the path between the hosts drops packets above ${mtu} bytes`,
        remedy,
      }),
      'gateway-blocked': ({ network, gateway, chain }) => ({
        message: `a rule in ${chain} blocks the address of the gateway ${gateway}, so the way out of ${network} is untested`,
        remedy: 'if that rule is intended, test an outside address from a container',
        severity: 'warning',
      }),
      'no-way-out': ({ network, gateway, device, remedy }) => ({
        message: `the gateway ${gateway} answers this host, but not a container of ${network}: this host does not forward or masquerade its packets to ${device}`,
        remedy,
      }),
    },
  },
  isolation: {
    title: 'An isolated pool is not separate from the other pools',
    severity: 'warning',
    impact: 'Containers of other pools may reach those of the isolated pool.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/pools.md#isolate-a-pool',
    messages: {
      'open-pool': ({ network, closed, open }) => ({
        message: `${network} uses the isolated pool ${closed}, but other pools reach its containers at their addresses of pool ${open}`,
        remedy: `run "hedgerow pool set ${open} isolated=true" or, if other networks use that pool, give this network one of its own`,
      }),
    },
  },
  'kernel-module': {
    title: 'The kernel lacks a module',
    severity: 'critical',
    impact: 'Container interfaces, the tunnel or the firewall rules cannot be created.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-container-does-not-start',
    messages: {
      missing: ({ module, remedy }) => ({
        message: `the kernel cannot load the module ${module}`,
        remedy,
      }),
    },
  },
};

/** Renders one of these findings. */
export const networkFault: FaultRenderer<NetworkFindingArguments> = faultRenderer(networkFindings);
