/** Decides whether a failure, rollback or clone of a node is one that registers are documented to survive. */
import type { Estate } from '../../estate/types.ts';
import { compareBallots } from '../../register/ballot.ts';
import type { AcceptorRecord } from '../../register/judgement.ts';
import { guardianKey, quorumOf } from '../../register/quorum.ts';
import type { Disk, Machine, WentBack, World } from '../contract/index.ts';
import { storeOf } from './limits.ts';

type StoredAcceptor = AcceptorRecord<Estate>;

/**
 * True if every current and upcoming set of guardians keeps a quorum without this node. A current guardian counts only
 * if it has a value and still votes.
 */
export function canLose(cluster: World, victim: Machine): boolean {
  const left = cluster.nodes.filter((node) => node !== victim && !node.isGone && !isCopy(node));
  const byStore = new Map(left.map((node) => [storeOf(node), node]));
  const suspects = new Set([...cluster.wentBack.values()].map(({ store }) => store));
  const quorumsSurvive = cluster.nodes.every(({ member }) =>
    cluster.registers.setsOf(member).every((set) => {
      const alive = set.members.filter((guardian) => {
        const node = byStore.get(guardianKey(guardian));
        const register = `${member} ${set.epoch}`;
        // A rolled-back or cloned guardian stops voting when it notices, so it cannot be counted on.
        if (cluster.nodesOf(guardian.member).length > 1) return false;
        if (suspects.has(guardianKey(guardian)) && node?.state?.booted !== true) return false;
        if (cluster.wentBack.get(register)?.store === guardianKey(guardian)) return false;
        const acceptor = node?.disk.acceptors.get(register);
        return acceptor?.accepted !== undefined && acceptor.abstains === undefined;
      });
      return alive.length >= quorumOf(set);
    }),
  );
  return quorumsSurvive && left.every(({ disk }) => enlistedAt(cluster, disk).every(isLeft));

  // True if a quorum of the next guardians is still enlisted. Otherwise the register cannot move to them.
  function isLeft(record: StoredAcceptor): boolean {
    const { set } = record;
    const alive = set.members.filter((guardian) =>
      byStore.get(guardianKey(guardian))?.disk.acceptors.has(nameOf(record)),
    );
    return alive.length >= quorumOf(set);
  }
}

/** True for a clone. Clones are switched off eventually, and what only they store is then lost. */
function isCopy(node: Machine): boolean {
  return node.cluster.nodesOf(node.member)[0] !== node;
}

/**
 * The registers that this node has agreed to guard in a future epoch, which the current guardians may start at any
 * time.
 */
function enlistedAt({ registers }: World, { acceptors }: Disk): readonly StoredAcceptor[] {
  return [...acceptors.values()].filter(({ owner, set, accepted }) => {
    const sets = registers.setsOf(owner);
    return accepted === undefined && sets.every(({ epoch }) => set.epoch > epoch);
  });
}

/**
 * The smallest set of guardians that survives one unnoticed rollback. With three, a guardian that forgot its vote and
 * one that never voted form a quorum for a different value. With four, those two are short of the quorum of three.
 */
const survivesOne = 4;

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
  if (!seesLoss(victim, writes) || restoresOfflineBlock(disk, writes)) return false;
  const store = storeOf(victim);
  const acceptors = [...disk.acceptors.values()];
  const isOne = (each: StoredAcceptor): boolean =>
    (cluster.wentBack.get(nameOf(each))?.store ?? store) === store;
  if (!canLose(cluster, victim) || !acceptors.every(isOne)) return false;
  if (disk.forgottenBy(writes).some(({ set }) => set.members.length < survivesOne)) return false;
  for (const record of acceptors) cluster.wentBack.set(nameOf(record), { store, was: record });
  return true;
}

/**
 * False if this rollback would keep the agent from detecting that its run directory was wiped. With a database from
 * before this boot's first block journal entry, a wipe looks like a fresh boot.
 */
function seesLoss({ containers, disk }: Machine, writes: number): boolean {
  return !containers.isWiped || disk.keepsNotes(writes);
}

/** True if, after the rollback, the disk would list an offline block that the node has since dropped. */
function restoresOfflineBlock({ history, offline }: Disk, writes: number): boolean {
  const before = history[Math.max(0, history.length - 1 - writes)]?.offline?.blocks ?? [];
  return before.some(
    ({ pool, prefix }) =>
      offline?.blocks.some((each) => each.pool === pool && each.prefix === prefix) !== true,
  );
}

/**
 * Like `allowGoBack`, but allows an earlier rollback of another guardian, if that one has caught up or the two no
 * longer guard the same register.
 */
export function allowGoBackAgain(cluster: World, victim: Machine, writes: number): boolean {
  if (!seesLoss(victim, writes) || restoresOfflineBlock(victim.disk, writes)) return false;
  const forgotten = victim.disk
    .forgottenBy(writes)
    .filter((each) => !isOwnInitialRegister(victim, each));
  return allowContradiction(cluster, victim, forgotten, false);
}

/**
 * The smallest cluster in which a machine may be cloned. With fewer members, a set of guardians may shrink to three
 * while the clone runs. Three guardians can decide two values if one of them and its clone vote differently.
 */
const fewestWithCopy = 6;

/**
 * True if the registers that this machine guards stay safe when it is cloned, although it and its clone may vote for
 * different values. If so, records the machine in `cluster.wentBack`.
 */
export function allowCopy(cluster: World, victim: Machine): boolean {
  const living = new Set(cluster.nodes.filter(({ isGone }) => !isGone).map(({ member }) => member));
  if (living.size < fewestWithCopy) return false;
  const acceptors = [...victim.disk.acceptors.values()].filter((each) => isCurrent(cluster, each));
  return allowContradiction(cluster, victim, acceptors, true);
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
function isCurrent({ registers }: World, { owner, set }: StoredAcceptor): boolean {
  return registers.setsOf(owner).every(({ epoch }) => set.epoch >= epoch);
}

function allowContradiction(
  cluster: World,
  victim: Machine,
  wrong: readonly StoredAcceptor[],
  isForGood: boolean,
): boolean {
  const { disk } = victim;
  const store = storeOf(victim);
  if (!canLose(cluster, victim) || wrong.some(({ set }) => set.members.length < survivesOne)) {
    return false;
  }
  const acceptors = [...disk.acceptors.values()].filter((each) => isCurrent(cluster, each));
  const concerned = new Set([...wrong, ...acceptors]);
  for (const record of concerned) {
    const other = cluster.wentBack.get(nameOf(record));
    if (other !== undefined && other.store !== store && !hasCaughtUp(cluster, record, other)) {
      return false;
    }
  }
  for (const record of concerned) {
    const before = cluster.wentBack.get(nameOf(record));
    const isBehind = before?.store === store && !hasCaughtUp(cluster, record, before);
    const was = isForGood ? undefined : isBehind ? before.was : record;
    cluster.wentBack.set(nameOf(record), { store, was });
  }
  return true;
}

function nameOf({ owner, set }: StoredAcceptor): string {
  return `${owner} ${set.epoch}`;
}

/** True if a rolled-back guardian has since promised and accepted ballots at least as high as those that it lost. */
function hasCaughtUp({ nodes }: World, record: StoredAcceptor, { store, was }: WentBack): boolean {
  if (was?.accepted === undefined) return false;
  const node = nodes.find((each) => storeOf(each) === store && !each.isGone);
  const now = node?.disk.acceptors.get(nameOf(record));
  if (now?.accepted === undefined || now.abstains !== undefined) return false;
  return (
    compareBallots(now.promised, was.promised) >= 0 &&
    compareBallots(now.accepted.ballot, was.accepted.ballot) >= 0
  );
}
