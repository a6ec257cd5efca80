/** The faults that `hedgerow doctor` finds in the agent, its directories and its connections. */
import {
  type Catalogue,
  loneBootSizes,
  type NoArguments,
  pluralize,
  replaceHostAdvice,
  risks,
  type Wording,
} from '@hedgerow/core/internal/diagnostics';
import { applyRemedySteps, type FaultRenderer, faultRenderer } from './findings.ts';

type Detail = { readonly detail: string };
type WithRecoveryPlan = { readonly hasPlan: boolean };
type NoAllocationArgs = WithRecoveryPlan & { readonly hasNoContainers?: boolean };
type DiskSpaceArgs = { readonly what: string; readonly path: string; readonly left: string };
/** `canAllocate` is true if the plugin allocates from open blocks without the agent. */
type AgentDownArgs = { readonly hasRunDirectory: boolean; readonly canAllocate: boolean };
type VersionMismatchArgs = { readonly version: string; readonly ownVersion: string };
type FilePathArgs = { readonly path: string };

/** The arguments of each cause of each finding. `name` is the name of a member. */
export interface AgentFindingArguments {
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
}

const reinstallAdvice = 'reinstall it with "hedgerow install --bin-dir DIRECTORY"';
const noContainerMessage = 'no container can start on this host';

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

/** The catalogue of these findings. */
export const agentFindings: Catalogue<AgentFindingArguments, Wording> = {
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
};

/** Renders one of these findings. */
export const agentFault: FaultRenderer<AgentFindingArguments> = faultRenderer(agentFindings);

/** Renders one of these findings as advice, which has the level `ok`. */
export const agentAdvice: FaultRenderer<AgentFindingArguments> = (code, cause, args) => ({
  ...agentFault(code, cause, args),
  level: 'ok',
});
