/**
 * Documented limits that the end of a run may show. Some troubles end only when an operator says a word, and a simulated
 * operator does not always say it: what waits for that breaks no promise. Each is counted in `excused`, for the report.
 */
import { covers, prefixOf } from '../../address/index.ts';
import { guardedFrom } from '../../cluster/register/index.ts';
import type { RecordBody } from '../../entries/types.ts';
import { isShut, overlapping } from '../../estate/index.ts';
import type { OutboxEntry } from '../../estate/types.ts';
import { guardianKey, quorumOf } from '../../register/quorum.ts';
import type { Machine, World } from '../contract/index.ts';
import { isFenced } from './standing.ts';

/**
 * True for a member whose register has no quorum left. Too many of its guardians are gone, or abstain, or have lost it
 * because their disks went back, and nobody can bring it to them again. It waits for `forget --unsafe`.
 */
export function hasNoQuorum(cluster: World, member: string): boolean {
  const struck = new Set([...cluster.wentBack.values()].map(({ store }) => store));
  const byStore = new Map(cluster.nodes.map((node) => [storeOf(node), node]));
  const isStuck = cluster.registers.setsOf(member).some((set) => {
    const answering = set.members.filter((guardian) => {
      const key = guardianKey(guardian);
      const node = byStore.get(key);
      if (node === undefined || node.isGone) return false;
      const kept = node.disk.acceptors.get(`${member} ${set.epoch}`);
      if (kept === undefined) return !struck.has(key);
      const isOrphaned = kept.previous?.members.every(
        (each) => byStore.get(guardianKey(each))?.isGone,
      );
      const missedSeed = kept.accepted === undefined && (struck.has(key) || isOrphaned === true);
      if (missedSeed && !isStopKept(cluster, member, set.epoch)) return false;
      return kept.abstains === undefined;
    });
    return answering.length < quorumOf(set);
  });
  return isStuck && counted(cluster, 'a register without a quorum of voting guardians');
}

/** True while some machine that is not gone has the last cell of the epoch before: the new guardians can begin with that. */
function isStopKept({ nodes }: World, member: string, epoch: number): boolean {
  const key = `${member} ${epoch - 1}`;
  return nodes.some(
    ({ isGone, disk }) => !isGone && disk.acceptors.get(key)?.accepted?.cell.next !== undefined,
  );
}

/**
 * True when most members are dead and nobody has said so with `forget`. A node that hears so few others takes nobody's
 * reserve: it may as well be the one that is cut off. It waits for `forget`.
 */
export function hearsTooFew(cluster: World): boolean {
  const { unforgotten, living } = known(cluster);
  // Neither the one that listens nor the one in question counts.
  const [heard, others] = [living - 1, unforgotten - 2];
  return heard * 2 < others && counted(cluster, 'more dead, unforgotten members than running ones');
}

/**
 * True for a member that still keeps its register itself though the cluster is large enough for guardians: others died
 * before it was handed over, and too few are left, or a census that came to nothing had named it, and who answered that keeps
 * nothing for it any more. It takes no space, and waits for `forget --unsafe`.
 */
export function hasNoGuardians(cluster: World, member: string): boolean {
  const { unforgotten, living } = known(cluster);
  const isAlone = cluster.registers.setsOf(member).every(({ members }) => members.length === 1);
  if (!isAlone || unforgotten < guardedFrom) return false;
  if (living < guardedFrom)
    return counted(cluster, 'a register with too few running members to guard it');
  return isFenced(cluster, member) && counted(cluster, shutOut);
}

/** How many members nobody forgot, and how many of these are up. */
function known(cluster: World): { readonly unforgotten: number; readonly living: number } {
  const up = cluster.nodes.filter(({ isUp }) => isUp);
  const isEnded = (member: string): boolean =>
    up.some(({ replica }) => replica?.registers.isGone(member) === true);
  const members = new Set(cluster.nodes.map(({ member }) => member));
  const unforgotten = [...members].filter((member) => !isEnded(member));
  const living = unforgotten.filter((member) => up.some((node) => node.member === member));
  return { unforgotten: unforgotten.length, living: living.length };
}

/**
 * True for a grant whose forerunner nobody can publish. Say n1 gave a block to n2, and n2 gave it to n3. If n1 went into
 * quarantine, or lost its quorum, before it published its grant, n3 cannot check that the block was n2's to give, and does not
 * take it. It waits for a reboot of n1, or for `forget --unsafe`.
 */
export function followsUntold(cluster: World, { pool, prefix, version }: RecordBody): boolean {
  const isUntold = cluster.nodes.some(
    ({ member, state }) =>
      (state?.quarantined === true || hasNoQuorum(cluster, member)) &&
      cluster.registers
        .of(member)
        .some(({ outbox }) =>
          outbox.some(
            ({ record: { body } }) =>
              body.pool === pool &&
              body.version < version &&
              covers(prefixOf(body.prefix), prefixOf(prefix)),
          ),
        ),
  );
  return (
    isUntold &&
    counted(cluster, 'a grant left unpublished by a member in quarantine or without a quorum')
  );
}

/**
 * True when a grant waits between the two whose addresses the taker has already. Say a liar gave a block to n1 and to n2, and n2
 * was killed before it could publish that. Nobody knows that n2 has the block, n1 gives it to n2, and a register takes nothing
 * twice. Grants to one member are taken in order, so n2 gets nothing more of n1.
 */
export function givesWhatIsThere(cluster: World, giver: string, taker: string): boolean {
  const held = cluster.registers.of(taker).flatMap(({ holdings }) => holdings);
  const isSo = cluster.registers
    .of(giver)
    .some(({ outbox }) =>
      outbox.some(
        ({ to, record: { body } }) =>
          to === taker &&
          cluster.isTainted(body.pool, body.prefix) &&
          overlapping(held, body.pool, prefixOf(body.prefix)).length > 0,
      ),
    );
  return (
    isSo &&
    counted(cluster, 'a grant of space that its recipient already has from a Byzantine member')
  );
}

/**
 * True for a register that only leaving members store, where fewer than three stay. A member that has ended takes nothing back
 * for itself, and finds nobody who would keep the register in its place. It waits for others to join, or for `forget --unsafe`.
 */
export function isKeptByLeavers(cluster: World, member: string): boolean {
  const keepers = cluster.registers.setsOf(member).flatMap(({ members }) => members);
  const up = cluster.nodes.filter(({ state }) => state !== undefined && !state.quarantined);
  const staying = up.filter(({ disk }) => disk.register.estate.sealed !== true);
  const isSo =
    staying.length < guardedFrom &&
    !staying.some((node) => keepers.some((keeper) => keeper.member === node.member));
  return isSo && counted(cluster, 'a register that only leaving members keep');
}

/** True if this grant, or an earlier one to the same recipient, has space that a Byzantine member granted twice. Grants are accepted in order. */
export function isBehindDoubleGrant(
  cluster: World,
  outbox: readonly OutboxEntry[],
  entry: OutboxEntry,
): boolean {
  return outbox.some(
    ({ to, counter, record: { body } }) =>
      to === entry.to && counter <= entry.counter && cluster.isTainted(body.pool, body.prefix),
  );
}

const shutOut = 'a member that returned after others had fenced it for a census';

/** True when `member` shut `other` out in a census. That is for good, even if the census comes to nothing. */
export function hasShutOut(cluster: World, member: string, other: string): boolean {
  const isSo = cluster.registers.of(member).some((estate) => isShut(estate, other));
  return isSo && counted(cluster, shutOut);
}

function counted({ excused }: World, limit: string): true {
  excused.set(limit, (excused.get(limit) ?? 0) + 1);
  return true;
}

/** The key of a machine's store as a guardian. */
export function storeOf({ member, disk }: Machine): string {
  return guardianKey({ member, store: disk.storeId });
}
