/** L3: a dead member's reserve is reclaimed. After `forget`, all its space is. */
import type { OutboxEntry } from '../../estate/types.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  followsUntold,
  hasNoGuardians,
  hasNoQuorum,
  isKeptByLeavers,
  isLost,
  isRetiredIn,
} from '../truth/index.ts';

/** A dead member's reserve must be reclaimed within this many reclaim delays. */
const deadlineInReclaimDelays = 3;

/** Checks the registers of dead machines at the end, if the cluster has been free of faults for long enough. */
export function deadSpaceReclaimed(): Checker {
  return {
    invariant: 'L3',
    says: "a dead member's reserve comes back; after forget, all of it",
    settled(cluster) {
      for (const node of cluster.nodes) {
        if (!isLost(cluster, node.member)) continue;
        const problem = checkSpaceReclaimed(cluster, node);
        if (problem === undefined || hasNoQuorum(cluster, node.member)) continue;
        if (!isKeptByLeavers(cluster, node.member)) return problem;
      }
      return undefined;
    },
  };
}

function checkSpaceReclaimed(cluster: World, { member, name }: Machine): string | undefined {
  // Leave out quarantined nodes, which accept no space and reclaim none for others.
  const activeNodes = cluster.nodes.filter(
    ({ state }) => state !== undefined && !state.quarantined,
  );
  const guardians = new Set(
    cluster.registers.setsOf(member).flatMap((set) => set.members.map((each) => each.member)),
  );
  if (!activeNodes.some((node) => guardians.has(node.member))) return undefined;
  const isForgotten = activeNodes.some((node) => isForgottenBy(node, member));
  // Any member can be the heir of a forgotten member. Until the member is forgotten, only its guardians can reclaim its
  // space, since only they notice its silence.
  const heirs = activeNodes.filter((node) => isForgotten || guardians.has(node.member));
  if (heirs.every((node) => cannotAcceptSpace(cluster, node.member))) return undefined;
  const reclaimTimeoutMs = Math.max(
    ...activeNodes.map(({ state }) => deadlineInReclaimDelays * (state?.tuning.reclaimMs ?? 0)),
  );
  const isDue = cluster.nowMs - (cluster.healedAtMs ?? cluster.nowMs) >= reclaimTimeoutMs;
  if (!isForgotten && !isDue) return undefined;
  for (const { holdings, outbox } of cluster.registers.of(member)) {
    const unreclaimedHolding = holdings.find(({ use, pool, prefix }) => {
      const isInherited = cluster.givenUp.hasAll(member, { pool, prefix });
      if (isInherited || (!isForgotten && use !== 'reserve')) return false;
      return !excusesDoubleGrant(cluster, 'L3', { pool, prefix });
    });
    if (unreclaimedHolding !== undefined) {
      return `${name} is gone${isForgotten ? ' and forgotten' : ''} and still owns ${unreclaimedHolding.prefix} (${unreclaimedHolding.use})`;
    }
    const pendingGrants = outbox.filter(
      (each) =>
        !isGrantStuck(cluster, outbox, each) && !isAcceptedFromRetired(cluster, member, each),
    );
    const entry = pendingGrants.find(({ to }) => activeNodes.some((node) => node.member === to));
    if (entry !== undefined && isDue && !cannotAcceptSpace(cluster, entry.to)) {
      return `${name} is gone, and its grant of ${entry.record.body.prefix} to ${entry.to} is still pending`;
    }
    // A grant to a forgotten recipient must not stay pending. Any other recipient may still return and accept its
    // grant.
    const grantToForgotten = pendingGrants.find(({ to }) =>
      activeNodes.some((node) => isForgottenBy(node, to)),
    );
    // Excuse the grant if the recipient's register has no quorum, because only a quorum can tell whether it was
    // accepted.
    if (
      isForgotten &&
      isDue &&
      grantToForgotten !== undefined &&
      !hasNoQuorum(cluster, grantToForgotten.to)
    ) {
      return `${name} is forgotten, and its grant of ${grantToForgotten.record.body.prefix} to ${grantToForgotten.to} is still pending`;
    }
  }
  return undefined;
}

/**
 * True for an accepted grant of a retired donor. The donor's register is deleted, so the grant never leaves its outbox.
 */
function isAcceptedFromRetired(
  cluster: World,
  donor: string,
  { to, counter }: OutboxEntry,
): boolean {
  const isAccepted = cluster.registers.of(to).some((each) => (each.in[donor] ?? 0) >= counter);
  return isAccepted && isRetiredIn(cluster, donor);
}

/** True for a member that cannot accept space until an operator force-forgets others. */
function cannotAcceptSpace(cluster: World, member: string): boolean {
  return hasNoQuorum(cluster, member) || hasNoGuardians(cluster, member);
}

function isForgottenBy({ replica }: Machine, member: string): boolean {
  return replica?.registers.isGone(member) === true;
}

/**
 * True for a grant that its recipient cannot accept: it is disputed, or its predecessor was never published. Grants are
 * accepted in order, so later ones to the same member are stuck too.
 */
function isGrantStuck(cluster: World, outbox: readonly OutboxEntry[], entry: OutboxEntry): boolean {
  const grantsUpToEntry = outbox.filter(
    ({ to, counter }) => to === entry.to && counter <= entry.counter,
  );
  return grantsUpToEntry.some(
    ({ record: { body } }) =>
      excusesDoubleGrant(cluster, 'L3', body) || followsUntold(cluster, body),
  );
}
