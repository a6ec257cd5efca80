/**
 * Documented limits that may show at the end of a run. Some conditions end only with an operator's command, which a run
 * does not always issue, so they are not violations. Each is counted in `excused` for the report.
 */
import { covers, prefixOf } from '../../address/index.ts';
import { minMembersForGuardians } from '../../cluster/register/index.ts';
import type { RecordBody } from '../../entries/types.ts';
import { isShut, overlapping } from '../../estate/index.ts';
import type { OutboxEntry } from '../../estate/types.ts';
import { guardianKey, quorumOf } from '../../register/quorum.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Limit, Machine, Piece, World } from '../contract/index.ts';
import { isFenced } from './memberStatus.ts';

/**
 * True if the member's register has permanently lost its quorum: too many guardians are dead, have stopped voting, or
 * lost their copy of the register in a rollback and cannot get it again. Recovery needs `forget --unsafe`.
 */
export function hasNoQuorum(cluster: World, member: string): boolean {
  return (
    isQuorumLost(cluster, member) &&
    recordExcuse(cluster, 'a register without a quorum of voting guardians')
  );
}

/** As `hasNoQuorum`, for a check that excuses nothing by it. */
export function isQuorumLost(cluster: World, member: string): boolean {
  const rolledBackStores = new Set([...cluster.wentBack.values()].map(({ store }) => store));
  const byStore = machinesByStore(cluster);
  return cluster.registers.setsOf(member).some((set) => {
    const answeringGuardians = set.members.filter((guardian) => {
      const key = guardianKey(guardian);
      const node = byStore.get(key);
      if (node === undefined || node.isGone) return false;
      const acceptor = node.disk.acceptors.get(`${member} ${set.epoch}`);
      if (acceptor === undefined) return !rolledBackStores.has(key);
      const arePriorGuardiansGone = acceptor.previous?.members.every(
        (each) => byStore.get(guardianKey(each))?.isGone,
      );
      const missedSeed =
        acceptor.accepted === undefined &&
        (rolledBackStores.has(key) || arePriorGuardiansGone === true);
      if (missedSeed && !isReconfigurationStored(cluster, member, set.epoch)) return false;
      return acceptor.abstains === undefined;
    });
    return answeringGuardians.length < quorumOf(set);
  });
}

/**
 * Maps each store to its machine. A clone shares the store id of its original, so a machine whose agent may still start
 * takes precedence.
 */
function machinesByStore({ nodes }: World): ReadonlyMap<string, Machine> {
  const byStore = new Map<string, Machine>();
  for (const node of nodes) {
    const store = storeKeyOf(node);
    if (!node.isGone || !byStore.has(store)) byStore.set(store, node);
  }
  return byStore;
}

/** True while a living machine stores the previous epoch's final value, from which the new guardians can start. */
function isReconfigurationStored({ nodes }: World, member: string, epoch: number): boolean {
  const key = `${member} ${epoch - 1}`;
  return nodes.some(
    ({ isGone, disk }) => !isGone && disk.acceptors.get(key)?.accepted?.cell.next !== undefined,
  );
}

/**
 * True for a member whose cluster is large enough for guardians, but that gets none because other members barred it in
 * a census that failed. The member accepts no space until an operator runs `forget --unsafe`.
 */
export function hasNoGuardians(cluster: World, member: string): boolean {
  const { unforgotten } = countMembers(cluster);
  const isAlone = cluster.registers.setsOf(member).every(({ members }) => members.length === 1);
  if (!isAlone || unforgotten < minMembersForGuardians) return false;
  return isFenced(cluster, member) && recordExcuse(cluster, barredMemberExcuse);
}

/** The number of members that are not forgotten, and how many of them are up. */
function countMembers(cluster: World): { readonly unforgotten: number; readonly living: number } {
  const runningNodes = cluster.nodes.filter(({ isUp }) => isUp);
  const isDeparted = (member: string): boolean =>
    runningNodes.some(({ replica }) => replica?.registers.isGone(member) === true);
  const members = new Set(cluster.nodes.map(({ member }) => member));
  const unforgotten = [...members].filter((member) => !isDeparted(member));
  const living = unforgotten.filter((member) =>
    runningNodes.some((node) => node.member === member),
  );
  return { unforgotten: unforgotten.length, living: living.length };
}

/**
 * True for a grant whose predecessor no node can publish. For example, n1 grants a block to n2, which grants it to n3.
 * If n1 is quarantined or loses its quorum before it publishes its grant, n3 cannot verify that n2 owned the block, and
 * does not accept it. That needs a reboot of n1, or `forget --unsafe`.
 */
export function followsUntold(cluster: World, { pool, prefix, version }: RecordBody): boolean {
  const isUnpublished = cluster.nodes.some(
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
    isUnpublished &&
    recordExcuse(cluster, 'a grant left unpublished by a member in quarantine or without a quorum')
  );
}

/**
 * True if a pending grant between the two has addresses that the recipient already owns. For example, a Byzantine
 * member grants a block to n1 and n2, and n2 is killed before it publishes that. Then n1 grants the block to n2, whose
 * register cannot accept it twice. Grants are accepted in order, so n2 gets nothing more from n1.
 */
export function givesWhatIsThere(cluster: World, donor: string, recipient: string): boolean {
  const recipientHoldings = cluster.registers.of(recipient).flatMap(({ holdings }) => holdings);
  const limitApplies = cluster.registers
    .of(donor)
    .some(({ outbox }) =>
      outbox.some(
        ({ to, record: { body } }) =>
          to === recipient &&
          cluster.isTainted(body.pool, body.prefix) &&
          overlapping(recipientHoldings, body.pool, prefixOf(body.prefix)).length > 0,
      ),
    );
  return (
    limitApplies &&
    recordExcuse(cluster, 'a grant of space that its recipient already has from a Byzantine member')
  );
}

/**
 * True if only leaving members guard this member's register, and fewer than three members stay. A guardian that has
 * sealed its own register reclaims no space, and no member can replace it. Recovery needs new members, or
 * `forget --unsafe`.
 */
export function isKeptByLeavers(cluster: World, member: string): boolean {
  const guardians = cluster.registers.setsOf(member).flatMap(({ members }) => members);
  const runningNodes = cluster.nodes.filter(
    ({ state }) => state !== undefined && !state.quarantined,
  );
  const unsealedNodes = runningNodes.filter(({ disk }) => disk.register.estate.sealed !== true);
  const limitApplies =
    unsealedNodes.length < minMembersForGuardians &&
    !unsealedNodes.some((node) => guardians.some((guardian) => guardian.member === node.member));
  return limitApplies && recordExcuse(cluster, 'a register that only leaving members keep');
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

const barredMemberExcuse = 'a member that returned after others had fenced it for a census';

/** True if `member` has barred grants with `other` for a census. That is permanent, even if the census fails. */
export function hasShutOut(cluster: World, member: string, other: string): boolean {
  const limitApplies = cluster.registers.of(member).some((estate) => isShut(estate, other));
  return limitApplies && recordExcuse(cluster, barredMemberExcuse);
}

/** True if a Byzantine member granted this block, or any address of this prefix, twice. `invariant` then skips it. */
export function excusesDoubleGrant(
  cluster: World,
  invariant: string,
  space: number | Piece,
): boolean {
  const isTainted =
    typeof space === 'number'
      ? cluster.tainted.has(space)
      : cluster.isTainted(space.pool, space.prefix);
  return isTainted && recordExcuse(cluster, 'space that was granted twice', invariant);
}

/** Counts one use of a limit. It returns true, so that it can end the condition under which the limit applies. */
export function recordExcuse(cluster: World, limit: Limit, invariant = 'liveness'): true {
  cluster.excuse(invariant, limit);
  return true;
}

/** The key of a machine's store as a guardian. */
export function storeKeyOf({ member, disk }: Machine): string {
  return guardianKey({ member, store: disk.storeId });
}

/** True if the node's sponsor is retired, and no member that knows this has accepted the node. It must join again. */
export function hasVoidAdmission({ cluster, member }: Machine, sponsor: string): boolean {
  const informedReplicas = cluster.nodes.flatMap(({ replica, member: other }) =>
    replica && other !== member && other !== sponsor && isRetired(replica, sponsor)
      ? [replica]
      : [],
  );
  if (
    informedReplicas.length === 0 ||
    informedReplicas.some(({ admissions }) => admissions.wasAdmitted(member))
  )
    return false;
  return recordExcuse(cluster, 'a node admitted by a retired sponsor');
}

/**
 * True if the node started with its wall clock behind, and distrusts the corrected clock only because its monotonic clock
 * has gained `gainMs` since. `startMs` is the time of the start by the corrected clock.
 */
export function isMisledByFastClock(
  { cluster, state }: Machine,
  startMs: number,
  gainMs: number,
): boolean {
  const { earliestStartMs, stored } = state?.offline ?? {};
  if (earliestStartMs === undefined || stored?.pinned !== undefined) return false;
  if (startMs < earliestStartMs || startMs - gainMs >= earliestStartMs) return false;
  return recordExcuse(cluster, 'a fast monotonic clock after an unset wall clock', 'L7');
}
