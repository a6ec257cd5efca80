/**
 * Checks invariant L11: how much a node stores depends on the living members and on how fast members are replaced, not
 * on the cluster's age.
 */
import { type CheckpointBase, checkpointQuorum, minVoters } from '../../checkpoint/index.ts';
import type { SignedEntry } from '../../entries/types.ts';
import { isFenceStatementEntry } from '../../fence/index.ts';
import { entriesAfterCut, isRetired } from '../../replica/checkpoints.ts';
import type { Replica } from '../../replica/types.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import { hasNoQuorum } from '../truth/index.ts';

/** The number of checkpoints that still list a member after it has left or was forgotten. */
const maxListedGenerations = 4;

/** The most entries per member in a checkpoint: admissions, an announcement, a feature level and register proofs. */
const entriesPerMember = 12;

/** Upper bounds of encoded sizes, in bytes. */
const [entryBytes, pieceBytes, memberBytes, tombstoneBytes] = [2_048, 256, 512, 12];

/**
 * Checks the size of each new checkpoint and, at the end of the run, how many entries nodes store after the last one.
 */
export function boundedStorage(): Checker {
  const departureGenerations = new Map<string, number>();
  let latestGeneration = 0;
  return {
    invariant: 'L11',
    says: 'entries, listed members and stored bytes do not grow with the age of a cluster',
    checkpoint({ replica, cluster }, { generation }) {
      if (generation <= latestGeneration || replica?.checkpoint === undefined) return undefined;
      latestGeneration = generation;
      const { base, bytes } = replica.checkpoint;
      for (const member of base.ended.keys())
        departureGenerations.set(member, departureGenerations.get(member) ?? generation);
      const problem =
        checkDepartedMembers(cluster, base, departureGenerations) ??
        checkCheckpointSize(replica, base, bytes.length);
      return problem && `checkpoint ${generation} ${problem}`;
    },
    settled(cluster) {
      for (const node of cluster.nodes) {
        const problem = checkCompaction(node);
        if (problem !== undefined) return `${node.name} ${problem}`;
      }
      return undefined;
    },
  };
}

/**
 * Reports a member that a checkpoint still lists long after its departure. That is allowed only while the member is a
 * founder, owns space, guards a register in use, or other entries depend on its signature.
 */
function checkDepartedMembers(
  { genesis }: World,
  { generation, ended, records, entries, guardians }: CheckpointBase,
  departureGenerations: ReadonlyMap<string, number>,
): string | undefined {
  const isLivingOrOwnsSpace = (owner: string): boolean =>
    !ended.has(owner) || records.some((record) => record.owner === owner);
  const activeGuardians = [...guardians].flatMap(
    ([owner, sets]) => (isLivingOrOwnsSpace(owner) && sets.at(-1)?.members) || [],
  );
  const neededMembers = new Set([
    ...activeGuardians.map(({ member }) => member),
    ...genesis.founders.map(({ member }) => member),
    ...records.map(({ owner }) => owner),
    ...[...entries.values()].flatMap((entry) =>
      entry.type === 'admission' || isFenceStatement(entry) ? [entry.writer] : [],
    ),
  ]);
  const overdueMember = [...ended.keys()].find(
    (member) =>
      generation - (departureGenerations.get(member) ?? 0) > maxListedGenerations &&
      !neededMembers.has(member),
  );
  return (
    overdueMember &&
    `still lists ${overdueMember}, which ended in generation ${departureGenerations.get(overdueMember)}`
  );
}

function isFenceStatement(entry: SignedEntry): boolean {
  return entry.type === 'register' && isFenceStatementEntry(entry);
}

/**
 * Checks a checkpoint's size. The entry limit exempts authorities' decisions, fence statements and pending records,
 * which do not grow as members are replaced.
 */
function checkCheckpointSize(
  { admissions }: Replica,
  base: CheckpointBase,
  bytes: number,
): string | undefined {
  const all = [...base.entries.values()];
  const admittedMembers = all.flatMap((entry) =>
    entry.type === 'admission' ? [entry.body.member] : [],
  );
  const founders = admissions.roots.founders.map(({ member }) => member);
  const listedMembers = new Set([...founders, ...admittedMembers]);
  const retiredMember = [...listedMembers, ...base.guardians.keys()].find((each) =>
    base.tombstones.has(each),
  );
  if (retiredMember !== undefined) return `still lists ${retiredMember}, which is retired`;
  const { length } = all.filter(
    (entry) => ['member', 'admission', 'register'].includes(entry.type) && !isFenceStatement(entry),
  );
  if (length > entriesPerMember * listedMembers.size)
    return `keeps ${length} entries about ${listedMembers.size} members`;
  const pieces = base.records.reduce((sum, { owns }) => sum + owns.length, base.fallen.length);
  const maxBytes =
    all.length * entryBytes +
    pieces * pieceBytes +
    listedMembers.size * memberBytes +
    base.tombstones.size * tombstoneBytes;
  return bytes > maxBytes ? `has ${bytes} bytes; the limit is ${maxBytes}` : undefined;
}

/**
 * Checks that an idle cluster has made any checkpoint that is due, and that the node no longer stores the entries that
 * its checkpoint covers.
 */
function checkCompaction(node: Machine): string | undefined {
  const { state, replica, disk, cluster } = node;
  const checkpointThreshold = state?.tuning.checkpointEntries;
  if (
    checkpointThreshold === undefined ||
    replica === undefined ||
    !canDecideCheckpoint(cluster, replica)
  )
    return undefined;
  // Exempt a retired node: members send it only their checkpoint, and accept none of its entries.
  if (isRetired(replica, node.member)) return undefined;
  const members = replica.present.size;
  const maxEntries = Math.max(checkpointThreshold + members, 4 * members);
  const entryCount = entriesAfterCut(replica);
  if (entryCount >= maxEntries && awaitsDeadVoters(node))
    return void cluster.excuse('L11', 'too many voters are dead');
  if (entryCount >= maxEntries && lacksProposer(cluster, replica)) return undefined;
  if (entryCount >= maxEntries)
    return `has ${entryCount} entries after its checkpoint; the next was due at ${maxEntries}`;
  // Each stored update has at least one entry, so the limit on entries also applies to updates.
  const storedUpdates = disk.updates.length;
  return storedUpdates > maxEntries
    ? `stores ${storedUpdates} updates for ${entryCount} entries`
    : undefined;
}

/**
 * True if the cluster can decide a checkpoint: a quorum of the living members can vote, all living members have the
 * required feature level, and no dispute is open. The living members that cannot vote must also make up less than half
 * of the last checkpoint's voters. While a majority of those voters remains, such a majority must be able to vote.
 */
function canDecideCheckpoint(
  cluster: World,
  { present, admissions, view, checkpoint }: Replica,
): boolean {
  const living = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  const machines = living.map((member) => cluster.nodesOf(member));
  const votingMachines = machines.filter((nodes) => nodes.some(isVoting));
  const previousVoters = checkpoint?.base.voters ?? [];
  const nonVotingMachines = machines.filter((nodes) => !votingMachines.includes(nodes));
  const missingVoters = nonVotingMachines.filter(([node]) =>
    previousVoters.includes(node?.member ?? ''),
  );
  const livingVoterCount = previousVoters.filter((member) => living.includes(member)).length;
  return (
    (2 * livingVoterCount <= previousVoters.length ||
      2 * (livingVoterCount - missingVoters.length) > previousVoters.length) &&
    (missingVoters.length === 0 || 2 * missingVoters.length < previousVoters.length) &&
    living.length >= minVoters &&
    votingMachines.length >= checkpointQuorum(living.length) &&
    machines.flat().every(({ featureLevel = 0 }) => featureLevel > 0) &&
    view.disputes().length === 0
  );
}

/** A member proposes only if it reaches all members, or a quorum of its guardians. */
function lacksProposer(cluster: World, { present }: Replica): boolean {
  const voting = [...present.keys()].filter((member) => cluster.nodesOf(member).some(isVoting));
  return voting.length < present.size && voting.every((member) => hasNoQuorum(cluster, member));
}

function isVoting({ state, member, cluster }: Machine): boolean {
  return state?.booted === true && !state.quarantined && !cluster.checkpoints?.liars.has(member);
}

/**
 * True if a proposed checkpoint has votes or a quorum's support, but cannot reach its quorum because of voters that are
 * dead, quarantined or Byzantine, and not yet forgotten. Any voter may be bound to it by an unseen vote, so members
 * propose no other, however many have joined since.
 */
function awaitsDeadVoters({ cluster, replica }: Machine): boolean {
  const mayVote = (member: string): boolean => cluster.nodesOf(member).some(isVoting);
  const isLiving = (member: string): boolean =>
    replica?.present.has(member) === true && replica.admissions.isAdmitted(member);
  return (replica?.proposals?.all() ?? []).some(({ id, votes, supporters }) => {
    // Look up the proposal's voters on all nodes, because a quarantined node does not compute proposed checkpoints.
    const voterLists = cluster.nodes.map(({ state }) => state?.checkpoints?.voters.get(id));
    const voters = voterLists.find((each) => each !== undefined) ?? [];
    const living = voters.filter(isLiving);
    const quorum = checkpointQuorum(voters.length);
    const supportCount = voters.filter((voter) => supporters.has(voter)).length;
    const isBinding = votes.size > 0 || supportCount >= quorum;
    return isBinding && living.length >= quorum && living.filter(mayVote).length < quorum;
  });
}
