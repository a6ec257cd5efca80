/** Waiting codes: what a node cannot do yet, and why. Most clear without an operator. */

import { addAddressesAdvice } from '../book/index.ts';
import { durationText } from '../pool/index.ts';
import {
  confirmDiskAdvice,
  endPinsCommand,
  forceForget,
  joinNames,
  pluralize,
  runForget,
  startAloneAdvice,
  stillRunningMessage,
} from './phrases.ts';
import { risks } from './risks.ts';
import { hostTerms, type Terms } from './terms.ts';
import type { Advice, Catalogue, NoArguments } from './types.ts';

type Peer = { readonly member: string };
type Members = { readonly members: readonly string[] };
type Block = { readonly pool: string; readonly prefix: string };
type Detail = { readonly detail: string };
type QuorumArgs = {
  readonly quorum: number;
  readonly guardians: number;
  readonly reachable: number;
};
type ShortageArgs = { readonly pool: string; readonly free: number; readonly hasRanges?: boolean };

/** Whether a node that has lost its quorum still allocates addresses. */
export type Allocation =
  | 'continues'
  | 'expires'
  | 'offline'
  | 'pinned'
  | 'expired'
  | 'no-block'
  | 'no-containers'
  | 'quarantined';

type SpaceRequestArgs = ShortageArgs & {
  /** The donor whose answer is outstanding. */
  readonly asking?: string;
  readonly donors: 'reachable' | 'unreachable' | 'none';
  /** The most members with which one node may exchange grants. Set only once this node has reached that limit. */
  readonly partnerLimit?: number;
  readonly answers: readonly (Peer & Detail & { readonly freeBlocks?: number })[];
};

/**
 * What the pool's owners reported about their free addresses. `isRestricted`: the container's network excludes
 * addresses, which were not counted.
 */
type SurveyedShortageArgs = ShortageArgs & { readonly isRestricted: boolean };

type RouteArguments = {
  prefix: Detail & { readonly prefix: string };
  several: Detail & { readonly count: number };
};

/** The arguments of each cause of each waiting code. `detail` is the text of a lower layer, or of another node. */
export interface WaitingArguments {
  start: {
    'first-write': NoArguments;
    listening: NoArguments;
    'no-quorum': NoArguments;
    'earlier-start': { readonly waitMs: number };
    'write-refused': NoArguments;
    'guardians-lost': Members & Omit<QuorumArgs, 'reachable'>;
    doubted: Members;
    confirmation: Members & WithRemovalAdvice;
    copied: Members;
    restored: NoArguments;
    'no-hello': NoArguments;
    behind: NoArguments;
    suspended: NoArguments;
    offline: NoArguments;
    'offline-expired': { readonly time: string };
    'offline-clock': { readonly time: string };
  };
  storage: { retrying: NoArguments };
  /** `limitMs`: how long a node allocates after it last confirmed its blocks. */
  quorum: {
    unconfirmed: Members;
    unreachable: QuorumArgs & { readonly allocation: Allocation; readonly limitMs: number };
  };
  names: {
    'no-quorum': Members;
    census: Members;
    lost: Members;
    unverified: NoArguments;
    storage: Detail;
    leaving: NoArguments;
  };
  guardians: { unreachable: Members; connecting: Members };
  connection: {
    failed: Detail & { readonly target: string; readonly fault: string };
    'all-moved': NoArguments;
  };
  words: { 'no-announcement': Members };
  space: {
    requesting: SpaceRequestArgs;
    'no-quorum': ShortageArgs;
    storage: ShortageArgs;
    migration: ShortageArgs;
    /** This host lacks the range `prefix`, which its configuration names. `member` owns it. */
    'named-range': ShortageArgs &
      Peer & {
        readonly prefix: string;
        readonly obstacle: 'in-use' | 'hold-down' | 'excluded' | 'pending';
      };
    'range-unreachable': ShortageArgs & Peer & { readonly prefix: string };
    /** The forgotten member `pinnedBy` pins the range `prefix`, which this host's configuration names. */
    'range-pinned': ShortageArgs &
      WithNeedsKey & { readonly prefix: string; readonly pinnedBy: string };
    /** The host cannot use its range `prefix` now, and takes no other in its place. */
    'range-closed': ShortageArgs & {
      readonly prefix: string;
      readonly obstacle: 'late' | 'wiped' | 'doubt';
    };
    /** The range `prefix` is full. `bridge` has its gateway, and `isNamed` means that the host's configuration names it. */
    'range-full': ShortageArgs & {
      readonly prefix: string;
      readonly isNamed: boolean;
      readonly bridge?: string;
    };
    /** All `blocks` of the pool are ranges already. */
    'no-range': ShortageArgs & { readonly blocks: number };
    full: SurveyedShortageArgs;
    stranded: SurveyedShortageArgs & Members & { readonly stranded: number; readonly held: number };
    /** `minutes`: until the first block on this node leaves its hold-down. `heldFor`: the forgotten member. */
    'hold-down': SurveyedShortageArgs &
      WithNeedsKey & {
        readonly minutes: number;
        readonly isExtended?: boolean;
        readonly heldFor?: string;
      };
    /** The forgotten member `pinnedBy` pins this many blocks of the pool. */
    pinned: ShortageArgs & WithNeedsKey & { readonly pinnedBy: string; readonly blocks: number };
    cooldown: SurveyedShortageArgs &
      Members & { readonly cooling: number; readonly seconds: number };
    'owners-unreachable': SurveyedShortageArgs & Members & WithRemovalAdvice;
  };
  'hold-down': {
    contact: { readonly pool: string };
    /** `count` addresses still answer probes, and `addresses` lists the first few. */
    answers: {
      readonly pool: string;
      readonly addresses: readonly string[];
      readonly count: number;
    };
    'probe-failed': Detail & { readonly pool: string };
  };
  pieces: { fragmented: { readonly pool: string; readonly fragments: number } };
  acknowledgement: {
    grant: Peer & Block & { readonly counter: number; readonly isConnected: boolean };
    several: Peer & { readonly count: number; readonly isConnected: boolean };
  };
  handover: { promised: Peer & Block; borrowed: Block };
  forget: {
    'no-quorum': Peer & QuorumArgs;
    'no-own-quorum': Peer & QuorumArgs;
    'still-running': Peer & { readonly seenBy: readonly string[]; readonly waitMs: number };
    'contact-unknown': Peer;
    voting: Peer;
    forwarded: Peer & { readonly guardian?: string };
  };
  leaving: {
    containers: { readonly blocks: number };
    'hold-down': { readonly blocks: number };
    migration: { readonly addresses: number };
    handover: NoArguments;
    'no-recipient': NoArguments;
    needed: Peer;
    unreachable: Peer;
    stranded: Peer;
  };
  'run-directory': {
    block: Block & Detail & { readonly action: string };
    cooldown: Block & { readonly seconds: number };
    unwritable: Detail;
    unsafe: Detail & { readonly path: string };
    absent: { readonly pool: string };
    'records-lost': NoArguments;
    'old-boot': Detail & { readonly path: string };
  };
  migration: { 'cannot-observe': Detail };
  held: {
    'no-claim': {
      readonly pool: string;
      readonly addresses: readonly { readonly address: string; readonly where: string }[];
    };
  };
  blind: {
    containers: Detail;
    'too-many': Detail;
    neighbours: Detail;
    networks: Detail;
    machine: Detail;
  };
  route: RouteArguments & { encryption: Detail };
  'route-refused': RouteArguments & {
    all: Detail;
    'no-filter': Detail & { readonly tunnel: keyof typeof unfilteredTunnelTexts };
  };
  forwarding: { off: { readonly setting: string } };
}

const unfilteredTunnelTexts = {
  closed: 'container traffic to and from other hosts is dropped',
  outdated: 'it ignores hosts that join or are removed',
};

const lastMemberAdvice = (say: Terms): string =>
  `Only if all other hosts are permanently off and no copy of this host runs, ${say.startOnceWith} \`alone\`; otherwise that can duplicate addresses`;

/** `removal` is the sentence with the command of the removal plan, which the agent adds. */
type WithRemovalAdvice = { readonly removal?: string };

/** The agent adds `needsKey` if its node is not an operator. */
type WithNeedsKey = { readonly needsKey?: boolean };

const forgetIfOffAdvice = (say: Terms): string =>
  `If a host is permanently off, ${say.run('forget')} as ${say.name('doctor')} advises`;

const allocationStatusTexts: Readonly<Record<Allocation, (limit: string) => string>> = {
  continues: () => ' It still allocates from its open blocks.',
  expires: (limit) =>
    ` It allocates from its open blocks for at most ${limit} (half the hold-down) after it last confirmed them.`,
  offline: (limit) =>
    ` It allocates from its offline blocks for at most ${limit} (half the hold-down) after it last confirmed them.`,
  pinned: () => ' It allocates from its pinned blocks without a time limit.',
  expired: () => ' It may no longer use its unconfirmed blocks, so containers get no addresses.',
  'no-block': () => ' It has no open block, so containers get no addresses.',
  'no-containers': () => '',
  quarantined: () => '',
};

function addAddresses(say: Terms, args: ShortageArgs): string {
  return say.either(addAddressesAdvice(args), 'add addresses with setPool()');
}

function shortageText({ free }: ShortageArgs): string {
  if (free === 0) return 'no free address on this host';
  return `only ${freeAddressesText(free)} left on this host`;
}

function spaceRequestText(say: Terms, args: SpaceRequestArgs): string {
  const { asking, donors, partnerLimit, answers } = args;
  const facts = [
    shortageText(args),
    ...(asking === undefined ? [] : [`requesting space from ${asking}`]),
    ...(donors === 'unreachable' ? ['no other host is reachable'] : []),
    ...(donors === 'none' ? ['this host owns the whole pool'] : []),
    ...answers.map(({ member, freeBlocks, detail }) =>
      freeBlocks === undefined
        ? `${member}: ${detail}`
        : `${member} has ${pluralize(freeBlocks, 'block')} free: ${detail}`,
    ),
  ].join('; ');
  if (partnerLimit !== undefined) {
    return `${facts}. This host has reached its limit of ${partnerLimit} trading partners and asks no new one: ${say.run('leave')}, then join again`;
  }
  if (donors === 'unreachable') return `${facts}. Check the network with ${say.name('doctor')}`;
  // Suggest that the pool is too small only if every donor that answered has no free block.
  const isUsedUp = answers.length > 0 && answers.every(({ freeBlocks = 0 }) => freeBlocks === 0);
  if (donors === 'reachable' && !isUsedUp)
    return `${facts}. If this lasts, check the pool's free addresses with ${say.name('pool ls')}`;
  return `${facts}. If this lasts, ${say.either('stop containers', 'release addresses')} or ${addAddresses(say, args)}`;
}

function freeAddressesText(count: number): string {
  return count === 1 ? '1 free address is' : `${count} free addresses are`;
}

function strandedAddressesText(say: Terms, args: WaitingArguments['space']['stranded']): string {
  const { members, stranded, held } = args;
  const firstRemedy = stranded > 0 ? 'Start the container there' : 'Stop containers here';
  return `${freeAddressesText(stranded + held)} on ${joinNames(members)}, and cannot move to this host. ${firstRemedy}, or ${addAddresses(say, args)}`;
}

function namedRangeText(say: Terms, args: WaitingArguments['space']['named-range']): string {
  const { prefix, member, obstacle } = args;
  const reasons = {
    'in-use': `which ${member} uses. Name another range on one of the two hosts`,
    'hold-down': `which came from a forgotten host, and stays unused until its hold-down on ${member} ends. Wait, or name another range`,
    excluded: `in which the pool allocates no address. Name another range, or ${say.run('pool ls')} to see what excludes it`,
    pending: `which ${member} has not made available yet. If this lasts, ${say.run('doctor')} on ${member}`,
  };
  return `the option "range" names ${prefix}, ${reasons[obstacle]}`;
}

function endPinsAdvice(
  say: Terms,
  { pinnedBy, needsKey }: WithNeedsKey & { readonly pinnedBy: string },
): string {
  const command = `run \`${endPinsCommand(pinnedBy, needsKey)}\``;
  return `If it never will, ${say.either(command, runForget(say, pinnedBy))}; a later boot would duplicate addresses`;
}

function closedRangeText(say: Terms, args: WaitingArguments['space']['range-closed']): string {
  const reasons = {
    late: `has not opened in the run directory yet. If this lasts, ${say.run('doctor')}`,
    wiped: 'is closed because its allocation records were deleted. Follow the alarm `wiped`',
    doubt: `is closed because another machine may use it. ${say.Run('doctor')} for the recovery steps`,
  };
  return `${args.prefix}, the range of this host, ${reasons[args.obstacle]}`;
}

function fullRangeText({
  prefix,
  isNamed,
  bridge,
}: WaitingArguments['space']['range-full']): string {
  if (bridge !== undefined)
    return `bridge ${bridge} has no free address left in ${prefix}, the range of this host. A bridge has only one range, so stop a container here, or start it on another host`;
  const advice = isNamed ? 'add another to the option "range"' : 'start it on another host';
  return `${prefix}, the range of this host, has no free address left. Stop a container here, or ${advice}`;
}

function unreachableOwnersText(
  say: Terms,
  { members, removal = forgetIfOffAdvice(say) }: Members & WithRemovalAdvice,
): string {
  const cause = `the rest of the pool belongs to ${joinNames(members)}, which this host cannot reach`;
  return `${cause}. Start ${members.length > 1 ? 'them' : members[0]}. ${removal}`;
}

function holdDownText(say: Terms, args: WaitingArguments['space']['hold-down']): string {
  const { minutes, isExtended, heldFor, needsKey } = args;
  if (isExtended)
    return `this host's free addresses came from a forgotten host, and stay unused while its containers may still run. ${say.Run('status')} for the reason, or ${addAddresses(say, args)}`;
  const timeLeft = minutes < 120 ? `${minutes} min` : `${Math.ceil(minutes / 60)} h`;
  const cause = `this host's free addresses came from a forgotten host, and stay unused for another ${timeLeft}. ${say.either('Stop containers', 'Release addresses')}, or ${addAddresses(say, args)}`;
  if (heldFor === undefined) return cause;
  return `${cause}. If that host will never boot again, ${say.either(`run \`${endPinsCommand(heldFor, needsKey)}\``, runForget(say, heldFor))}; a later boot would duplicate addresses`;
}

function unacknowledgedAdvice(say: Terms, member: string, isConnected: boolean): string {
  return isConnected
    ? `If this lasts, ${say.run('doctor')} on ${member}`
    : `${member} is unreachable: start it. ${forgetIfOffAdvice(say)}`;
}

const routeMessages: Omit<Catalogue<WaitingArguments>['route']['messages'], 'encryption'> = {
  prefix: ({ prefix, detail }) => `the route to ${prefix} cannot be updated: ${detail}`,
  several: ({ count, detail }) => `${count} routes cannot be updated: ${detail}`,
};

/** Replaces the advice of `run-directory` for its cause `cooldown`, which is no fault. */
export const cooldownAdvice: Advice = {
  title: 'A block waits for its cooldown',
  severity: 'info',
  impact: 'No host can allocate its addresses until the cooldown ends.',
  steps: ['No action is needed. `hedgerow pool set NAME cooldown=TIME` shortens such waits.'],
  runbook: 'docs/how-to/pools.md#keep-static-addresses',
};

/** All waiting codes, in the terms of one kind of member. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: a table
export const waitingCatalogueIn = (say: Terms): Catalogue<WaitingArguments> => ({
  start: {
    title: 'The host is not ready',
    severity: 'warning',
    impact:
      'The host opens no blocks, so new containers may get no addresses. A start normally takes seconds, or three heartbeats after a power loss.',
    steps: [
      `${say.Run('status')} and resolve any alarm, \`quorum\` or \`connection\` entry first.`,
      'Make sure that no other machine runs with a copy of this state directory.',
    ],
    risk: risks.alone,
    riskyCauses: ['doubted', 'confirmation', 'copied', 'restored', 'no-hello', 'suspended'],
    next: 'hedgerow status --wait ready',
    runbook: 'docs/runbooks/node-not-ready.md',
    messages: {
      'first-write': () => 'the agent is starting and has not stored its state yet',
      listening: () => 'the agent is starting and listens briefly for other hosts',
      'no-quorum': () =>
        'the agent cannot finish starting until it reaches a quorum of its guardians. Start their agents or repair the network',
      'earlier-start': ({ waitMs }) =>
        `the agent is starting: the other hosts first make sure that its previous run has ended. This takes up to ${durationText(waitMs)} after a crash or power cut, and needs no action`,
      'write-refused': () =>
        "the agent cannot finish starting: other hosts are connected, but do not confirm its start. Large packets may be dropped: check the MTU and firewalls between the hosts. If another agent runs with a copy of this host's key, stop the copy",
      'guardians-lost': ({ members, quorum, guardians }) =>
        `the agent cannot start: it needs ${quorum} of its ${guardians} guardians, and ${joinNames(members)} can no longer vote for it. ${say.Run('doctor')} for the recovery steps`,
      doubted: ({ members }) =>
        `the agent cannot finish starting: more grants are known to ${joinNames(members)} than to this host, so its disk may have been rolled back. Only if you are sure that it was not, ${say.startOnceWith} \`alone\`; otherwise that can duplicate addresses`,
      confirmation: ({ members, removal = lastMemberAdvice(say) }) =>
        `the agent cannot finish starting until another host confirms that its state is current. Start ${members.length > 1 ? 'one of ' : ''}${joinNames(members) || 'another host'} or repair the network. ${removal}`,
      copied: ({ members }) =>
        `the state directory was copied, moved or restored, so this host neither votes nor opens blocks until other hosts confirm it. Start ${joinNames(members)} or repair the network. ${startAloneAdvice(say)}`,
      restored: () =>
        `the state directory was copied, moved or restored, and no other host can vouch for it, so this host opens no blocks. Hosts that joined after the copy was made may use its space: if there are any, ${say.joinAsNew}. Only if there are none and this is the latest and only copy, ${say.startOnceWith} \`alone\``,
      behind: () =>
        "the agent cannot finish starting until it has the cluster's latest checkpoint. It takes that once hosts that it knows confirm it; otherwise the alarm `checkpoint` follows within three heartbeats",
      'no-hello': () =>
        "the agent cannot finish starting: a connected host does not confirm its state, probably because another agent uses this host's key. Stop the copy. Do not start this agent with `alone`: that would duplicate addresses",
      offline: () =>
        'only offline blocks are usable until other hosts confirm the state of this host. Start them or repair the network',
      'offline-expired': ({ time }) =>
        `the offline blocks expired at ${time}, half the hold-down after this host last confirmed them. Start the other hosts`,
      'offline-clock': ({ time }) =>
        `the offline blocks stay closed, because the clock is unset or was set back: it has already shown ${time}. Set the clock, or start the other hosts`,
      suspended: () =>
        `this host was suspended and may have been forgotten. It allocates no new addresses until other hosts confirm its blocks. ${lastMemberAdvice(say)}`,
    },
  },
  storage: {
    title: 'A database write is being retried',
    severity: 'warning',
    impact: 'The host cannot open blocks or transfer space.',
    steps: ['Fix the cause that the alarm `storage` names, such as a full disk.'],
    runbook: 'docs/runbooks/storage-failure.md',
    messages: {
      retrying: () =>
        `the state database rejects writes, so this host cannot open blocks or transfer space. ${say.Run('status')} for the cause, such as a full disk`,
    },
  },
  quorum: {
    title: 'Too few guardians are reachable',
    severity: 'warning',
    impact:
      'The host allocates from its open blocks, but cannot open blocks, transfer space or leave.',
    steps: [
      `${say.Run('status --verbose')} to see which guardians are unreachable.`,
      'Check on those machines whether they still run: this host may be the one that is cut off. Start their agents or repair the network.',
      `If they are permanently off, follow the recovery steps of ${say.name('status --verbose')}. Removing a host that still runs duplicates addresses.`,
      `If the machine id of a guardian changed, and it is not a copy, ${say.either('run `hedgerow confirm-disk` there', 'open it once with `adopt`')}.`,
    ],
    risk: risks.adopt,
    riskyCauses: ['unconfirmed'],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/lost-quorum.md',
    messages: {
      unreachable: ({ quorum, guardians, reachable, allocation, limitMs }) =>
        `no quorum: this host reaches ${reachable} of its ${guardians} guardians and needs ${quorum}, so it cannot open blocks or transfer space.${allocationStatusTexts[allocation](durationText(limitMs))} Bring back the guardians that ${say.name('status --verbose')} lists as unreachable`,
      unconfirmed: ({ members }) =>
        `no quorum: the machine id of ${joinNames(members)} changed, and a guardian does not vote until an operator confirms its disk. ${confirmDiskAdvice(say, members)}`,
    },
  },
  names: {
    title: 'The names of durable=only pools cannot change',
    severity: 'warning',
    impact:
      'Names keep their addresses, but this host may refuse calls, and its list may be stale.',
    steps: [
      'Start the hosts that the message names, or repair the network.',
      'Forget each host that is permanently off. If that was a majority, import the latest export afterwards.',
    ],
    runbook: 'docs/runbooks/lost-quorum.md#names-of-durable-pools',
    messages: {
      'no-quorum': ({ members }) =>
        `the durable=only pools have no quorum, so this host refuses changes and its list is stale${startMembersAdvice(members)}`,
      census: ({ members }) =>
        `the table of the durable=only pools is being created or recovered, which needs every host${startMembersAdvice(members)}`,
      lost: () =>
        `most hosts that stored the names of the durable=only pools are lost: ${say.either('run `hedgerow addr import FILE`', 'call import(data)')} with the latest export to recover them`,
      unverified: () =>
        `recent names of the durable=only pools may be lost, so only requested addresses are allocated: ${say.either('run `hedgerow addr import FILE --complete`', 'call import(data, { complete: true })')} with every address that devices use`,
      storage: ({ detail }) => `this host cannot store durable names: ${detail}`,
      leaving: () =>
        'another host must take over the vote of this host on the durable=only pools before it leaves',
    },
  },
  guardians: {
    title: 'No other host has a copy of what this host owns',
    severity: 'warning',
    impact:
      'The host allocates addresses, but only its own disk records which space it owns. If that disk is lost, the space needs a force-forget. Restoring it from a backup can duplicate addresses.',
    steps: [
      'Open the agent port (TCP 4710 by default) between all hosts.',
      `Forget each host that is permanently off or was reinstalled. ${say.name('doctor')} ${say.either('prints the command', 'says how')}.`,
    ],
    risk: risks.forget,
    riskyCauses: ['unreachable'],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/unreachable-peers.md#some-nodes-cannot-reach-each-other',
    messages: {
      unreachable: ({ members }) =>
        `this host has no connection to ${joinNames(members)}, so only its own disk records which addresses it owns. Do not restore that disk from a backup. This ends once it reaches two other hosts. ${forgetIfOffAdvice(say)}`,
      connecting: ({ members }) =>
        `this host is connecting to ${joinNames(members)}, because two other hosts must record which addresses it owns. This normally takes seconds`,
    },
  },
  connection: {
    title: 'A host is unreachable',
    severity: 'warning',
    impact:
      'An unreachable host keeps its open blocks, and containers on both sides keep their addresses.',
    steps: [
      'Check that its agent runs and that its port (TCP 4710 by default) is open.',
      `If the machine is permanently off, ${say.run('forget')} as ${say.name('doctor')} advises.`,
    ],
    risk: risks.forget,
    riskyCauses: [],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/unreachable-peers.md',
    messages: {
      failed: ({ target, detail }) => `no connection to ${target}: ${detail}`,
      'all-moved': () =>
        "no host answers at its known address: check that the other hosts are on and run their agents. If the hosts have new addresses, start this agent once with `peers` and one host's new address, as /ip4/ADDRESS/tcp/PORT",
    },
  },
  words: {
    title: 'A connected host sends only short messages',
    severity: 'warning',
    impact: 'This host does not learn the name, addresses or blocks of that host.',
    steps: [
      'Lower the interface MTU, or clamp the TCP MSS on the router.',
      'Make sure that no other machine runs with a copy of this state directory.',
    ],
    runbook: 'docs/runbooks/unreachable-peers.md#large-packets-are-dropped',
    messages: {
      'no-announcement': ({ members }) =>
        `${joinNames(members)} connected over 30 s ago, but no announcement has arrived. The path may drop large packets: lower the interface MTU or clamp the TCP MSS. If another machine uses a copy of this host's key, stop the copy`,
    },
  },
  space: {
    title: 'The host is running out of addresses',
    severity: 'warning',
    impact: 'When no address is free, new containers fail with CNI code 11.',
    steps: [
      `${say.Run('map')} to see which hosts own the pool.`,
      `Reclaim the space of permanently stopped hosts with ${say.name('forget NAME')}.`,
      say.either(
        'Add addresses with `hedgerow pool grow NAME CIDR`, or with `hedgerow pool set NAME range+=FIRST-LAST` if the pool has ranges.',
        'Add addresses with setPool().',
      ),
    ],
    risk: risks.forget,
    riskyCauses: ['pinned', 'hold-down', 'owners-unreachable', 'range-unreachable', 'range-pinned'],
    runbook: 'docs/runbooks/full-pool.md',
    messages: {
      requesting: (args) => spaceRequestText(say, args),
      full: (args) =>
        `${args.isRestricted ? 'the network is full: every address of the pool that it may use' : 'the pool is full: every address'} is allocated. ${say.either('Stop containers', 'Release addresses')}, or ${addAddresses(say, args)}`,
      stranded: (args) => strandedAddressesText(say, args),
      'named-range': (args) => namedRangeText(say, args),
      'range-unreachable': ({ prefix, member }) =>
        `the option "range" names ${prefix}, which belongs to ${member}, and this host cannot reach it. Start ${member}. ${forgetIfOffAdvice(say)}`,
      'range-pinned': (args) =>
        `the option "range" names ${args.prefix}, which stays unused in case the forgotten host ${args.pinnedBy} boots again. ${endPinsAdvice(say, args)}. Otherwise name another range`,
      'range-closed': (args) => closedRangeText(say, args),
      'range-full': fullRangeText,
      'no-range': (args) =>
        `the pool has too few ranges: ${args.blocks === 1 ? 'its only one is' : `all ${args.blocks} are`} taken, and a host keeps its range even without containers. Remove a host, or ${addAddresses(say, args)}`,
      pinned: (args) =>
        `the pool has no address to spare: some stay unused in case the forgotten host ${args.pinnedBy} boots again. ${endPinsAdvice(say, args)}. Otherwise ${addAddresses(say, args)}`,
      'hold-down': (args) => holdDownText(say, args),
      cooldown: ({ pool, cooling, members, seconds }) =>
        `no address is available yet: ${freeAddressesText(cooling)} in cooldown on ${joinNames(members)}, and the first can move here ${seconds === 0 ? 'now' : `in ${seconds} s`}. Try again then, or shorten the cooldown with ${say.either(`\`hedgerow pool set ${pool} cooldown=TIME\``, 'setPool()')}`,
      'owners-unreachable': (args) => unreachableOwnersText(say, args),
      'no-quorum': ({ free }) =>
        `the open blocks of this host are ${free === 0 ? 'full' : 'almost full'}, and it cannot open another without a quorum of its guardians. ${say.Run('doctor')} for the recovery steps`,
      migration: (args) =>
        `${shortageText(args)}; the pool is being migrated, and addresses that the old allocator may use are held back: run ${say.cli('migration status')}`,
      storage: (args) =>
        `${shortageText(args)}, and it cannot open a block because its database rejects writes. ${say.Run('status')} for the cause, such as a full disk`,
    },
  },
  'hold-down': {
    title: 'A hold-down is extended',
    severity: 'warning',
    impact:
      'Containers of a forgotten host may still run, so no host allocates from the affected blocks.',
    steps: [
      'Stop the containers and the agent of the forgotten host, or power it off.',
      'If another machine rightly has an address that answers, run `hedgerow pool set NAME exclude+=ADDRESS`, then `hedgerow addr release ADDRESS --force` on this host.',
      'If the probe fails, remove the cause that the message names. The agent tries again at each heartbeat.',
    ],
    risk: risks.release,
    riskyCauses: ['answers'],
    runbook: 'docs/runbooks/full-pool.md#addresses-in-hold-down',
    messages: {
      contact: () =>
        'the addresses of a forgotten host stay unused, because it or its containers were still running at the last check. Stop them; the wait ends two heartbeats later',
      answers: ({ pool, addresses, count }) =>
        `addresses of a forgotten host still answer: ${addresses.join(', ')}${count > addresses.length ? ` and ${count - addresses.length} more` : ''}. Each block stays in hold-down until its addresses stop answering. Stop the containers of that host. Only for an address of another machine, such as a printer, run \`hedgerow pool set ${pool} exclude+=ADDRESS\`, then \`hedgerow addr release ADDRESS --force\` on this host`,
      'probe-failed': ({ detail }) =>
        `addresses of a forgotten host stay in hold-down, because the probe for its containers failed (${detail}). Remove the cause. If you cannot, make sure that those containers have all stopped, and restart this agent with \`holdDownProbe\` off: the hold-down starts again, and ends without a probe`,
    },
  },
  pieces: {
    title: "The host's address space is too fragmented",
    severity: 'warning',
    impact: 'A container that requests an address outside the open blocks does not get it.',
    steps: [
      'Stop some containers that have requested addresses. `hedgerow addr ls` lists all allocations.',
      'Choose requested addresses that lie close together.',
    ],
    next: 'hedgerow addr ls',
    runbook: 'docs/runbooks/full-pool.md#fragmented-space',
    messages: {
      fragmented: ({ fragments }) =>
        `this host's space is split into ${fragments} fragments because containers requested widely scattered addresses. It opens no more blocks for requested addresses until some of those containers stop. Request addresses that lie close together`,
    },
  },
  acknowledgement: {
    title: 'A grant is not acknowledged',
    severity: 'info',
    impact: 'Neither host allocates from the granted space until the recipient accepts it.',
    steps: [
      'If the recipient is down, start it.',
      `If it is permanently off, ${say.run('forget NAME')}.`,
    ],
    risk: risks.forget,
    runbook: 'docs/runbooks/dead-node.md',
    messages: {
      grant: ({ member, prefix, counter, isConnected }) =>
        `grant ${counter} of ${prefix} to ${member} is not acknowledged. ${unacknowledgedAdvice(say, member, isConnected)}`,
      several: ({ member, count, isConnected }) =>
        `a batch of ${count} grants to ${member} is not acknowledged. ${unacknowledgedAdvice(say, member, isConnected)}`,
    },
  },
  handover: {
    title: "A VM's address is being handed over",
    severity: 'info',
    impact: 'No other workload gets the address, and the VM cannot migrate to a third host.',
    steps: [
      'It ends with the live migration, a few seconds after one of the two pods.',
      'If one of the two hosts is down, start it. If it is permanently off, run `hedgerow forget NAME`.',
    ],
    risk: risks.forget,
    riskyCauses: [],
    runbook: 'docs/runbooks/dead-node.md',
    messages: {
      promised: ({ member, pool, prefix }) =>
        `${prefix} of pool ${pool} is promised to ${member} for a live migration. It moves there when the VM's pod on this host ends, and stays here if ${member} reports that its pod has ended.`,
      borrowed: ({ pool, prefix }) =>
        `a migrating VM's pod uses ${prefix} of pool ${pool}, which another host owns. It moves here when the VM's pod on that host ends.`,
    },
  },
  forget: {
    title: 'A host is being forgotten',
    severity: 'info',
    impact: "The host's address space stays unavailable until a quorum of its guardians agrees.",
    steps: [
      `${say.Run('forget NAME')} again to wait for the result.`,
      `A force-forget of a host that still runs duplicates addresses. Only if its guardians are permanently off too, ${say.run(forceForget)}, naming all of them.`,
    ],
    risk: risks.forget,
    riskyCauses: ['no-quorum', 'still-running'],
    runbook: 'docs/runbooks/dead-node.md#if-forget-does-not-finish',
    messages: {
      'no-quorum': ({ member, quorum, guardians, reachable }) =>
        `cannot forget ${member} yet: this host reaches ${reachable} of the ${guardians} hosts that record its addresses, and needs ${quorum}. If this host is cut off, ${say.either('run the command', 'make the call')} on another. Only if the missing hosts are permanently off too, ${say.either('forget all of them at once with `unsafe`', 'pass all of them to remove() with `force`')}; if one still runs, that duplicates addresses`,
      'no-own-quorum': ({ member, quorum, guardians, reachable }) =>
        `${member} is forgotten, but this host cannot take over its addresses yet: it reaches ${reachable} of ${guardians} hosts and needs ${quorum}. ${say.Run('doctor')} for the recovery steps`,
      'still-running': ({ member, seenBy, waitMs }) =>
        stillRunningMessage(say, member, seenBy, waitMs),
      'contact-unknown': ({ member }) =>
        `forgetting ${member}: a host that has just connected is still checking whether it can reach ${member}, which takes about 30 s`,
      voting: ({ member }) => `forgetting ${member}: the other hosts have not answered yet`,
      forwarded: ({ member, guardian = 'another host' }) =>
        `forgetting ${member}: the request was forwarded to ${guardian}, which has not answered yet`,
    },
  },
  leaving: {
    title: 'The host is leaving the cluster',
    severity: 'info',
    impact:
      'The host allocates no new addresses. Its agent stops once others own all of its space.',
    steps: [
      `Stop the containers that ${say.name('addr ls')} lists.`,
      'Keep at least one other host running and reachable.',
    ],
    runbook: 'docs/how-to/membership.md#retire-a-node',
    messages: {
      containers: () =>
        `this host is leaving. It waits for the cooldown of released addresses, and for you to stop any container that ${say.name('addr ls')} lists`,
      'hold-down': () =>
        'this host is leaving once the addresses of a forgotten host can be reused',
      migration: ({ addresses }) =>
        `this host cannot leave while addresses of the old allocator are in use on it (${addresses} left). ${say.cli('migration status')} lists them`,
      handover: () =>
        'this host is leaving: other hosts are taking over its remaining addresses and duties',
      'no-recipient': () =>
        'this host cannot leave until it reaches a host that stays and can take its space. To shut down the whole cluster, stop the remaining agents instead',
      needed: ({ member }) =>
        `this host cannot finish leaving, because ${member} still depends on it. ${say.Run('doctor')} on ${member}`,
      unreachable: ({ member }) =>
        `this host cannot finish leaving without ${member}. Start it. If it is permanently off, ${say.name('doctor')} on a host that stays says how to forget it`,
      stranded: ({ member }) =>
        `this host cannot finish leaving until another host has the addresses of ${member}, which is no longer in the cluster. ${say.Run('doctor')} on a host that stays`,
    },
  },
  'run-directory': {
    title: 'An operation in the run directory is pending or failing',
    severity: 'warning',
    impact:
      'A block that is closing waits for its containers, which is normal. If the directory is unwritable or insecure, containers get no addresses.',
    steps: [
      'Run `hedgerow doctor`, and correct the permissions or the file system that it reports.',
    ],
    risk: risks.acceptLoss,
    riskyCauses: ['records-lost'],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/lost-run-directory.md#other-run-directory-problems',
    messages: {
      block: ({ action, pool, prefix, detail }) =>
        `cannot ${action} block ${prefix} of pool ${pool} yet: ${detail}`,
      cooldown: ({ prefix, seconds }) =>
        `block ${prefix} is closing, and can move to another host when its cooldown ends in ${seconds} s`,
      unwritable: ({ detail }) => detail,
      unsafe: ({ path, detail }) =>
        `containers get no addresses here: the run directory ${path} ${detail}`,
      absent: ({ pool }) =>
        `this agent started without a run directory, so it does not serve the new pool ${pool}: restart it with \`runDir\` set to a directory that it may write to, and a state directory of mode 0700`,
      'records-lost': () =>
        'attachment records were deleted from the run directory, so their addresses stay allocated until the next reboot. To release them sooner, stop all containers on this host and run `hedgerow run-dir accept-loss`',
      'old-boot': ({ path, detail }) =>
        `cannot remove ${path}, which is left from an earlier boot: ${detail}. Allocation is not affected; remove it manually`,
    },
  },
  migration: {
    title: 'Fenced addresses cannot be released automatically',
    severity: 'warning',
    impact: 'Addresses of the old allocator stay fenced after their containers stop.',
    steps: [
      'Run `hedgerow migration status` to list the addresses that this host holds.',
      'For each one whose container has stopped, run `hedgerow migration release ADDRESS`.',
    ],
    risk: risks.release,
    next: 'hedgerow migration status',
    runbook: 'docs/runbooks/full-pool.md#during-a-migration',
    messages: {
      'cannot-observe': ({ detail }) =>
        `this host cannot see whether old containers still use their fenced addresses. ${detail} Release those of stopped containers with \`hedgerow migration release ADDRESS\``,
    },
  },
  held: {
    title: 'Addresses are live on this host without an allocation',
    severity: 'warning',
    impact:
      'No container gets these addresses, and their blocks stay on this host, which cannot finish leaving.',
    steps: [
      'If another allocator assigned them, run `hedgerow import`.',
      'Otherwise restart the containers. The agent releases each address when it is gone.',
    ],
    runbook: 'docs/runbooks/held-addresses.md',
    messages: {
      'no-claim': ({ pool, addresses }) => {
        const addressTexts = addresses
          .slice(0, 8)
          .map(({ address, where }) => `${address} (in ${where})`);
        const omittedSuffix = addresses.length > 8 ? ` and ${addresses.length - 8} more` : '';
        return `addresses of pool ${pool} are live on this host without an allocation, and are held until they are gone: ${addressTexts.join(', ')}${omittedSuffix}. Restart those containers, or run \`hedgerow import\` if another allocator started them`;
      },
    },
  },
  blind: {
    title: 'A safety check cannot run',
    severity: 'warning',
    impact: 'This host may allocate an address that is in use where it cannot see it.',
    steps: [
      "Run the agent as root in the host's PID namespace, with CAP_NET_ADMIN, CAP_SYS_PTRACE and iproute2.",
      'Run `hedgerow addr gc` to check the containers again.',
    ],
    runbook: 'docs/runbooks/held-addresses.md#the-agent-is-blind',
    messages: {
      containers: ({ detail }) =>
        `this host cannot inspect all its containers, so it may miss addresses that are in use: ${detail}. It releases no held address, and \`hedgerow migration end\` is refused`,
      'too-many': ({ detail }) =>
        `too many addresses are live on this host without an allocation (${detail}). The others can be allocated twice: stop those containers, or run \`hedgerow import\``,
      neighbours: ({ detail }) =>
        `this host cannot check the neighbour table, so it may allocate addresses of other machines: ${detail}`,
      networks: ({ detail }) =>
        `this host cannot list its networks and routers, so it may allocate addresses of other machines: ${detail}. Install iproute2`,
      machine: ({ detail }) =>
        `this host cannot check whether it is a copy, because it can read no machine id: ${detail}. Provide /etc/machine-id, and restart the agent`,
    },
  },
  route: {
    title: 'A route to another host is missing',
    severity: 'warning',
    impact: 'Containers on this host cannot reach the containers in that prefix.',
    steps: [
      'Run `hedgerow doctor` to list the routes and the reasons.',
      'Put all hosts on one link, or run `hedgerow up --node-address ADDRESS` on the other host. Without `up`, start its agent with that option.',
    ],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/unreachable-peers.md#routes-or-forwarding-are-missing',
    messages: {
      ...routeMessages,
      encryption: ({ detail }) =>
        `${detail}, so container traffic between the two is dropped. To finish the switch, run \`hedgerow up --routes MODE\` with the same mode and version on every host`,
    },
  },
  'route-refused': {
    title: "This host rejects routes or the tunnel's filter",
    severity: 'warning',
    impact:
      'Containers on this host cannot reach the containers in that prefix, or the tunnel lacks its protection. /readyz returns 503.',
    steps: [
      'Run `hedgerow doctor` to list the routes and the reasons.',
      'Remove the conflicting route, or run the agent with CAP_NET_ADMIN, and with iproute2 and nftables installed.',
    ],
    next: 'hedgerow doctor',
    runbook: 'docs/runbooks/unreachable-peers.md#routes-or-forwarding-are-missing',
    messages: {
      ...routeMessages,
      all: ({ detail }) => `routes to other hosts cannot be updated: ${detail}`,
      'no-filter': ({ detail, tunnel }) =>
        `the tunnel's filter cannot be written (${detail}), so ${unfilteredTunnelTexts[tunnel]}. Check that \`nft list ruleset\` works where the agent runs`,
    },
  },
  forwarding: {
    title: 'IP forwarding is off',
    severity: 'warning',
    impact: 'Containers on other hosts cannot reach the containers on this one.',
    steps: [
      'Run the `sysctl -w` command in the message, and persist the setting in /etc/sysctl.d.',
    ],
    runbook: 'docs/runbooks/unreachable-peers.md#routes-or-forwarding-are-missing',
    messages: {
      off: ({ setting }) =>
        `IP forwarding is off, so containers on other hosts cannot reach those here. Run: sysctl -w ${setting}=1`,
    },
  },
});

/** All waiting codes of a host. */
export const waitingCatalogue: Catalogue<WaitingArguments> = waitingCatalogueIn(hostTerms);

function startMembersAdvice(members: readonly string[]): string {
  return members.length === 0 ? '' : `: start or reconnect ${joinNames(members)}`;
}
