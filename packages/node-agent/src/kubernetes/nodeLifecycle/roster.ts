/**
 * The roster records which Node each member ran on, because Kubernetes keeps nothing of a deleted Node. It does no I/O.
 *
 * Guarantee: a started member that was never seen with a Node, such as a host outside Kubernetes, never counts as deleted.
 */
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { MemberReport } from '../../contract/members.ts';
import type { Status } from '../../contract/status.ts';
import type { Nodes } from '../client/index.ts';

/** A member and its Node. */
export interface NodeBinding {
  readonly member: MemberId;
  readonly name: string;
  /** The Node's uid and machine id when the member last answered. */
  readonly uid: string;
  readonly machineId: string;
  /** The Node's address. Absent in a roster of 0.5.0. */
  readonly address?: string | undefined;
  /** Orders the members of one name. Those that were first seen together have the same number. */
  readonly generation: number;
}

/** What the manager stores about one cluster. */
export interface Roster {
  readonly network: NetworkId;
  /** Includes departed members until the cluster drops them, because they can still pin blocks or be missed as guardians. */
  readonly bindings: readonly NodeBinding[];
  /** The members that have not started yet, and so have no name. Each has the uids of the Nodes that it may have joined from. */
  readonly unstarted?: Readonly<Record<MemberId, readonly string[]>> | undefined;
  /** What would remain of the cluster if all its Nodes were destroyed. */
  readonly remainder?: string | undefined;
}

/** The cluster as the manager's agent reports it, and the Nodes. */
export interface ClusterObservation {
  readonly status: Status;
  readonly members: readonly MemberReport[];
  readonly nodes: Nodes;
  /** The roster's members that still have their Node, and of which the agent has never learned. */
  readonly unknown?: readonly MemberId[];
}

/** The members that answer or, in a large cluster, that this node has not tried to reach. */
export function reachableMembers({ member, peers }: Status): ReadonlySet<MemberId> {
  const others = peers.filter(({ connected, apart }) => connected || apart);
  return new Set([member, ...others.map((peer) => peer.member)]);
}

/** The members that only share their name with the one at a Node's address, as do those of a restored copy of this Kubernetes cluster. */
function namesakeMembers({ members, nodes }: ClusterObservation): ReadonlySet<MemberId> {
  const membersAtNodeAddress = members.filter(
    (each) => !each.isGone && !lacksNodeAddress(each, nodes),
  );
  const takenNames = new Set(membersAtNodeAddress.map(({ name }) => name));
  const others = members.filter(
    (each) => takenNames.has(each.name) && lacksNodeAddress(each, nodes),
  );
  return new Set(others.map(({ member }) => member));
}

/** True if the Node of the member's name has an address that the member has not announced. */
export function lacksNodeAddress({ name, dial }: MemberReport, nodes: Nodes): boolean {
  const host = nodes.get(name)?.address;
  return host !== undefined && !dial.some((each) => each.split('/')[2] === host);
}

/** Returns the roster after an observation. That of another cluster is discarded. */
export function updateRoster(stored: Roster | undefined, observation: ClusterObservation): Roster {
  const { status, members, nodes } = observation;
  const before = stored?.network === status.network ? stored.bindings : [];
  const bindings = new Map(before.map((binding) => [binding.member, binding]));
  const reachable = reachableMembers(status);
  const sameName = namesakeMembers(observation);
  for (const { member, name, isGone } of members) {
    const [node, known] = [nodes.get(name), bindings.get(member)];
    if (node === undefined || isGone) continue;
    if (known ? !reachable.has(member) : sameName.has(member)) continue;
    const generation = known?.generation ?? nextGeneration(before, name);
    const { uid, machineId, address } = node;
    bindings.set(member, { member, name, uid, machineId, address, generation });
  }
  // An agent that is still starting may not know all members yet.
  if (status.state === 'ready') {
    const listedMembers = new Set(
      [...members, ...status.peers, ...(status.pins ?? [])].map((each) => each.member),
    );
    for (const { member } of before)
      if (!listedMembers.has(member) && !observation.unknown?.includes(member))
        bindings.delete(member);
  }
  const storedRemainder =
    status.state !== 'ready' && before.length > 0 ? stored?.remainder : undefined;
  const remainder = describeStateBeyondNodes(status, bindings) ?? storedRemainder;
  const unstarted = unstartedMembers(stored, observation);
  return { network: status.network, bindings: [...bindings.values()], unstarted, remainder };
}

function unstartedMembers(
  stored: Roster | undefined,
  observation: ClusterObservation,
): Roster['unstarted'] {
  const unnamed = observation.members.filter(({ name, isGone }) => name === '' && !isGone);
  if (unnamed.length === 0) return undefined;
  const memberlessUids = nodesWithoutMember(observation);
  return Object.fromEntries(
    unnamed.map(({ member }) => [member, stored?.unstarted?.[member] ?? memberlessUids]),
  );
}

/** The uids of the Nodes on which no member answers. */
function nodesWithoutMember({ status, members, nodes }: ClusterObservation): readonly string[] {
  const reachable = reachableMembers(status);
  const namesWithMember = new Set(
    members.filter(({ member }) => reachable.has(member)).map(({ name }) => name),
  );
  return [...nodes].filter(([name]) => !namesWithMember.has(name)).map(([, { uid }]) => uid);
}

/** The members that never started and never will: one of their possible Nodes was deleted, and the rest have other members. */
function abandonedMembers(
  { unstarted = {} }: Roster,
  observation: ClusterObservation,
): readonly MemberId[] {
  const existingUids = new Set([...observation.nodes.values()].map(({ uid }) => uid));
  const memberlessUids = new Set(nodesWithoutMember(observation));
  return Object.entries(unstarted)
    .filter(([, uids]) => uids.some((uid) => !existingUids.has(uid)))
    .filter(([, uids]) => !uids.some((uid) => memberlessUids.has(uid)))
    .map(([member]) => member);
}

function nextGeneration(bindings: readonly NodeBinding[], name: string): number {
  const sameName = bindings.filter((binding) => binding.name === name);
  return 1 + Math.max(0, ...sameName.map(({ generation }) => generation));
}

function describeStateBeyondNodes(
  status: Status,
  bindings: ReadonlyMap<MemberId, NodeBinding>,
): string | undefined {
  const { peers, pools, pins = [], sharedNames, migrations = [] } = status;
  const outsider = [...peers, ...pins].find(({ member }) => !bindings.has(member));
  if (outsider !== undefined) return `a member without a Node (${outsider.member})`;
  const hasDurable =
    peers.some((peer) => peer.durable) || pools.some((pool) => pool.durableAddresses);
  if (hasDurable || sharedNames !== undefined) return 'durable addresses';
  return migrations.length > 0 ? 'an unfinished migration' : undefined;
}

/**
 * Returns what applies to this Kubernetes cluster of a roster that was not written here: all of it if one of its Nodes exists,
 * and otherwise the members whose machines have moved here. Undefined if none has. `self` is the member of the manager's node.
 */
export function adoptRoster(
  roster: Roster,
  nodes: Nodes,
  self: MemberId | undefined,
): Roster | undefined {
  if (roster.bindings.some((each) => !hasLostNode(each, nodes))) return roster;
  const bindings = roster.bindings.flatMap((each) => {
    const node = nodes.get(each.name);
    if (node === undefined) return [];
    // Machines from one image can share a machine id, so the address must match too.
    const isSameMachine =
      each.machineId !== '' && each.machineId === node.machineId && each.address === node.address;
    return isSameMachine || each.member === self ? { ...each, uid: node.uid } : [];
  });
  if (bindings.length === 0) return undefined;
  const hasOthers = bindings.length < roster.bindings.length;
  const remainder = hasOthers ? 'members in another Kubernetes cluster' : roster.remainder;
  return { network: roster.network, bindings, remainder };
}

/** True if the member's Node was deleted, whether or not a new Node has its name. */
export function hasLostNode({ name, uid }: NodeBinding, nodes: Nodes): boolean {
  return nodes.get(name)?.uid !== uid;
}

/** True if the member's Node now reports another machine id. */
export function isReinstalled({ name, machineId }: NodeBinding, nodes: Nodes): boolean {
  const current = nodes.get(name)?.machineId ?? '';
  return machineId !== '' && current !== '' && current !== machineId;
}

/** The latest member of each existing Node, if the agent does not list it. It is retired, or the agent has missed its join. */
export function unlistedBindings(
  stored: Roster | undefined,
  { status, members, nodes }: ClusterObservation,
): readonly NodeBinding[] {
  const bindings = stored?.network === status.network ? stored.bindings : [];
  const listed = new Set(members.map(({ member }) => member));
  return bindings
    .filter((each) => !listed.has(each.member))
    .filter((each) => !hasLostNode(each, nodes) && !isReinstalled(each, nodes))
    .filter(({ name, generation }) => generation + 1 === nextGeneration(bindings, name));
}

/** The members whose Node was deleted, or has returned with an empty disk and so as another member. */
export function deletedMembers(
  roster: Roster,
  observation: ClusterObservation,
): ReadonlySet<MemberId> {
  const { bindings } = roster;
  const { status, members, nodes } = observation;
  const reachable = reachableMembers(status);
  const connected = new Set(members.filter((each) => each.connected).map(({ member }) => member));
  const byName = new Map<string, readonly NodeBinding[]>();
  for (const each of bindings) byName.set(each.name, [...(byName.get(each.name) ?? []), each]);
  const isReplaced = ({ member, name, generation }: NodeBinding): boolean =>
    !connected.has(member) &&
    (byName.get(name) ?? []).some((other) =>
      other.generation === generation
        ? connected.has(other.member)
        : other.generation > generation && reachable.has(other.member),
    );
  const deleted = bindings.filter((each) => hasLostNode(each, nodes) || isReplaced(each));
  return new Set([
    ...deleted.map(({ member }) => member),
    ...abandonedMembers(roster, observation),
  ]);
}
