/**
 * Finds the running pods of a VM for an ADD. Each peer answers with the VM's addresses in its run directory, and with
 * the bindings of the VM's sticky name. The bindings also cover nodes that do not answer.
 *
 * Guarantee: the result is marked as uncertain (`doubt`) unless this node had contact with a majority after the ADD
 * began. An unreachable minority blocks no VM.
 */
import {
  maxVmAddresses,
  type VmAddress,
  type VmQuestion,
  type VmReport,
} from '../../claims/messages/vmLookups.ts';
import type { MemberId } from '../../crypto/types.ts';
import { shellSafeName } from '../../diagnostics/index.ts';
import type { Message } from '../contract/index.ts';
import { currentMembers, isReachable, possibleGuardians, seemsAlive } from '../members/index.ts';
import {
  type NameState,
  type NodeState,
  send,
  sliceOf,
  type Turn,
  type VmLookup,
} from '../state/index.ts';
import { onNamesMessage } from './replicate.ts';

/**
 * How many times the search for a VM's pods asks a silent peer. It counts rounds instead of time, because a time limit
 * could pass while this agent is too busy to read the answers.
 */
const maxRounds = 8;
/** The pause before the search for a VM's pods repeats its question to the peers that have not answered. */
const retryIntervalMs = 250;
/**
 * For this long after its start, an agent that searches for a VM's pods also waits for members that are not connected
 * yet.
 */
const startupGraceMs = 10_000;
/** In a large cluster, the search for a VM's pods connects to at most this many further nodes. */
const maxExtraPeersDialled = 32;

/**
 * Starts a search for a VM's running pods for each new question from an ADD. Drops the searches whose ADD has ended.
 */
export function onVmQuestions(
  turn: Turn,
  names: NameState,
  questions: readonly VmQuestion[],
): void {
  const { nowMs } = turn.env;
  const lookups = questions.map((question): [string, VmLookup] => {
    const newLookup = { question, sinceMs: nowMs, askAtMs: nowMs, rounds: 0, answers: new Map() };
    return [question.id, names.lookups?.get(question.id) ?? newLookup];
  });
  names.lookups = new Map(lookups);
}

/** Returns the results of the finished searches for VMs' pods, by the id of their question. */
export function vmReportsOf({ names }: NodeState): readonly (readonly [string, VmReport])[] {
  return [...(names?.lookups ?? [])].flatMap(([id, { report }]) =>
    report ? [[id, report] as const] : [],
  );
}

function localVmAddresses(names: NameState | undefined, vm: string): readonly VmAddress[] {
  const all = (names?.seen?.addresses ?? []).flatMap(({ pool, prefix, launcher }) =>
    launcher?.vm === vm
      ? [{ pool, prefix, network: launcher.network, ifname: launcher.ifname }]
      : [],
  );
  return all.slice(0, maxVmAddresses);
}

/**
 * Answers a peer's question about a VM's addresses. An agent that has not read its run directory yet stays silent, and
 * the peer asks again.
 */
export function onFindVm(turn: Turn, from: MemberId, { id, key, vm }: VmQuestion): void {
  const { names } = sliceOf(turn.state, 'names');
  if (names !== undefined && names.seen === undefined) return;
  const bindings = [...(names?.kept.values() ?? [])].filter((binding) => binding.key === key);
  send(turn, from, { type: 'vmFound', id, addresses: localVmAddresses(names, vm), bindings });
}

/** Records a peer's answer about a VM's addresses. */
export function onVmFound(
  turn: Turn,
  from: MemberId,
  { id, addresses, bindings }: Extract<Message, { type: 'vmFound' }>,
): void {
  const lookup = sliceOf(turn.state, 'names').names?.lookups?.get(id);
  if (lookup === undefined || lookup.report !== undefined) return;
  onNamesMessage(turn, from, { type: 'names', bindings });
  lookup.answers = new Map(lookup.answers).set(from, addresses);
}

/** Asks the peers that have not answered, and ends each search for a VM's pods that is complete or out of time. */
export function advanceVmLookups(turn: Turn, names: NameState): void {
  const { nowMs } = turn.env;
  for (const lookup of names.lookups?.values() ?? []) {
    if (lookup.report !== undefined) continue;
    const silent = peersToAsk(turn, names).filter((member) => !lookup.answers.has(member));
    const isDue = nowMs >= lookup.askAtMs;
    const isLate = isDue && lookup.rounds >= maxRounds;
    const isFinished = hasMajority(turn, lookup)
      ? isLate || silent.length === 0
      : isLate && !isInStartupGrace(turn);
    if (isFinished) finishVmLookup(turn, names, lookup);
    else if (isDue) queryMembers(turn, lookup, silent);
  }
}

function queryMembers(turn: Turn, lookup: VmLookup, members: readonly MemberId[]): void {
  lookup.askAtMs = turn.env.nowMs + retryIntervalMs;
  lookup.rounds += 1;
  for (const member of members.filter((each) => seemsAlive(turn, each)))
    send(turn, member, { type: 'findVm', ...lookup.question });
}

/** The other members. In a large cluster, those that this node stays connected to. */
function stayConnectedPeers(turn: Turn): readonly MemberId[] {
  const { member, stayConnectedTo } = turn.state;
  return currentMembers(turn).filter(
    (each) => each !== member && (stayConnectedTo?.has(each) ?? true),
  );
}

function isInStartupGrace({ state, env }: Turn): boolean {
  return env.nowMs - state.startedAtMs < startupGraceMs;
}

/**
 * Returns the members to ask about a VM: this node's regular peers, and the nodes that run containers with sticky
 * names.
 */
function peersToAsk(turn: Turn, names: NameState): readonly MemberId[] {
  const { state, env } = turn;
  const regularPeers = stayConnectedPeers(turn).filter(
    (each) => isInStartupGrace(turn) || isReachable(state, each),
  );
  if (state.stayConnectedTo === undefined) return regularPeers;
  const owners = [...names.kept.values()]
    .filter(({ releasedAtMs }) => releasedAtMs === undefined)
    .flatMap(({ pool, prefix }) => env.replica.view.lookup(pool, prefix)?.owner ?? []);
  const extraPeers = [...new Set(owners)].filter(
    (each) => each !== state.member && !state.stayConnectedTo?.has(each) && seemsAlive(turn, each),
  );
  return [...regularPeers, ...extraPeers.slice(0, maxExtraPeersDialled)];
}

function hasMajority(turn: Turn, { sinceMs }: VmLookup): boolean {
  const peers = possibleGuardians(turn, stayConnectedPeers(turn));
  // A cluster of two needs no majority, because each member must be able to start VMs while the other is off.
  if (currentMembers(turn).length === 2 && !isInStartupGrace(turn)) return true;
  const inContact = peers.filter(
    (each) => (turn.state.peers.get(each)?.lastHeardMs ?? Number.NEGATIVE_INFINITY) >= sinceMs,
  );
  // A node without peers is a majority only once it has booted. A joining node may just not know the others yet.
  if (peers.length === 0) return turn.state.booted && currentMembers(turn).length === 1;
  return 2 * inContact.length >= peers.length;
}

function finishVmLookup(turn: Turn, names: NameState, lookup: VmLookup): void {
  const { state, env } = turn;
  const localAddresses = localVmAddresses(names, lookup.question.vm);
  lookup.answers = new Map(lookup.answers).set(state.member, localAddresses);
  const all = [...lookup.answers].flatMap(([member, found]) => {
    const node = shellSafeName(env.replica.members.get(member)?.name, member);
    return found.map((address) => ({ ...address, node }));
  });
  const addresses = all.slice(0, maxVmAddresses);
  lookup.report = hasMajority(turn, lookup) ? { addresses } : { addresses, doubt: 'no-majority' };
  lookup.askAtMs = Number.POSITIVE_INFINITY;
  turn.effects.push({ type: 'event', event: { type: 'names' } });
}
