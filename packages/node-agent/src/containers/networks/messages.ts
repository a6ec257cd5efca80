/** The warning that a pool overlaps a network of this host. Each remedy lacks its final period. */
import {
  applyRemedySteps,
  type Catalogue,
  type Condition,
  conditionRenderer,
  risks,
  type Wording,
} from '@hedgerow/core/internal/diagnostics';

type PoolPrefix = { readonly pool: string; readonly prefix: string };
type NetworkOverlapArgs = PoolPrefix & { readonly network: string; readonly device: string };
/** `removal`: the command that deletes the bridge. */
type BridgeOverlapArgs = NetworkOverlapArgs & { readonly removal: string };

/** The arguments of each cause. */
export interface OverlapArguments {
  overlap: {
    network: NetworkOverlapArgs & { readonly hasRanges: boolean };
    docker: NetworkOverlapArgs;
    'docker-network': NetworkOverlapArgs;
    'docker-in-range': NetworkOverlapArgs;
    'second-bridge': NetworkOverlapArgs & { readonly first: string };
    bridge: BridgeOverlapArgs;
    'kept-bridge': BridgeOverlapArgs & { readonly address: string };
    route: PoolPrefix & {
      readonly network: string;
      readonly gateway: string | undefined;
      readonly device: string | undefined;
    };
    'host-address': PoolPrefix & { readonly address: string; readonly device: string };
    router: PoolPrefix & { readonly address: string; readonly gateway?: string };
  };
}

function overlapText({ pool, prefix, network, device }: NetworkOverlapArgs): string {
  return `pool ${pool} (${prefix}) overlaps ${network}, the network of ${device} on this host`;
}

function overlapImpactText(args: NetworkOverlapArgs): string {
  return `${overlapText(args)}: containers could get addresses that are in use there, and this host installs no routes between hosts inside that network`;
}

/** What Docker's own allocator can do inside this host's range. */
export const ownRangeRiskText =
  'Other hosts get no addresses there, but Docker can reuse one that Hedgerow allocates on this host, to the tunnel or to a container of another runtime';

/** The catalogue of this warning. */
export const overlapCatalogue: Catalogue<OverlapArguments, Wording> = {
  overlap: {
    title: 'A pool overlaps a network of this host',
    severity: 'warning',
    impact: 'Containers may get addresses of other machines, or be unreachable.',
    steps: applyRemedySteps,
    risk: risks.deleteBridge,
    riskyCauses: ['bridge', 'kept-bridge'],
    runbook: 'docs/how-to/pools.md#a-pool-that-overlaps-a-host-network',
    messages: {
      network: (args) => ({
        message: overlapImpactText(args),
        // Suggest `exclude=` only for a pool without ranges, because ranges already limit the addresses of containers.
        remedy: `Choose another prefix for one of them; or, if containers are meant to be on that network itself (macvlan), run: hedgerow pool set ${args.pool} routes=none gateway=ROUTER${args.hasRanges ? '' : ' exclude=CIDR'}`,
      }),
      docker: (args) => ({
        message: overlapImpactText(args),
        remedy:
          'Choose another prefix for Docker ("bip" in /etc/docker/daemon.json) or for the pool',
      }),
      'docker-network': (args) => ({
        message: `${overlapText(args)}. That Docker network was created without "--ipam-driver hedgerow", so a container on another host can get the same address as one of its own`,
        remedy:
          'Run "hedgerow doctor" on this host, which prints the commands that create the network again',
      }),
      'docker-in-range': ({ pool, network, device }) => ({
        message: `Docker's own allocator uses ${network} on ${device}, in this host's range of pool ${pool}. ${ownRangeRiskText}`,
        remedy: device.startsWith('docker')
          ? 'Move "bip" in /etc/docker/daemon.json out of the pool, restart Docker, and run "hedgerow up"'
          : 'Run "hedgerow doctor" on this host, which prints the commands that create the network again',
      }),
      'second-bridge': ({ pool, network, device, first }) => ({
        message: `the bridges ${first} and ${device} both have ${network}, this host's range of pool ${pool}, so the containers on one of them are unreachable`,
        remedy: 'Move one of their networks to another pool, and delete its bridge',
      }),
      bridge: (args) => ({
        message: overlapImpactText(args),
        remedy: `If it is a Docker network, run "hedgerow doctor", which prints the commands that create it again. To migrate its containers to Hedgerow, run: hedgerow migration begin ${args.pool}. If the bridge is this host's LAN uplink, keep it; to put containers on that LAN, run: hedgerow pool set ${args.pool} routes=none. If nothing uses the bridge, remove it: ${args.removal}. Otherwise move that network out of the pool`,
      }),
      'kept-bridge': (args) => ({
        message: `${overlapText(args)}, so this host cannot reach containers of other hosts inside that network`,
        remedy: `If an imported network uses the bridge, exclude its gateway: hedgerow pool set ${args.pool} exclude+=${args.address}. If another allocator uses it, import that network. If it is unused, remove it: ${args.removal}`,
      }),
      route: ({ pool, prefix, network, gateway, device }) => {
        const route = [network, gateway && `via ${gateway}`, device && `dev ${device}`];
        return {
          message: `pool ${pool} (${prefix}) overlaps the route ${route.filter(Boolean).join(' ')} of this host: hosts and containers cannot reach machines behind it that have addresses in the pool`,
          remedy: 'Choose another prefix, or remove the route if it is unused',
        };
      },
      'host-address': ({ pool, prefix, address, device }) => ({
        message: `pool ${pool} (${prefix}) contains ${address}, the address of ${device} on this host. The addresses of the cluster's hosts are never allocated, but Hedgerow cannot detect every other machine, or DHCP ranges`,
        remedy: `For each of them run hedgerow pool set ${pool} exclude+=CIDR`,
      }),
      router: ({ pool, prefix, address, gateway }) => ({
        message: `pool ${pool} (${prefix}) contains ${address}, a router of this host: that address is not allocated, but containers do not use it as their gateway`,
        remedy: `To change that, run hedgerow pool set ${pool} gateway=${address}${gateway ? ` exclude+=${gateway}` : ''}`,
      }),
    },
  },
};

/** Renders the warning. */
export function overlapWarning<Cause extends keyof OverlapArguments['overlap']>(
  cause: Cause,
  args: OverlapArguments['overlap'][Cause],
): Condition {
  return conditionRenderer(overlapCatalogue)('overlap', cause, args);
}
