/** Decides whether a failure, rollback or clone of a node is one that registers are documented to survive. */
import type { Estate } from '../../estate/types.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import { compareBallots } from '../../register/ballot.ts';
import { guardianKey, quorumOf } from '../../register/quorum.ts';
import type { Disk, Machine, WentBack, World } from '../contract/index.ts';
import { storeKeyOf } from './limits.ts';

type StoredAcceptor = AcceptorRecord<Estate>;

/**
 * True if every current and upcoming set of guardians keeps a quorum without this node. A current guardian counts only
 * if it has a value and still votes.
 */
export function canLose(cluster: World, victim: Machine): boolean {
  const survivors = cluster.nodes.filter(
    (node) => node !== victim && !node.isGone && !isClone(node),
  );
  const byStore = new Map(survivors.map((node) => [storeKeyOf(node), node]));
  const rolledBackStores = new Set([...cluster.wentBack.values()].map(({ store }) => store));
  const quorumsSurvive = cluster.nodes.every(({ member }) =>
    cluster.registers.setsOf(member).every((set) => {
      const survivingGuardians = set.members.filter((guardian) => {
        const node = byStore.get(guardianKey(guardian));
        const acceptorKey = `${member} ${set.epoch}`;
        // A rolled-back or cloned guardian stops voting when it notices, so it cannot be counted on.
        if (cluster.nodesOf(guardian.member).length > 1) return false;
        if (rolledBackStores.has(guardianKey(guardian)) && node?.state?.booted !== true)
          return false;
        if (cluster.wentBack.get(acceptorKey)?.store === guardianKey(guardian)) return false;
        const acceptor = node?.disk.acceptors.get(acceptorKey);
        return acceptor?.accepted !== undefined && acceptor.abstains === undefined;
      });
      return survivingGuardians.length >= quorumOf(set);
    }),
  );
  return (
    quorumsSurvive &&
    survivors.every(({ disk }) => futureEpochAcceptors(cluster, disk).every(hasEnlistedQuorum))
  );

  // True if a quorum of the next guardians is still enlisted. Otherwise the register cannot move to them.
  function hasEnlistedQuorum(record: StoredAcceptor): boolean {
    const { set } = record;
    const alive = set.members.filter((guardian) =>
      byStore.get(guardianKey(guardian))?.disk.acceptors.has(registerKey(record)),
    );
    return alive.length >= quorumOf(set);
  }
}

/** True for a clone. Clones are switched off eventually, and what only they store is then lost. */
function isClone(node: Machine): boolean {
  return node.cluster.nodesOf(node.member)[0] !== node;
}

/**
 * The registers that this node has agreed to guard in a future epoch, which the current guardians may start at any
 * time.
 */
function futureEpochAcceptors(
  { registers }: World,
  { acceptors }: Disk,
): readonly StoredAcceptor[] {
  return [...acceptors.values()].filter(({ owner, set, accepted }) => {
    const sets = registers.setsOf(owner);
    return accepted === undefined && sets.every(({ epoch }) => set.epoch > epoch);
  });
}

/**
 * The smallest set of guardians that survives one unnoticed rollback. With three, a guardian that forgot its vote and
 * one that never voted form a quorum for a different value. With four, those two are short of the quorum of three.
 */
const minGuardiansForRollback = 4;

/**
 * True if guardians survive a rollback of this node by `writes`. That requires that:
 * - no other guardian of the same registers was rolled back before;
 * - every set in which it forgets a vote has at least four guardians;
 * - every set keeps a quorum once the node notices and stops voting.
 *
 * If so, records the node in `wentBack` for each register that it guards.
 */
export function allowGoBack(cluster: World, victim: Machine, writes: number): boolean {
  const { disk } = victim;
  if (!canDetectWipe(victim, writes) || restoresOfflineBlock(victim, writes)) return false;
  const store = storeKeyOf(victim);
  const acceptors = [...disk.acceptors.values()];
  const isOnlyRollback = (each: StoredAcceptor): boolean =>
    (cluster.wentBack.get(registerKey(each))?.store ?? store) === store;
  if (!canLose(cluster, victim) || !acceptors.every(isOnlyRollback)) return false;
  if (disk.forgottenBy(writes).some(({ set }) => set.members.length < minGuardiansForRollback))
    return false;
  for (const record of acceptors) cluster.wentBack.set(registerKey(record), { store, was: record });
  return true;
}

/**
 * False if this rollback would keep the agent from detecting that its run directory was wiped. With a database from
 * before this boot's first block journal entry, a wipe looks like a fresh boot.
 */
function canDetectWipe({ containers, disk }: Machine, writes: number): boolean {
  return !containers.isWiped || disk.keepsNotes(writes);
}

/** True if, after the rollback, the disk would list an offline block that the node has since dropped. A peer must survive that. */
function restoresOfflineBlock({ disk, program }: Machine, writes: number): boolean {
  if (program !== undefined) return false;
  const { history, offline } = disk;
  const earlierOfflineBlocks =
    history[Math.max(0, history.length - 1 - writes)]?.offline?.blocks ?? [];
  return earlierOfflineBlocks.some(
    ({ pool, prefix }) =>
      offline?.blocks.some((each) => each.pool === pool && each.prefix === prefix) !== true,
  );
}

/**
 * Like `allowGoBack`, but allows an earlier rollback of another guardian, if that one has caught up or the two no
 * longer guard the same register.
 */
export function allowGoBackAgain(cluster: World, victim: Machine, writes: number): boolean {
  if (!canDetectWipe(victim, writes) || restoresOfflineBlock(victim, writes)) return false;
  const lostVotes = victim.disk
    .forgottenBy(writes)
    .filter((each) => !isOwnInitialRegister(victim, each));
  return allowConflictingVotes(cluster, victim, lostVotes, false);
}

/**
 * The smallest cluster in which a machine may be cloned. With fewer members, a set of guardians may shrink to three
 * while the clone runs. Three guardians can decide two values if one of them and its clone vote differently.
 */
const minMembersForClone = 6;

/**
 * True if the registers that this machine guards stay safe when it is cloned, although it and its clone may vote for
 * different values. If so, records the machine in `cluster.wentBack`.
 */
export function allowCopy(cluster: World, victim: Machine): boolean {
  const mayGuard = ({ isGone, member }: Machine): boolean =>
    !isGone && !cluster.nodes.some(({ replica }) => replica?.admissions.isEphemeral(member));
  const living = new Set(cluster.nodes.filter(mayGuard).map(({ member }) => member));
  if (living.size < minMembersForClone) return false;
  const acceptors = [...victim.disk.acceptors.values()].filter((each) =>
    isEpochCurrent(cluster, each),
  );
  return allowConflictingVotes(cluster, victim, acceptors, true);
}

/**
 * True if the record is the node's own register in its first epoch, before it had guardians. A starting agent asks
 * other members to confirm such a register.
 */
function isOwnInitialRegister({ member }: Machine, { owner, set }: StoredAcceptor): boolean {
  return owner === member && set.epoch === 1;
}

/**
 * True unless the epoch of this guarded register has ended. Cloning a guardian of an ended epoch does no harm, because
 * the reconfiguration is final as long as that epoch's guardians lose no state.
 */
function isEpochCurrent({ registers }: World, { owner, set }: StoredAcceptor): boolean {
  return registers.setsOf(owner).every(({ epoch }) => set.epoch >= epoch);
}

function allowConflictingVotes(
  cluster: World,
  victim: Machine,
  unreliableVotes: readonly StoredAcceptor[],
  isPermanent: boolean,
): boolean {
  const { disk } = victim;
  const store = storeKeyOf(victim);
  if (
    !canLose(cluster, victim) ||
    unreliableVotes.some(({ set }) => set.members.length < minGuardiansForRollback)
  ) {
    return false;
  }
  const acceptors = [...disk.acceptors.values()].filter((each) => isEpochCurrent(cluster, each));
  const affectedAcceptors = new Set([...unreliableVotes, ...acceptors]);
  for (const record of affectedAcceptors) {
    const other = cluster.wentBack.get(registerKey(record));
    if (other !== undefined && other.store !== store && !hasCaughtUp(cluster, record, other)) {
      return false;
    }
  }
  for (const record of affectedAcceptors) {
    const before = cluster.wentBack.get(registerKey(record));
    const isBehind = before?.store === store && !hasCaughtUp(cluster, record, before);
    const stateBeforeFault = isPermanent ? undefined : isBehind ? before.was : record;
    cluster.wentBack.set(registerKey(record), { store, was: stateBeforeFault });
  }
  return true;
}

function registerKey({ owner, set }: StoredAcceptor): string {
  return `${owner} ${set.epoch}`;
}

/** True if a rolled-back guardian has since promised and accepted ballots at least as high as those that it lost. */
function hasCaughtUp({ nodes }: World, record: StoredAcceptor, { store, was }: WentBack): boolean {
  if (was?.accepted === undefined) return false;
  const node = nodes.find((each) => storeKeyOf(each) === store && !each.isGone);
  const current = node?.disk.acceptors.get(registerKey(record));
  if (current?.accepted === undefined || current.abstains !== undefined) return false;
  return (
    compareBallots(current.promised, was.promised) >= 0 &&
    compareBallots(current.accepted.ballot, was.accepted.ballot) >= 0
  );
}
