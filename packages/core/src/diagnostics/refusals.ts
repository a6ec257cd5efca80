/**
 * Refusals of operator commands that the state of the node or the cluster causes. A refusal of bad input is worded by the parser
 * that finds it.
 */
import { forceForget, joinNames, stillRunningMessage } from './phrases.ts';
import { hostTerms, type Terms } from './terms.ts';
import type { Catalogue, NoArguments } from './types.ts';

type Peer = { readonly member: string };
type Members = { readonly members: readonly string[] };
type Socket = { readonly socket: string };
type Timeout = { readonly timeout: string };
type Detail = { readonly detail: string };

/** The arguments of each cause of each refusal. `detail` is the message of another diagnostic. */
export interface RefusalArguments {
  refused: {
    self: NoArguments;
    unknown: Peer;
    ended: NoArguments;
    starting: NoArguments;
    quarantined: NoArguments;
    connected: Peer;
    restarted: Peer;
    'still-running': Peer & { readonly seenBy: readonly string[] };
    'no-heir': Peer & {
      readonly heir: string;
      readonly quorum: number;
      readonly guardians: number;
      readonly reachable: number;
    };
    'not-operator': { readonly operators: readonly string[] };
    frozen: Peer;
    'never-started': Peer;
    'no-guardians': Peer;
    'needs-force': Peer & { readonly command: string };
    'not-signed': NoArguments;
    behind: NoArguments;
    'never-synchronized': NoArguments;
    'census-running': NoArguments;
    'census-begun': Peer;
    'quorum-reachable': Peer;
    'census-incomplete': Members;
    durable: Members & { readonly count: number };
    'heir-full': { readonly member: string; readonly heir: string; readonly count: number };
  };
  /** `former` has the ids of the departed members that had the name `member`. */
  connected: { forget: Peer };
  timeout: { forget: Timeout & Detail; leave: Timeout };
  alone: { leave: NoArguments };
  'cannot-leave': {
    'no-recipient': Members;
    guardians: Members & LeavingNode;
    needed: Members & LeavingNode;
    migration: LeavingNode & { readonly addresses: readonly string[] };
    'hold-down': { readonly time: string };
    'hold-down-extended': NoArguments;
    'not-ready': { readonly state: string };
  };
  quarantined: { leave: Detail & { readonly isForgotten: boolean } };
  left: { start: NoArguments };
  leaving: { rejoin: NoArguments };
  'agent-runs': { rejoin: Detail };
  'rolled-back': { rejoin: Peer };
  'agent-down': {
    'not-running': Socket;
    failed: Socket & Detail;
    left: Detail;
    library: Socket & { readonly opener: string };
    'no-permission': Socket;
    ended: NoArguments;
  };
}

/** `node` names the member that would leave, unless it is this node. */
type LeavingNode = { readonly node?: string };

function cannotLeaveMessage({ members, node = 'This host' }: Members & LeavingNode): string {
  const cause = `${node} cannot leave without an answer from ${joinNames(members)}`;
  if (members.length > 1)
    return `${cause}. Start them. If they run or are permanently off, run \`hedgerow doctor\`.`;
  return `${cause}. Start it or repair the network. If it is permanently off, first forget it as \`hedgerow doctor\` says.`;
}

const runDirHint = 'name its run directory with --run';

/**
 * All refusals of operator commands. Messages of `refused` are embedded in a sentence; the others are whole sentences.
 */
export const refusals: Catalogue<RefusalArguments> = {
  refused: {
    title: 'The host was not forgotten',
    severity: 'warning',
    impact: 'The host keeps its address space.',
    steps: ['Remove the cause that the message names, then run `hedgerow forget NAME` again.'],
    runbook: 'docs/runbooks/dead-node.md#if-forget-does-not-finish',
    messages: {
      self: () => 'a host cannot forget itself: run `hedgerow leave` instead',
      unknown: ({ member }) => `no host ${member} is known here: \`hedgerow member ls\` lists them`,
      ended: () =>
        'this host is no longer in the cluster, so it cannot take over space: run the command on another host',
      starting: () =>
        'this host has not finished starting: try again later. If it waits for hosts that are permanently off, name all of them in one command with `unsafe`; `hedgerow doctor` prints it',
      quarantined: () => 'this host is in quarantine: run the command on another host',
      connected: ({ member }) =>
        `${member} is connected right now: if it runs, run \`hedgerow leave\` on it; if it has just lost power, try again in a minute`,
      restarted: ({ member }) =>
        `${member} has started since this host last knew of it, possibly after the command was given, so it may run containers: check that it is off, then run \`hedgerow forget ${member}\` again`,
      'still-running': ({ member, seenBy }) => stillRunningMessage(hostTerms, member, seenBy),
      'no-heir': ({ member, heir, quorum, guardians, reachable }) =>
        `${heir} cannot take over the addresses of ${member}: it reaches ${reachable} of ${guardians} hosts and needs ${quorum}. Forget the other permanently stopped hosts first, or all of them at once with \`unsafe\``,
      'not-operator': ({ operators }) =>
        `only an operator or an authority may forget a host: ${operators.length === 0 ? '' : `run it on ${operators.join(' or ')}, or `}pass an authority key with \`authorityKey\``,
      frozen: ({ member }) =>
        `the record of the addresses of ${member} is frozen, because two conflicting versions were signed: ${hostTerms.run(forceForget)}`,
      'never-started': ({ member }) =>
        `${member} was admitted but has never started, as far as this host knows, so it owns nothing: remove it with \`hedgerow member revoke\``,
      'no-guardians': ({ member }) =>
        `as far as this host knows, only the disk of ${member} records which addresses it owned: start it and run \`hedgerow leave\` on it, or, if that disk is lost, forget it with \`unsafe\``,
      'needs-force': ({ member, command }) =>
        `${member} needs a force-forget, because too few hosts answer. If every host that this command names is permanently off, run \`${command}\``,
      'not-signed': () =>
        "no authority of this cluster signed the order for this host to take over the addresses: pass an authority's key with `authorityKey`",
      behind: () =>
        'this host is behind the checkpoints of the cluster, so it does not know the current hosts: follow the alarm `checkpoint` in `hedgerow status` first',
      'never-synchronized': () =>
        'this host has never synchronized with the cluster, so it does not know the other hosts or their space: run the command on another host, or restart this agent with `--peer` and the address of one. If no other host is left, move the state directory away and run `hedgerow init`',
      durable: ({ members, count }) =>
        `durable addresses would be released: ${count} on ${joinNames(members)}. Once their holders no longer use them, repeat the command with \`releaseDurable\` ${count}`,
      'heir-full': ({ member, heir, count }) =>
        `the durable addresses of ${member} (${count}) do not fit on ${heir}. Run the command on a host that has fewer, or release them with \`releaseDurable\` ${count}`,
      'census-running': () => 'another force-forget is running on this host: wait until it ends',
      'census-begun': ({ member }) =>
        `a force-forget has already excluded ${member}, so only \`unsafe\` can reclaim its space: \`hedgerow doctor\` prints the command if any is left`,
      'quorum-reachable': ({ member }) =>
        `enough hosts answer to forget ${member} normally: try it without \`unsafe\` first`,
      'census-incomplete': ({ members }) =>
        `${joinNames(members)} ${members.length > 1 ? 'are' : 'is'} unreachable, and every remaining host must answer. Start them. If they are permanently off, run \`hedgerow doctor\``,
    },
  },
  connected: {
    title: 'The host is still connected',
    severity: 'info',
    impact: 'Nothing was changed. Forgetting a running host would duplicate its addresses.',
    steps: [
      'Run `hedgerow leave` on the host, or power it off, wait a minute and run `hedgerow forget NAME` again.',
    ],
    runbook: 'docs/runbooks/dead-node.md#if-forget-does-not-finish',
    messages: {
      forget: ({ member }) =>
        `${member} is still connected to this host; nothing was changed. If it runs, run \`hedgerow leave\` on it. If it has just lost power, try again in a minute, when its connection has timed out.`,
    },
  },
  timeout: {
    title: 'The command stopped waiting',
    severity: 'info',
    impact: 'The agent continues the operation for as long as it runs.',
    steps: [
      'Run `hedgerow status` to see what it waits for, and repeat the command to wait again.',
    ],
    runbook: 'docs/runbooks/dead-node.md#if-forget-does-not-finish',
    messages: {
      forget: ({ timeout, detail }) =>
        `Not done within ${timeout}: ${detail}. The agent keeps trying while it runs; repeat the command to wait for the result.`,
      leave: ({ timeout }) =>
        `Not done within ${timeout}. The host continues to leave while its agent runs; repeat the command to wait for the result.`,
    },
  },
  alone: {
    title: 'The last host cannot leave',
    severity: 'info',
    impact: 'Nothing was changed.',
    steps: ['To shut down the cluster, stop the agent and remove its state directory.'],
    runbook: 'docs/how-to/membership.md#retire-a-node',
    messages: {
      leave: () =>
        "No other host exists to take over this host's space; nothing was changed. To shut down the whole cluster, stop the agent and remove its state directory.",
    },
  },
  'cannot-leave': {
    title: 'The host could not finish leaving',
    severity: 'info',
    impact: 'Nothing was changed. The host remains a member.',
    steps: [
      'Remove the cause that the message names, then repeat `hedgerow leave` or `hedgerow down`.',
    ],
    runbook: 'docs/how-to/membership.md#retire-a-node',
    messages: {
      'no-recipient': cannotLeaveMessage,
      guardians: cannotLeaveMessage,
      needed: cannotLeaveMessage,
      migration: ({ addresses, node = 'This host' }) =>
        `${node} cannot leave while addresses of the old allocator are in use on it: ${joinNames(addresses)}. Remove the containers or interfaces that have them. \`hedgerow migration status\` lists them all.`,
      'hold-down': ({ time }) =>
        `This host cannot leave until the addresses of a forgotten host can be reused, in ${time}. Repeat the command then.`,
      'hold-down-extended': () =>
        'This host cannot leave while the addresses of a forgotten host must stay unused. `hedgerow status` says why.',
      'not-ready': ({ state }) =>
        `This host cannot leave while it is ${state}. \`hedgerow status\` says what to do.`,
    },
  },
  quarantined: {
    title: 'A quarantined host cannot leave',
    severity: 'warning',
    impact: 'The host hands over no space, because other hosts may already own it.',
    steps: ['Run `hedgerow status` and follow the steps of the alarm.'],
    runbook: 'docs/runbooks/node-not-ready.md#the-node-is-quarantined',
    messages: {
      leave: ({ detail, isForgotten }) =>
        `This host is in quarantine, so it cannot hand over its space and has not left: ${detail}.${isForgotten ? '' : ' To remove it instead, power it off and run `hedgerow forget NAME` on another host.'}`,
    },
  },
  left: {
    title: 'The host has left its cluster',
    severity: 'info',
    impact: 'The agent does not start with this state directory, and containers get no addresses.',
    steps: ['Run `hedgerow rejoin TOKEN` with a new token, then start the agent.'],
    runbook: 'docs/runbooks/returning-node.md',
    messages: {
      start: () =>
        'This host has left its cluster, and other hosts own its address space. Run `hedgerow rejoin TOKEN` to add this machine as a new member.',
    },
  },
  leaving: {
    title: 'The host has not finished leaving',
    severity: 'info',
    impact: 'Nothing was changed.',
    steps: ['Wait until `hedgerow leave` finishes, then repeat the command.'],
    runbook: 'docs/how-to/membership.md#retire-a-node',
    messages: {
      rejoin: () =>
        'This host is leaving its cluster, and its agent stops once others own all of its space. `hedgerow status` shows what it waits for. Repeat this command afterwards.',
    },
  },
  'agent-runs': {
    title: 'The agent must be stopped first',
    severity: 'info',
    impact: 'Nothing was changed.',
    steps: ['Stop the agent, then run `hedgerow rejoin TOKEN` again.'],
    runbook: 'docs/runbooks/returning-node.md',
    messages: {
      rejoin: ({ detail }) =>
        `The agent of this host still runs, and reports: ${detail}. Stop it, then repeat this command. With \`hedgerow agent --rejoin FILE\` the agent does this automatically.`,
    },
  },
  'rolled-back': {
    title: 'A rolled-back host cannot rejoin',
    severity: 'warning',
    impact: 'Nothing was changed. The old member still owns its address space.',
    steps: [
      `Stop the agent, ${hostTerms.joinAsNew}.`,
      `On another host, ${hostTerms.run(forceForget)}.`,
    ],
    runbook: 'docs/runbooks/restored-disk.md#alarm-rolled-back',
    messages: {
      rejoin: ({ member }) =>
        `This host's state was rolled back, and the host has not been forgotten yet. Stop its agent, ${hostTerms.joinAsNew}. Then run \`hedgerow forget ${member} --unsafe --authority-key FILE\` on another host.`,
    },
  },
  'agent-down': {
    title: 'The agent does not answer',
    severity: 'warning',
    impact:
      'Running containers keep their addresses. New ones get addresses from the open blocks for half the hold-down (12 h by default).',
    steps: [
      'Run `hedgerow doctor`, which works without an agent.',
      'Start the agent: `systemctl start hedgerow`, or `hedgerow agent`. On Kubernetes, check the agent pod of this host.',
    ],
    runbook: 'docs/runbooks/node-not-ready.md#the-agent-is-down',
    messages: {
      'not-running': ({ socket }) =>
        `No agent runs here: nothing answers on ${socket}. On a new host, run "hedgerow up". Otherwise start it with "systemctl start hedgerow" ("hedgerow agent" without the service), or ${runDirHint}.`,
      failed: ({ socket, detail }) =>
        `No agent runs here: nothing answers on ${socket}. The last agent reported: ${detail.replace(/\.?$/, '.')} Resolve that and start it with "systemctl start hedgerow" ("hedgerow agent" without the service), or ${runDirHint}.`,
      left: ({ detail }) =>
        `No agent runs here. The last agent reported: ${detail} Get the token from \`hedgerow token create\` on an operator host, and start the agent after the rejoin.`,
      library: ({ socket, opener }) =>
        `The program that uses ${opener} is not running, or its local API is off: nothing answers on ${socket}. Start that program with \`api: true\`.`,
      'no-permission': ({ socket }) =>
        `Only the agent's user may use ${socket}. Run this as that user.`,
      ended: () => 'The agent stopped, which ended its event stream.',
    },
  },
};

/**
 * The causes of `refused` for a library member. Another member may have refused, and sends only the cause and a host's
 * message. So these texts have no other arguments. Undefined keeps the host's message.
 */
export const removalRefusalsIn = (
  say: Terms,
  member: string,
): Readonly<Record<keyof RefusalArguments['refused'], string | undefined>> => ({
  self: `a ${say.kind} cannot remove itself by force: ${say.run('leave')}`,
  unknown: `no member ${member} is known here: agent.members() lists them`,
  ended: `this ${say.kind} has left its cluster or was removed: make the call on another`,
  starting: `this ${say.kind} has not finished starting: try again later. If it waits for members that are permanently off, pass them all to remove() with \`force\``,
  quarantined: `this ${say.kind} is in quarantine: make the call on another`,
  connected: `${member} is connected right now: if it runs, ${say.run('leave')} on it; if it has just lost power, try again in a minute`,
  restarted: `${member} may have started since this call began: check that it is permanently off, then repeat the call`,
  'still-running': `${member} is still running, or has only just stopped. If it is off, wait (3 minutes by default) and repeat the call. If it runs, ${say.run('leave')} on it`,
  'no-heir': `too few members answer to remove ${member}. Start the others, or pass all lost ones to remove() with \`force\``,
  'not-operator': `this ${say.kind} has no authority key: make the call on the founder, or on a ${say.kind} that joined with the result of invite()`,
  frozen: `the record of the addresses of ${member} is frozen, because two conflicting versions were signed: call remove() with \`force\``,
  'never-started': `${member} was admitted but has never started, so its removal needs the authority key: make the call on the founder, or on a ${say.kind} that joined with the result of invite()`,
  'no-guardians': `only the disk of ${member} records which addresses it owned: start it and ${say.run('leave')} on it, or, if that disk is lost, call remove() with \`force\``,
  'needs-force': `too few members answer: if ${member} is permanently off, call remove() with \`force\``,
  'not-signed': `the authority key of this ${say.kind} is no longer valid: make the call on another`,
  behind: `this ${say.kind} is behind the checkpoints of the cluster: follow the alarm \`checkpoint\` in agent.status() first`,
  'never-synchronized': `this ${say.kind} has never synchronized with the cluster: make the call on another, or open it again with the address of one in \`peers\``,
  'census-running': undefined,
  'census-begun': `a forced removal has already excluded ${member}: call remove() with \`force\` to finish it`,
  'quorum-reachable': `enough members answer to remove ${member} normally: call remove() without \`force\` first`,
  'census-incomplete':
    'every remaining member must answer. Start those that agent.status() lists as unreachable, or pass all lost ones to remove() as one list',
  durable: undefined,
  'heir-full': undefined,
});
