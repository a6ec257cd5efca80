/** The steps of a recovery plan: what an operator does, the exact commands, and what can go wrong. */

import { durationText } from '../pool/index.ts';
import { peerRemovalRisk } from './peerAdvice.ts';
import { getTokenAdvice, joinNames } from './phrases.ts';
import type { LibraryKind, MemberKind } from './terms.ts';
import { recoveryForUp, upWithTokenAdvice } from './upAdvice.ts';

/** One action of an operator. Programs read this; `recoveryStep` words it for people. */
export interface Remedy {
  readonly action: RecoveryAction;
  /** The other members that the action concerns. */
  readonly members: readonly string[];
  /** True if a removal must first wait until the last contact with the members is old enough. */
  readonly mustWait?: boolean;
}

/** The kinds of action in a recovery plan. Later releases may add more. */
export type RecoveryAction =
  | 'repair-connection'
  | 'check-others'
  | 'reconnect'
  | 'synchronize'
  | 'catch-up'
  | 'power-off'
  | 'forget'
  | 'force-forget'
  | 'accept-loss'
  | 'adopt'
  | 'stop-copy'
  | 'rejoin'
  | 'replace';

/** A remedy with its wording. */
export interface RecoveryStep extends Remedy {
  /** What to do, and under which condition. */
  readonly summary: string;
  /** The commands to run on this node, in order. The operator replaces the words in capitals. */
  readonly commands: readonly string[];
  /** What can go wrong. Absent if the step is harmless. */
  readonly risk?: string;
}

/** The facts about this node and its cluster that the wording of a recovery step depends on. */
export interface RecoveryContext {
  /** A word that identifies the member on the command line, and is safe in a shell. */
  readonly nameOf: (member: string) => string;
  /** True if this node may forget members without an authority key. */
  readonly isOperator: boolean;
  /** True if the state directory has the authority key. */
  readonly isKeyStored?: boolean;
  /** True if `hedgerow up` has set up this host. */
  readonly hasUp?: boolean;
  /** Whose terms the step uses. Default: a host's. */
  readonly kind?: MemberKind;
  /** The hold-down of this node, in milliseconds. */
  readonly holdDownMs: number;
  /** Why the members of `repair-connection` are not connected, as sentences with their remedies. */
  readonly reasons?: readonly string[];
}

type RenderRecoveryStep = (
  members: readonly string[],
  context: Omit<RecoveryContext, 'nameOf'> & Pick<Remedy, 'mustWait'>,
) => Omit<RecoveryStep, keyof Remedy>;

const holdDownText = (addresses: string, ms: number): string =>
  `${addresses} stay in hold-down for ${durationText(ms)}, and their pinned blocks stay unused. \`hedgerow status\` then says how to get those back.`;

/** The command that forgets these members. Every screen prints this one. */
export function forgetCommand(
  members: readonly string[],
  { isForced, mustWait, needsKey }: Partial<Record<'isForced' | 'mustWait' | 'needsKey', boolean>>,
): string {
  const flags = [isForced && '--unsafe', mustWait && '--wait', needsKey && '--authority-key FILE'];
  return ['hedgerow forget', ...members, ...flags.filter(Boolean)].join(' ');
}

/** The wording of each action. */
export const recoveryActions: Readonly<Record<RecoveryAction, RenderRecoveryStep>> = {
  'repair-connection': (members, { reasons = [] }) => ({
    summary: [
      `These hosts answer, so do not forget them while they run: ${joinNames(members)}.`,
      ...reasons.map((reason) => `Cause: ${reason.replace(/\.?$/, '.')}`),
      'If another agent has taken over the address of a host that is permanently off, stop that agent until the host is forgotten.',
    ].join(' '),
    commands: [],
  }),
  'check-others': (members, { hasUp }) => ({
    summary: `Check from another machine whether these hosts still run: ${joinNames(members)}. This host cannot tell, because it may be the one that is cut off. Run \`hedgerow member ls\` on them. If one of them runs, do not force-forget it. If it lists this host as forgotten, stop the containers here, and join again once the network is repaired. If this host was off for long, the cluster may have replaced them all: ${hasUp ? upWithTokenAdvice : 'restart its agent with `--peer` and the address of a current host'}.`,
    commands: [],
    risk: 'If they run, they may have forgotten this host. They then allocate the addresses of its containers again after the hold-down.',
  }),
  reconnect: (members) => ({
    summary: `Start ${joinNames(members)} or repair the network, if you can. Then check \`hedgerow status\` again before you take any other step.`,
    commands: [],
  }),
  synchronize: (members) => ({
    summary: `This host has never synchronized with the cluster, so it does not know the other hosts and cannot forget any. Start ${joinNames(members)} or repair the network. Otherwise restart this agent with \`--peer\` and the address of any running host, or move its state directory away and join with a token of such a host. Only if all other hosts are permanently off, found a new cluster: move the state directory away and run \`hedgerow init\`.`,
    commands: [],
    risk: 'If a host still runs, a new cluster with the same pools allocates its addresses again.',
  }),
  'catch-up': (members) => ({
    summary: `The cluster has running hosts that this host does not know yet: ${joinNames(members)}. Repair the network to them. Until then it removes no host, because that could split the cluster.`,
    commands: [],
  }),
  'power-off': (members) => ({
    summary: `Power off ${joinNames(members)}: they may still run, and the force-forget must name them. They are no longer members, or an unfinished force-forget has barred grants to and from them.`,
    commands: [],
    risk: 'Their containers stop. The machines can return only as new members.',
  }),
  forget: (members, { isOperator, holdDownMs, mustWait = false }) => ({
    summary: `Forget each of these hosts that is permanently off, to reclaim its address space: ${joinNames(members)}. ${holdDownText('Addresses that may have been in use', holdDownMs)}`,
    commands: members.map((each) => forgetCommand([each], { mustWait, needsKey: !isOperator })),
    risk: 'If the host still runs containers, their addresses are allocated again after the hold-down. Power it off first.',
  }),
  'force-forget': (members, { holdDownMs, isKeyStored, mustWait = false }) => ({
    summary: `Too few guardians are left for a plain \`forget\`. Only if you have checked that all of these hosts are permanently off, force-forget them together: ${joinNames(members)}. Run this on one host only. If it fails, wait a minute before you repeat it. ${holdDownText('All their addresses', holdDownMs)}`,
    commands: [forgetCommand(members, { isForced: true, mustWait, needsKey: !isKeyStored })],
    risk: 'This cannot be undone. If one of them still runs beyond a network partition, or a host that joined them since, the cluster splits in two and both parts allocate the same addresses.',
  }),
  'accept-loss': () => ({
    summary: 'Stop all containers on this host, then release the blocks whose records were lost.',
    commands: ['hedgerow run-dir accept-loss'],
    risk: 'If a container still runs, its address is allocated again.',
  }),
  adopt: () => ({
    summary:
      'Confirm this disk, but only if no other machine runs with it: the machine id was changed, or the original machine is permanently off. If this machine is a copy, stop its containers and its agent instead, and join it as a new member.',
    commands: ['hedgerow confirm-disk'],
    risk: 'If the original still runs, both machines allocate the same addresses.',
  }),
  'stop-copy': () => ({
    summary:
      "Find the other machine with this host's state directory. Stop the containers and the agent of the copy, then restart the agent of the original.",
    commands: [],
    risk: 'While both run, they can allocate the same addresses.',
  }),
  rejoin: (_, { isOperator }) => ({
    summary: `Stop the containers and the agent of this host, and ${getTokenAdvice(isOperator)}. Rejoin, then start the agent.`,
    commands: ['hedgerow rejoin TOKEN'],
    risk: 'Other hosts own the addresses of containers that still run here.',
  }),
  replace: (_, { isOperator }) => ({
    summary: `Stop the containers and the agent of this host, move its state directory away, and ${getTokenAdvice(isOperator)}. Join as a new member and start the agent. Then follow \`hedgerow doctor\` on another host to forget the old one.`,
    commands: ['hedgerow join TOKEN'],
    risk: 'Never start the old state directory again. The addresses of containers that still run here are allocated again.',
  }),
};

/** What differs between the recovery of a replica and that of a peer. */
interface LibraryFacts {
  /** What the member has that others may get. */
  readonly owned: string;
  /** Begins the sentence that ends a member. */
  readonly stop: string;
  readonly removalRisk: string;
}

function step(summary: string, risk?: string): ReturnType<RenderRecoveryStep> {
  return { summary, commands: [], ...(risk && { risk }) };
}

/** The wording for a library member, whose program has calls instead of commands, and no containers. */
function libraryActions(
  kind: LibraryKind,
  { owned, stop, removalRisk }: LibraryFacts,
): Readonly<Record<RecoveryAction, RenderRecoveryStep>> {
  const rejoin = `${stop}, and open an empty \`stateDir\` with \`replicas\` or \`join\`.`;
  const findOthers = `open this ${kind} again with the current \`replicas\`, or with \`join\` set to a new result of invite()`;
  return {
    'repair-connection': recoveryActions['repair-connection'],
    'check-others': (members) =>
      step(
        `Check from another machine whether these ${kind}s still run: ${joinNames(members)}. This ${kind} may be the one that is cut off. If one of them runs, do not remove it. If they were all replaced, ${findOthers}.`,
        `If they run and have removed this ${kind}, others may have its ${owned}.`,
      ),
    reconnect: (members) =>
      step(
        `Start ${joinNames(members)} or repair the network, if you can. Then call agent.status() again before you take any other step.`,
      ),
    synchronize: (members) =>
      step(
        `This ${kind} has never synchronized with the cluster, so it cannot remove any other. Start ${joinNames(members)} or repair the network. Otherwise ${findOthers}.`,
      ),
    'catch-up': recoveryActions['catch-up'],
    'power-off': (members) =>
      step(
        `Power off ${joinNames(members)}: they may still run, and remove() with \`force\` must name them.`,
        `They can return only as new ${kind}s.`,
      ),
    forget: (members) =>
      step(
        `Only for a ${kind} that is destroyed, ${members.map((each) => `call remove('${each}')`).join(', and ')}. A ${kind} that is merely off keeps its ${owned}, and needs no step.`,
        removalRisk,
      ),
    'force-forget': (members) =>
      step(
        `Too few ${kind}s are left for a plain removal. Only if all of these are destroyed, call remove([${members.map((each) => `'${each}'`).join(', ')}], { force: true }) on one ${kind}.`,
        `This cannot be undone, and splits the cluster if one of them still runs. ${removalRisk}`,
      ),
    'accept-loss': () => step(rejoin),
    adopt: () =>
      step(
        `Only if no other machine runs with this \`stateDir\`, open it once with \`adopt: true\`. For a copy: ${rejoin}`,
        `If the original still runs, both machines use the same ${owned}.`,
      ),
    'stop-copy': () =>
      step(
        `Find the other machine with this \`stateDir\`. On the copy: ${stop}. Then open the original again.`,
        `While both run, they use the same ${owned}.`,
      ),
    rejoin: () => step(rejoin, `Other ${kind}s may have its ${owned}.`),
    replace: () =>
      step(
        `${rejoin} Then call remove() with its old id on another ${kind}.`,
        'Never open the old `stateDir` again.',
      ),
  };
}

const actionsByKind: Readonly<Record<MemberKind, typeof recoveryActions>> = {
  host: recoveryActions,
  replica: libraryActions('replica', {
    owned: 'addresses',
    stop: 'Close this replica',
    removalRisk:
      'Erase the volumes of removed replicas: if a majority starts again, it allocates addresses twice.',
  }),
  peer: libraryActions('peer', {
    owned: 'ranges',
    stop: 'Stop what uses the ranges of this peer, close it',
    removalRisk: peerRemovalRisk,
  }),
};

/** Adds the instructions for an operator to a remedy. `members` keeps the ids; the texts and commands use names. */
export function recoveryStep(
  { action, members, mustWait = false }: Remedy,
  context: RecoveryContext,
): RecoveryStep {
  const memberNames = members.map(context.nameOf);
  const actions = actionsByKind[context.kind ?? 'host'];
  const wording = actions[action](memberNames, { ...context, mustWait });
  return {
    action,
    members,
    ...wording,
    ...(context.hasUp && recoveryForUp(action, memberNames, context.isOperator)),
  };
}
