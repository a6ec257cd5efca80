/** The findings of `hedgerow doctor` about a container's packets, the installed runtimes and the kernel's modules. */
import type { Catalogue, NoArguments, Wording } from './types.ts';

type Network = { readonly network: string };
type WithName = { readonly name: string };
type WithRemedy = { readonly remedy: string };
type DisabledUnits = { readonly units: readonly string[]; readonly command: string };

/**
 * The arguments of each finding about containers. `name` is that of a member in `packet-path`, and that of a runtime in
 * `runtime`. Sizes are in bytes.
 */
export interface ContainerFindingArguments {
  'packet-path': {
    attach: Network & WithRemedy & { readonly detail: string };
    'no-default-route': Network & { readonly destination: string };
    'not-forwarded': Network & WithName & WithRemedy & { readonly device: string };
    'containers-silent': Network & WithName & { readonly addresses: readonly string[] };
    mtu: Network & WithName & WithRemedy & { readonly fullSize: number; readonly mtu: number };
    'gateway-blocked': Network & { readonly gateway: string; readonly chain: string };
    'no-way-out': Network & WithRemedy & { readonly gateway: string; readonly device: string };
  };
  runtime: {
    'network-removed': WithName;
    'no-driver': WithName & WithRemedy & { readonly pool: string; readonly subnet: string };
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
  isolation: {
    'open-pool': Network & { readonly closed: string; readonly open: string };
    unmanaged: { readonly pools: readonly string[] };
  };
  'dns-lookup': {
    failed: { readonly origin: string; readonly detail: string };
    apparmor: { readonly directory: string };
    'strict-forward-ports': NoArguments;
    unnamed: { readonly address: string };
    stale: WithName & { readonly detail: string };
    internal: WithName & { readonly server?: string };
    'name-server': WithName & { readonly detail: string; readonly servers: readonly string[] };
  };
  'kernel-module': { missing: WithRemedy & { readonly module: string } };
}

const applyRemedySteps = ['Apply the remedy that `hedgerow doctor` prints, and run it again.'];

/** The findings about containers, which the catalogue `findings` includes. */
export const containerFindings: Catalogue<ContainerFindingArguments, Wording> = {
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
      unmanaged: ({ pools }) => ({
        message: `this agent manages neither routes nor forwarding, so this host does not isolate pool ${pools.join(' and ')}`,
        remedy: 'restart the agent with --forwarding on',
      }),
    },
  },
  'dns-lookup': {
    title: 'The names of containers do not resolve',
    severity: 'critical',
    impact: 'Containers on this host reach others only by address.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-name-does-not-resolve',
    messages: {
      failed: ({ origin, detail }) => ({
        message: `a lookup in hedgerow.internal from ${origin} failed: ${detail}`,
        remedy:
          'run "systemctl restart hedgerow-dns" or, without systemd, "hedgerow dns". If that does not help, let your firewall accept redirected packets on UDP port 4753',
      }),
      apparmor: ({ directory }) => ({
        message: `AppArmor's profile for dnsmasq keeps it from reading the names in ${directory}`,
        remedy: `add the line "${directory}/{,*} r," to /etc/apparmor.d/local/usr.sbin.dnsmasq, and run "apparmor_parser -r /etc/apparmor.d/usr.sbin.dnsmasq && systemctl restart hedgerow-dns"`,
      }),
      'strict-forward-ports': () => ({
        message:
          'with StrictForwardPorts=yes, firewalld rejects the queries that Hedgerow redirects to dnsmasq',
        remedy:
          'set StrictForwardPorts=no in /etc/firewalld/firewalld.conf, and run "firewall-cmd --reload". The reload drops runtime-only rules, such as bans, and the setting also opens the ports that containers publish. To do without names, run "hedgerow up --dns off"',
      }),
      unnamed: ({ address }) => ({
        message: `the Docker container with the address ${address} has no name, because the Docker driver does not update the names`,
        remedy: 'run "systemctl restart hedgerow-docker"',
      }),
      stale: ({ name, detail }) => ({
        message: `dnsmasq serves outdated names: it answers ${name}.hedgerow.internal with ${detail}`,
        remedy: 'run "systemctl restart hedgerow-dns"',
      }),
      internal: ({ name, server }) => ({
        message: `the container ${name} resolves no name in hedgerow.internal, because its internal network has no route to a name server`,
        remedy:
          server === undefined
            ? 'connect the container to a network that is not internal'
            : `recreate it with "--dns ${server}" or, in Compose, "dns: ${server}"`,
        severity: 'warning',
      }),
      'name-server': ({ name, detail, servers }) => ({
        message: `${name}.hedgerow.internal resolves on this host, but not in its own container, which asks ${servers.join(', ')}: ${detail}`,
        remedy: servers.some((server) => /^fe80:/i.test(server))
          ? 'containers cannot reach a link-local name server: put one with another address first in /etc/resolv.conf, and restart the container'
          : 'recreate the container with "--dns ADDRESS", for a name server that it reaches through this host',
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
