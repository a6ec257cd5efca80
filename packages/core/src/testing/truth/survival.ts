/** Which losses guardians are documented to survive. */
import type { Estate } from '../../estate/types.ts';
import { compareBallots } from '../../register/ballot.ts';
import type { AcceptorRecord } from '../../register/judgement.ts';
import { guardianKey, quorumOf } from '../../register/quorum.ts';
import type { Disk, Machine, WentBack, World } from '../contract/index.ts';
import { storeOf } from './limits.ts';

type Kept = AcceptorRecord<Estate>;

/**
 * True when without this node's store a quorum of each set of guardians is left that has a value and trusts itself,
 * and a quorum of each that is about to become one.
 */
export function canLose(cluster: World, victim: Machine): boolean {
  const left = cluster.nodes.filter((node) => node !== victim && !node.isGone && !isCopy(node));
  const byStore = new Map(left.map((node) => [storeOf(node), node]));
  const suspects = new Set([...cluster.wentBack.values()].map(({ store }) => store));
  const isKept = cluster.nodes.every(({ member }) =>
    cluster.registers.setsOf(member).every((set) => {
      const alive = set.members.filter((guardian) => {
        const node = byStore.get(guardianKey(guardian));
        const register = `${member} ${set.epoch}`;
        // A guardian that went back, or that runs twice, abstains as soon as it notices: it may be no help here.
        if (cluster.nodesOf(guardian.member).length > 1) return false;
        if (suspects.has(guardianKey(guardian)) && node?.state?.booted !== true) return false;
        if (cluster.wentBack.get(register)?.store === guardianKey(guardian)) return false;
        const kept = node?.disk.acceptors.get(register);
        return kept?.accepted !== undefined && kept.abstains === undefined;
      });
      return alive.length >= quorumOf(set);
    }),
  );
  return isKept && left.every(({ disk }) => enlistedAt(cluster, disk).every(isLeft));

  // Guardians that said "ready" must still know it, or nobody can bring the register to them.
  function isLeft(record: Kept): boolean {
    const { set } = record;
    const alive = set.members.filter((guardian) =>
      byStore.get(guardianKey(guardian))?.disk.acceptors.has(nameOf(record)),
    );
    return alive.length >= quorumOf(set);
  }
}

/** True for a copy of another machine. Copies are switched off some time: what only they know is lost then. */
function isCopy(node: Machine): boolean {
  return node.cluster.nodesOf(node.member)[0] !== node;
}

/** Registers that a store has said it is ready to keep. The old guardians may decide any time that it is to begin. */
function enlistedAt({ registers }: World, { acceptors }: Disk): readonly Kept[] {
  return [...acceptors.values()].filter(({ owner, set, accepted }) => {
    const sets = registers.setsOf(owner);
    return accepted === undefined && sets.every(({ epoch }) => set.epoch > epoch);
  });
}

/**
 * Sets of guardians from this size on survive that one of them went back in time and does not notice. Of three, two decide:
 * one that forgot its vote and the one that never voted could decide something else. Of four, three decide: two are too few.
 */
const survivesOne = 4;

/**
 * Lets this node's store go back by so many writes, where guardians survive that: false, and nothing is noted, where they do
 * not. That needs three things: no other guardian of the same registers went back before; no set in which it forgets a vote is
 * smaller than four; and a quorum is left of each set when it notices and abstains. Then it is noted as the one that went back
 * for all registers that it keeps.
 */
export function allowGoBack(cluster: World, victim: Machine, writes: number): boolean {
  const { disk } = victim;
  if (!seesLoss(victim, writes) || revivesMark(disk, writes)) return false;
  const store = storeOf(victim);
  const kept = [...disk.acceptors.values()];
  const isOne = (each: Kept): boolean =>
    (cluster.wentBack.get(nameOf(each))?.store ?? store) === store;
  if (!canLose(cluster, victim) || !kept.every(isOne)) return false;
  if (disk.forgottenBy(writes).some(({ set }) => set.members.length < survivesOne)) return false;
  for (const record of kept) cluster.wentBack.set(nameOf(record), { store, was: record });
  return true;
}

/**
 * False when the agent could not see that something is lost: with its run directory wiped, and a database from before the
 * first note of this boot, everything looks as on a machine that has just started.
 */
function seesLoss({ containers, disk }: Machine, writes: number): boolean {
  return !containers.isWiped || disk.keepsNotes(writes);
}

/** True if the rollback would bring back the mark of an offline block that the node has given up since. */
function revivesMark({ history, offline }: Disk, writes: number): boolean {
  const before = history[Math.max(0, history.length - 1 - writes)]?.offline?.blocks ?? [];
  return before.some(
    ({ pool, prefix }) =>
      offline?.blocks.some((each) => each.pool === pool && each.prefix === prefix) !== true,
  );
}

/**
 * As `allowGoBack`, but as often as it is survived, and not by one guardian only: another one may have gone back before if it
 * has caught up since, or if the two keep no register together by now.
 */
export function allowGoBackAgain(cluster: World, victim: Machine, writes: number): boolean {
  if (!seesLoss(victim, writes) || revivesMark(victim.disk, writes)) return false;
  const forgotten = victim.disk.forgottenBy(writes).filter((each) => !isOwnBirth(victim, each));
  return allowContradiction(cluster, victim, forgotten, false);
}

/** With fewer members a set of guardians may shrink to three while a copy runs, and three do not survive a double vote. */
const fewestWithCopy = 6;

/** Lets a copy of this machine run beside it, where guardians survive that: one of them may vote for two things then. */
export function allowCopy(cluster: World, victim: Machine): boolean {
  const living = new Set(cluster.nodes.filter(({ isGone }) => !isGone).map(({ member }) => member));
  if (living.size < fewestWithCopy) return false;
  const kept = [...victim.disk.acceptors.values()].filter((each) => isCurrent(cluster, each));
  return allowContradiction(cluster, victim, kept, true);
}

/** True for a node's own register from when it alone kept it: a start asks other members before it believes that. */
function isOwnBirth({ member }: Machine, { owner, set }: Kept): boolean {
  return owner === member && set.epoch === 1;
}

/**
 * False for a register that has gone on to other guardians. That is decided for ever as long as the old ones forget nothing,
 * so it does no harm there that one of them runs twice.
 */
function isCurrent({ registers }: World, { owner, set }: Kept): boolean {
  return registers.setsOf(owner).every(({ epoch }) => set.epoch >= epoch);
}

function allowContradiction(
  cluster: World,
  victim: Machine,
  wrong: readonly Kept[],
  isForGood: boolean,
): boolean {
  const { disk } = victim;
  const store = storeOf(victim);
  if (!canLose(cluster, victim) || wrong.some(({ set }) => set.members.length < survivesOne)) {
    return false;
  }
  const kept = [...disk.acceptors.values()].filter((each) => isCurrent(cluster, each));
  const concerned = new Set([...wrong, ...kept]);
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

function nameOf({ owner, set }: Kept): string {
  return `${owner} ${set.epoch}`;
}

/** True when a store that went back has promised and accepted ballots at least as new as those it forgot. */
function hasCaughtUp({ nodes }: World, record: Kept, { store, was }: WentBack): boolean {
  if (was?.accepted === undefined) return false;
  const node = nodes.find((each) => storeOf(each) === store && !each.isGone);
  const now = node?.disk.acceptors.get(nameOf(record));
  if (now?.accepted === undefined || now.abstains !== undefined) return false;
  return (
    compareBallots(now.promised, was.promised) >= 0 &&
    compareBallots(now.accepted.ballot, was.accepted.ballot) >= 0
  );
}
