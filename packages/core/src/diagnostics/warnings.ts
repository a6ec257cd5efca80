/**
 * Warnings: likely misconfigurations that do not stop the node. Entries of severity `info` are advice: nothing is wrong, and
 * a healthy cluster may have them. Each remedy is one or more sentences without the final period.
 */

import { confirmDiskAdvice, joinNames, startAloneAdvice } from './phrases.ts';
import { risks } from './risks.ts';
import { hostTerms, type Terms } from './terms.ts';
import type { Catalogue, NoArguments, Wording } from './types.ts';

type ForeignMachine = { readonly mac: string; readonly device: string };
type AffectedVms = { readonly pool: string; readonly pod: string; readonly others: number };
/** `member` and `name` identify a member that could become an operator. `sponsors` holds names, the operator's included. */
type OperatorPromotionArgs = {
  readonly member: string;
  readonly name: string;
  readonly sponsors: readonly string[];
};

/** `project` is '' for the containers outside Compose. `isRemoved`: the project no longer has a container with the names. */
type ConflictingProject = {
  readonly project: string;
  readonly hosts: readonly string[];
  readonly isRemoved: boolean;
};
/** `example` is a full name that exists, without the domain. */
type NameConflict = {
  readonly names: readonly string[];
  readonly projects: readonly ConflictingProject[];
  readonly example?: string;
};
/** `chosen` is the one of `hosts` whose copy this host uses. `container` is that copy, and `runtime` is its command. */
type DuplicateServiceArgs = {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly chosen: string;
  readonly container: string;
  readonly runtime: string;
  readonly containers: readonly { readonly host: string; readonly container: string }[];
};

/** The arguments of each cause of each warning. */
export interface WarningArguments {
  'stale-routes': { 'other-cluster': { readonly prefix: string; readonly command: string } };
  foreign: {
    machines: {
      readonly pool: string;
      readonly machines: readonly (ForeignMachine & { readonly address: string })[];
    };
    proxy: ForeignMachine & { readonly pool: string };
  };
  'vm-migration': {
    'long-name': AffectedVms;
    'not-sticky': AffectedVms;
    'large-blocks': AffectedVms & { readonly bits: number };
  };
  'no-pool': { zone: { readonly zone: string; readonly detail: string } };
  unisolated: {
    unmanaged: { readonly pool: string };
    'no-rules': { readonly pool: string; readonly detail: string };
  };
  'mixed-kinds': { hosts: { readonly members: readonly string[] } } & Record<
    'pool' | 'peers',
    { readonly members: readonly string[]; readonly pool: string }
  >;
  'unlisted-ranges': { limit: { readonly members: readonly string[]; readonly limit: number } };
  'names-unverified': Record<'awaited' | 'refused', NoArguments>;
  'ranges-unknown': { replaced: { readonly member: string; readonly name: string } };
  'range-option': { ignored: { readonly prefix: string; readonly detail: string } };
  'disk-full': { state: { readonly path: string } };
  slow: {
    disk: { readonly path: string; readonly longestMs: number };
    'event-loop': { readonly longestMs: number };
  };
  'state-removed': { database: { readonly path: string } };
  'state-copied': { unconfirmed: { readonly members: readonly string[] } };
  'pool-unconfirmed': Record<
    'no-majority' | 'no-key',
    { readonly pool: string; readonly settings: readonly string[] }
  >;
  'durable-unverified': { restored: NoArguments };
  'peer-unconfirmed': { 'machine-changed': { readonly members: readonly string[] } };
  'forgotten-host': {
    /** `containers` lists the first of `count`. `duplicated` has the addresses that a member has allocated again. */
    containers: {
      readonly member: string;
      readonly host: string;
      readonly count: number;
      readonly containers: readonly {
        readonly name: string;
        readonly addresses: readonly string[];
      }[];
      readonly duplicated: readonly { readonly pool: string; readonly address: string }[];
    };
  };
  'forget-paused': { 'cut-off': NoArguments; storage: { readonly detail: string } };
  /** `members` has the first few names. */
  ephemeral: { unreachable: { readonly count: number; readonly members: readonly string[] } };
  'no-operator': { 'none-left': OperatorPromotionArgs };
  'one-operator': { only: OperatorPromotionArgs & { readonly operator: string } };
  'dns-incomplete': {
    members: { readonly count: number; readonly limit: number };
    names: { readonly count: number; readonly limit: number };
    records: { readonly count: number; readonly limit: number };
    invalid: { readonly name: string };
    files: { readonly detail: string };
  };
  'dns-conflict': {
    shared: NameConflict;
    hidden: { readonly name: string; readonly client: string; readonly container: string };
    ambiguous: {
      readonly name: string;
      readonly client: string;
      readonly container: string;
      readonly other: string;
    };
    refused: {
      readonly containers: readonly string[];
      readonly name: string;
      readonly client: string;
      readonly other: string;
      readonly link: string;
    };
  };
  'dns-copies': {
    volume: DuplicateServiceArgs;
    stopped: DuplicateServiceArgs;
    unreachable: DuplicateServiceArgs;
  };
  'server-down': { start: { readonly option: string; readonly detail: string } };
  'few-keys': { one: NoArguments; two: NoArguments };
}

const confirmRestoreAdvice =
  'Record each address that allocations() lacks with allocate(name, { address }), then call confirmRestore()';

/** The codes that concern the cluster's membership. All others concern one host. */
export const membershipCodes: ReadonlySet<string> = new Set<keyof WarningArguments>([
  'forget-paused',
  'ephemeral',
  'no-operator',
  'one-operator',
  'few-keys',
]);

/** The command that makes a member an operator. */
export function promotionCommand(member: string): string {
  return `hedgerow token create --role operator --for ${member} --authority-key FILE`;
}

/** The most addresses in one suggested command. */
const maxSuggestedExclusions = 8;

/** The steps of a warning or finding that has a remedy. */
export const applyRemedySteps: readonly string[] = [
  'Apply the remedy that `hedgerow doctor` prints.',
];
const noAdmissionText = 'no host may admit hosts or forget hosts, and no token works';

function unsafeVmsText({ pool, pod, others }: AffectedVms): string {
  const subject =
    others === 0 ? `${pod} has an address` : `${pod} and ${others} more have addresses`;
  return `the KubeVirt pod ${subject} of pool ${pool}: unless the VM uses masquerade, a live migration would release it while the guest still uses it, and another pod could get it`;
}

function describeProject({ project, hosts, isRemoved }: ConflictingProject): string {
  const subject = project === '' ? 'a container outside Compose' : `project ${project}`;
  return `${subject} (${isRemoved ? 'until recently ' : ''}on ${joinNames(hosts)})`;
}

function shortNamesText(all: readonly string[]): string {
  return `the short ${all.length === 1 ? 'name' : 'names'} ${joinNames(all.map((name) => `"${name}"`))}`;
}

function qualifiedServiceName({ example = 'SERVICE.PROJECT' }: NameConflict): string {
  return `${example}.hedgerow.internal`;
}

function claimExpiryText({ projects }: NameConflict): string {
  return projects.some(({ isRemoved }) => isRemoved)
    ? '. A short name never passes to another project, and this warning ends two days after the removal'
    : '';
}

function needsApi(say: Terms): string {
  return say.either('', ' (needs `api: true`)');
}

function promotionAdvice(say: Terms, { member, name }: OperatorPromotionArgs): string {
  return `To make ${name} an operator, run "${promotionCommand(member)}"${needsApi(say)}`;
}

function noOperatorImpact({ sponsors }: OperatorPromotionArgs): string {
  if (sponsors.length === 0) return noAdmissionText;
  const sponsorSuffix = sponsors.length === 1 ? `, and only ${sponsors[0]} may admit hosts` : '';
  return `no host may forget hosts${sponsorSuffix}`;
}

/** All warnings and advice, in the terms of one kind of member. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: a table
export const warningsIn = (say: Terms): Catalogue<WarningArguments, Wording> => ({
  'stale-routes': {
    title: 'Another cluster left routes on this host',
    severity: 'warning',
    impact: 'Packets to those prefixes go to hosts of that cluster.',
    steps: applyRemedySteps,
    risk: risks.flushRoutes,
    runbook: 'docs/how-to/troubleshooting.md#the-wrong-container-answers',
    messages: {
      'other-cluster': ({ prefix, command }) => ({
        message: `routes into ${prefix} belong to another cluster, whose agent is not running here: packets to that prefix go to hosts of that cluster`,
        remedy: `If that agent will not return, run: ${command}`,
      }),
    },
  },
  foreign: {
    title: 'Other machines answer for addresses of a pool',
    severity: 'warning',
    impact: 'This host does not allocate the addresses of the machines that it detects.',
    steps: applyRemedySteps,
    risk: risks.release,
    riskyCauses: ['machines'],
    runbook: 'docs/how-to/host-networking.md#other-machines-on-the-lan',
    messages: {
      machines: ({ pool, machines }) => {
        const machineTexts = machines.map(
          ({ address, mac, device }) => `${address} (${mac} on ${device})`,
        );
        const excludeSettings = machines
          .slice(0, maxSuggestedExclusions)
          .map(({ address }) => `exclude+=${address}`);
        return {
          message: `pool ${pool} has addresses that other machines use: ${joinNames(machineTexts)}. This host does not allocate them`,
          remedy: `An address is usable 24 h after its last answer or, if its machine is gone, after \`hedgerow addr release ADDRESS --force\`. To exclude them on all hosts, run: hedgerow pool set ${pool} ${excludeSettings.join(' ')}`,
        };
      },
      proxy: ({ pool, device, mac }) => ({
        message: `${mac} answers for all addresses of pool ${pool} on ${device} (proxy ARP or NDP), so its answers are ignored and machines behind it are not detected`,
        remedy: `For each of them run: hedgerow pool set ${pool} exclude+=ADDRESS`,
      }),
    },
  },
  'vm-migration': {
    title: 'A VM cannot migrate safely',
    severity: 'warning',
    impact: 'After a live migration, another pod could get the address of the guest.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/pools.md#keep-a-vms-address-when-it-moves',
    messages: {
      'long-name': (args) => ({
        message: unsafeVmsText(args),
        remedy:
          'Kubernetes cuts the pod name of a VM whose name has more than 42 characters, so the VM cannot be recognized. Give it a shorter name',
      }),
      'not-sticky': (args) => ({
        message: unsafeVmsText(args),
        remedy: `Before it migrates, run "hedgerow pool set ${args.pool} sticky=1d"`,
      }),
      'large-blocks': (args) => ({
        message: unsafeVmsText(args),
        remedy: `Add a sticky pool of single-address blocks with "hedgerow pool add NAME=CIDR,block=${args.bits},sticky=1d", name it in the network, and restart the VM`,
      }),
    },
  },
  'no-pool': {
    title: "No pool serves this host's zone",
    severity: 'warning',
    impact: 'No container gets an address on this host.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/pools.md#give-each-rack-its-own-pool',
    messages: {
      zone: ({ detail }) => ({
        message: `no container gets an address here: ${detail}`,
        remedy:
          'Restart the agent in another zone, or run `hedgerow pool set POOL zone+=ZONE`. ' +
          "On Kubernetes, the agent's pod copies the Node's label topology.kubernetes.io/zone only when it is created: set the label, then delete that pod",
      }),
    },
  },
  unisolated: {
    title: 'This host cannot isolate a pool',
    severity: 'warning',
    impact:
      'The host allocates no address in that pool. Other pools may reach the containers that it already has there.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/pools.md#isolate-a-pool',
    messages: {
      unmanaged: ({ pool }) => ({
        message: `this host allocates nothing in the isolated pool ${pool}, because its agent manages neither routes nor forwarding`,
        remedy: `Restart the agent with \`--forwarding on\`, or run \`hedgerow pool set ${pool} isolated=false\``,
      }),
      'no-rules': ({ pool, detail }) => ({
        message: `this host allocates nothing in the isolated pool ${pool}, because it cannot write the firewall rules: ${detail}`,
        remedy: `Install or repair nftables, or run \`hedgerow pool set ${pool} isolated=false\``,
      }),
    },
  },
  'mixed-kinds': {
    title: 'The list of openRanges omits hosts',
    severity: 'warning',
    impact:
      'No address is duplicated, but the routes that programs derive from `list()` miss the containers of the hosts.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/ranges.md#warnings',
    messages: {
      hosts: ({ members }) => ({
        message: `list() and watch() omit these hosts, which announce no ranges, so routes miss them: ${joinNames(members)}`,
        remedy: 'Use createAgent, and not openIpam, in a program that feeds the plugin',
      }),
      pool: ({ members, pool }) => ({
        message: `pool ${pool} gives hosts no ranges, so list() and watch() omit the blocks of these hosts in it, and routes miss them: ${joinNames(members)}`,
        remedy: 'Give those hosts a cluster of their own, or route to their blocks yourself',
      }),
      peers: ({ members, pool }) => ({
        message: `these hosts run openRanges, whose list() omits the blocks of this host in pool ${pool}, so their routes miss it: ${joinNames(members)}`,
        remedy: 'Give this host a cluster of its own, or add routes to its blocks on those hosts',
      }),
    },
  },
  'unlisted-ranges': {
    title: 'A host has more ranges than it can announce',
    severity: 'warning',
    impact:
      'Its containers and the routes that Hedgerow writes still work. The maps and the `list()` of `openRanges` may omit some of its ranges.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/ranges.md#hosts-in-the-list',
    messages: {
      limit: ({ members, limit }) => ({
        message: `these hosts have more than ${limit} ranges and addresses of their own in pools, so lists of ranges may be incomplete: ${joinNames(members)}`,
        remedy: 'Move their containers to a pool with larger blocks',
      }),
    },
  },
  'range-option': {
    title: 'A named range is no block of any pool',
    severity: 'warning',
    impact: 'The host ignores it, and takes any free range of a pool for which it names none.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/pools.md#a-range-for-each-host',
    messages: {
      ignored: ({ prefix, detail }) => ({
        message: `the option "range" names ${prefix}, but ${detail}`,
        remedy: 'Correct the option, and restart the agent',
      }),
    },
  },
  'disk-full': {
    title: 'The disk of the state directory is full',
    severity: 'warning',
    impact:
      'The host stops opening blocks when the space that its database has reserved is used up.',
    steps: applyRemedySteps,
    runbook: 'docs/runbooks/storage-failure.md#the-disk-is-full',
    messages: {
      state: ({ path }) => ({
        message: `the disk of ${path} is full, so the agent can write only into space that it reserved earlier`,
        remedy: 'Free space on that disk',
      }),
    },
  },
  slow: {
    title: 'The disk or the event loop of this host is slow',
    severity: 'warning',
    impact: 'Writes that need this host are slow, and other hosts may report it as unreachable.',
    steps: applyRemedySteps,
    runbook: 'docs/runbooks/storage-failure.md#the-node-is-slow',
    messages: {
      disk: ({ path, longestMs }) => ({
        message: `the disk of ${path} is slow: recent syncs took up to ${(longestMs / 1000).toFixed(1)} s`,
        remedy: 'Run "vmstat 1": a high "wa" column suggests an overloaded disk',
      }),
      'event-loop': ({ longestMs }) => ({
        message: `the agent is slow: in the last minute its event loop stalled repeatedly, for up to ${(longestMs / 1000).toFixed(1)} s`,
        remedy: 'Run "top" to see whether the agent lacks CPU or memory',
      }),
    },
  },
  'names-unverified': {
    title: 'openRanges awaits confirmRestore()',
    severity: 'warning',
    impact: 'allocate() refuses new names. After the first refusal, /readyz returns 503.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/ranges.md#restores',
    messages: {
      awaited: () => ({
        message:
          'the state directory may lack names that are in use, so allocate() would refuse new ones',
        remedy: confirmRestoreAdvice,
        severity: 'info',
      }),
      refused: () => ({
        message:
          'the state directory may lack names that are in use, so allocate() has refused a new one',
        remedy: confirmRestoreAdvice,
      }),
    },
  },
  'ranges-unknown': {
    title: 'A reinstalled host may use unknown ranges',
    severity: 'warning',
    impact: 'Its spare space stays unused, and no hold-down in the cluster ends by its timer.',
    steps: applyRemedySteps,
    risk: 'Other hosts can then get every range that own() does not list on that host.',
    runbook: 'docs/reference/ranges.md#reinstall-a-host',
    messages: {
      replaced: ({ member, name }) => ({
        message: `before it was reinstalled, ${name} may have got ranges that no other host knows, so its spare space stays unused`,
        remedy: `Once that host uses only the ranges that own() lists there, call remove('${member}', { now: true })`,
      }),
    },
  },
  'state-removed': {
    title: 'The state database was deleted',
    severity: 'warning',
    impact: 'The host loses its membership when its agent stops.',
    steps: applyRemedySteps,
    risk: risks.leave,
    runbook: 'docs/how-to/membership.md#retire-a-node',
    messages: {
      database: ({ path }) => ({
        message: `the database ${path} was removed while this agent was running. When the agent stops, this host loses its membership, and its space is unusable until it is forgotten`,
        remedy: say.either(
          'Run "hedgerow leave" before stopping it, then "hedgerow join"',
          `${say.Run('leave')} before you close it, then ${say.joinAsNew}`,
        ),
      }),
    },
  },
  'state-copied': {
    title: 'The state directory was copied, moved or restored',
    severity: 'warning',
    impact:
      'The host may have forgotten votes and allocations. It withholds votes until the other hosts confirm it.',
    steps: applyRemedySteps,
    risk: risks.alone,
    runbook: 'docs/runbooks/restored-disk.md#the-node-waits-for-its-peers',
    messages: {
      unconfirmed: ({ members }) => ({
        message:
          'the state directory was copied, moved or restored, so this host withholds votes until other hosts confirm it',
        remedy: `Start or upgrade ${joinNames(members)}, or repair the network. ${startAloneAdvice(say)}`,
      }),
    },
  },
  'pool-unconfirmed': {
    title: 'No majority has confirmed a restriction of a pool',
    severity: 'warning',
    impact: 'Other hosts may still allocate those addresses.',
    steps: applyRemedySteps,
    runbook: 'docs/reference/pools.md#changes',
    messages: {
      'no-majority': ({ pool, settings }) => ({
        message: `only this host is sure to obey ${settings.join(' ')} of pool ${pool}`,
        remedy: 'Start the hosts that are off. This one then publishes the change',
      }),
      'no-key': ({ pool, settings }) => ({
        message: `only this host is sure to obey ${settings.join(' ')} of pool ${pool}, and it has no authority key to publish that`,
        remedy: `Once a majority of the hosts runs, ${say.either(`run \`hedgerow pool set ${pool} ${settings.join(' ')} --authority-key FILE\``, 'repeat the change on one that has the key')}`,
      }),
    },
  },
  'durable-unverified': {
    title: 'A restored host may lack durable addresses',
    severity: 'warning',
    impact: 'The host chooses no address for a new durable name.',
    steps: applyRemedySteps,
    risk: risks.alone,
    runbook: 'docs/runbooks/restored-disk.md#new-durable-names-are-refused',
    messages: {
      restored: () => ({
        message:
          'the state directory was copied, moved or restored, and may lack durable addresses that no other host knows of',
        remedy: `Record any that devices have${say.either(' with `hedgerow addr add NAME --address ADDRESS --adopt`', ' by adopting them')}. Then ${say.startOnceWith} \`alone\``,
      }),
    },
  },
  'peer-unconfirmed': {
    title: 'Another host waits for an operator to confirm its disk',
    severity: 'warning',
    impact: 'That host allocates no new addresses, and does not vote.',
    steps: applyRemedySteps,
    risk: risks.adopt,
    runbook: 'docs/runbooks/clone.md#alarm-clone',
    messages: {
      'machine-changed': ({ members }) => ({
        message: `the machine id of ${joinNames(members)} changed, so containers cannot start there`,
        remedy: confirmDiskAdvice(say, members),
      }),
    },
  },
  'forgotten-host': {
    title: 'A forgotten host still runs containers',
    severity: 'warning',
    impact: 'Other hosts own their addresses, and may allocate them again.',
    steps: applyRemedySteps,
    runbook: 'docs/runbooks/returning-node.md',
    messages: {
      containers: ({ host, count, containers, duplicated }) => {
        const names = containers.map(({ name, addresses }) => `${name} (${addresses.join(', ')})`);
        const more = count > names.length ? `, and ${count - names.length} more` : '';
        const twice = joinNames(duplicated.map(({ address }) => address));
        return {
          message: `the forgotten host ${host} still runs containers whose addresses other hosts may allocate again: ${names.join(', ')}${more}${twice && `. Already in use twice: ${twice}`}`,
          remedy:
            'Stop these containers on that host. "hedgerow doctor" there says how it can join again',
        };
      },
    },
  },
  'forget-paused': {
    title: 'Dead hosts are not forgotten automatically',
    severity: 'warning',
    impact: 'Unreachable hosts keep their address space.',
    steps: applyRemedySteps,
    risk: risks.forget,
    riskyCauses: ['cut-off'],
    runbook: 'docs/how-to/membership.md#forget-dead-members-automatically',
    messages: {
      'cut-off': () => ({
        message:
          '`forgetAfterMs` is paused: this host lost contact with half of the hosts or more at once, so it may be cut off itself',
        remedy: 'If they are permanently off, run "hedgerow forget"',
      }),
      storage: ({ detail }) => ({ message: `\`forgetAfterMs\` is paused. ${detail}` }),
    },
  },
  ephemeral: {
    title: 'Ephemeral hosts are unreachable',
    severity: 'warning',
    impact: 'They keep their address space, and checkpoints and key rotation wait for them.',
    steps: applyRemedySteps,
    risk: risks.forget,
    runbook: 'docs/reference/membership.md#ephemeral-members',
    messages: {
      unreachable: ({ count, members }) => ({
        message: `${count === 1 ? '1 ephemeral host is' : `${count} ephemeral hosts are`} unreachable (${members.join(', ')}${count > members.length ? ', ...' : ''}), which holds up checkpoints and key rotation`,
        remedy: `${say.Run('forget NAME')} for each whose machine is gone`,
      }),
    },
  },
  'no-operator': {
    title: 'The cluster has no operator',
    severity: 'warning',
    impact: 'Forgetting a host needs an authority key.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/membership.md#operators',
    messages: {
      'none-left': (args) => ({
        message: `no operator is left: ${noOperatorImpact(args)}`,
        remedy: promotionAdvice(say, args),
      }),
    },
  },
  'one-operator': {
    title: 'The cluster has only one operator',
    severity: 'info',
    impact: 'If it is lost, appointing another needs an authority key.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/membership.md#operators',
    messages: {
      only: (args) => ({
        message: `${args.operator} is the only operator: if it is lost, ${args.sponsors.length === 1 ? noAdmissionText : 'no host may forget hosts'}`,
        remedy: promotionAdvice(say, args),
      }),
    },
  },
  'server-down': {
    title: 'The metrics or the live map are not served',
    severity: 'warning',
    impact:
      'The agent still allocates addresses. Without the server of --http, health checks fail too.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/monitoring.md#metrics-and-alerts',
    messages: {
      start: ({ option, detail }) => ({
        message: `the server of --${option} does not run (${detail})`,
        remedy: 'Remove the cause, and the agent starts the server within seconds',
      }),
    },
  },
  'dns-incomplete': {
    title: 'Some containers have no name in DNS',
    severity: 'warning',
    impact: 'Other containers reach them only by address.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/names.md#limits',
    messages: {
      members: ({ count, limit }) => ({
        message: `the cluster has ${count} hosts, but this host resolves the names of only ${limit}`,
        remedy: 'Use another service discovery for a cluster of this size, and set "dns: off"',
      }),
      names: ({ count, limit }) => ({
        message: `the containers of this host have ${count} names, but only ${limit} fit in its list`,
        remedy: 'Remove aliases, or move containers to other hosts',
      }),
      records: ({ count, limit }) => ({
        message: `the containers of the cluster have ${count} pairs of a name and an address, but this host serves only ${limit}`,
        remedy: 'Remove aliases, or use another service discovery and set "dns: off"',
      }),
      invalid: ({ name }) => ({
        message: `the container name ${JSON.stringify(name)} is not valid in DNS`,
        remedy: 'Rename the container. Between dots, use 1 to 63 letters, digits, "-" and "_"',
      }),
      files: ({ detail }) => ({
        message: `the agent cannot update the names of containers: ${detail}`,
        remedy: 'Make sure that the run and state directories are writable and have free space',
      }),
    },
  },
  'dns-conflict': {
    title: 'A short name has more than one meaning',
    severity: 'warning',
    impact: 'Clients that use the short name get no answer, or reach the wrong container.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/names.md#short-names',
    messages: {
      shared: (args) => ({
        message: `Hedgerow does not resolve ${shortNamesText(args.names)}, claimed by ${args.projects.map(describeProject).join(' and ')}`,
        remedy: `Use full names, such as ${qualifiedServiceName(args)}. "hedgerow names" lists them${claimExpiryText(args)}`,
      }),
      hidden: ({ name, client, container }) => ({
        message: `in ${client}, "${name}" may lead to ${name}.hedgerow.internal, and not to ${container} on its own network`,
        remedy: `Remove hedgerow.internal from the DNS search list of ${client}, and use full names for containers on other hosts`,
      }),
      ambiguous: ({ name, client, container, other }) => ({
        message: `in ${client}, "${name}" may lead to ${container} or to ${other}, which belongs to another project`,
        remedy: `Use full names in ${client}, or rename one of the two. "hedgerow names" lists the full names`,
      }),
      refused: ({ containers, name, client, other, link }) => ({
        message: `the Docker driver will refuse ${containers.join(', ')} at the next deployment: in ${client}, "${name}" may lead to ${other}, which belongs to another project`,
        remedy: `Before you create these containers again, rename "${name}" in one project, or add "external_links: [${link}]" to the service of ${client}. With Compose 5.7 or later, "use_service_name_alias: false" on the shared network also works`,
      }),
    },
  },
  'dns-copies': {
    title: 'A service with a writable volume runs on several hosts',
    severity: 'warning',
    impact: 'Clients on different hosts may write to different copies of the data.',
    steps: applyRemedySteps,
    risk: risks.forget,
    riskyCauses: ['unreachable'],
    runbook: 'docs/how-to/names.md#one-service-on-several-hosts',
    messages: {
      volume: ({ name, hosts, chosen, containers }) => ({
        message: `${name}.hedgerow.internal keeps its data in a volume and runs on ${joinNames(hosts)}. Clients on this host get the copy on ${chosen}`,
        remedy: `Compare the data of ${joinNames(containers.map(({ container, host }) => `${container} on ${host}`))}, and remove all but one of these containers. Give separate installations different project names, and intended replicas the label "hedgerow.replicas=true"`,
      }),
      stopped: ({ name, hosts, chosen, container, runtime }) => ({
        message: `${name}.hedgerow.internal has copies on ${joinNames(hosts)}, and does not resolve on this host while ${container} on ${chosen} is stopped`,
        remedy: `On ${chosen}, run "${runtime} start ${container}". If another copy has the data that you want, run "${runtime} rm ${container}" on ${chosen} instead`,
      }),
      unreachable: ({ name, hosts, chosen, container }) => ({
        message: `${name}.hedgerow.internal has copies on ${joinNames(hosts)}. Clients on this host stay with ${container} on ${chosen}, which is unreachable`,
        remedy: `Start ${chosen}. If it is permanently off, run "hedgerow forget ${chosen}", which moves the clients to another copy`,
      }),
    },
  },
  'few-keys': {
    title: 'The cluster has fewer than three authority keys',
    severity: 'info',
    impact: 'A lost key cannot be replaced.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/membership.md#authority-keys',
    messages: {
      one: () => ({
        message:
          'the cluster has only one authority key. If it is lost, pools cannot be changed and hosts cannot be revoked or promoted',
        remedy: `Create two more with "hedgerow authority create FILE", add them with "hedgerow authority set KEY KEY KEY", and keep the three in different places${needsApi(say)}`,
      }),
      two: () => ({
        message:
          'with two authority keys, a change of the keys needs both, so a lost key can never be replaced',
        remedy: `Create a third with "hedgerow authority create FILE", and add it with "hedgerow authority set KEY KEY KEY", run once with each of the two${needsApi(say)}`,
      }),
    },
  },
});

/** All warnings and advice of a host. */
export const warnings: Catalogue<WarningArguments, Wording> = warningsIn(hostTerms);
