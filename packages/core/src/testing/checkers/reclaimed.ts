/** L3: a dead member's reserve comes back; after `forget`, all of it. */
import type { OutboxEntry } from '../../estate/types.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import {
  followsUntold,
  hasNoGuardians,
  hasNoQuorum,
  hearsTooFew,
  isKeptByLeavers,
  isLost,
  isRetiredIn,
} from '../truth/index.ts';

/** Reclaim delays after which the reserve of the dead must be back. */
const delays = 3;

/** Looks at the end at the registers of machines that are gone, where the rest had peace for long enough. */
export function reclaimed(): Checker {
  return {
    invariant: 'L3',
    says: "a dead member's reserve comes back; after forget, all of it",
    settled(cluster) {
      for (const node of cluster.nodes) {
        if (!isLost(cluster, node.member)) continue;
        const problem = leftWith(cluster, node);
        if (problem === undefined || hasNoQuorum(cluster, node.member)) continue;
        if (!isKeptByLeavers(cluster, node.member)) return problem;
      }
      return undefined;
    },
  };
}

function leftWith(cluster: World, { member, name }: Machine): string | undefined {
  // Whoever is in quarantine takes nothing and does nothing for others.
  const living = cluster.nodes.filter(({ state }) => state !== undefined && !state.quarantined);
  const guardians = new Set(
    cluster.registers.setsOf(member).flatMap((set) => set.members.map((each) => each.member)),
  );
  if (!living.some((node) => guardians.has(node.member))) return undefined;
  const isEnded = living.some((node) => isForgottenBy(node, member));
  // Who may take it over: everybody once it is forgotten, before that its guardians, who alone notice the silence.
  const heirs = living.filter((node) => isEnded || guardians.has(node.member));
  if (heirs.every((node) => takesNothing(cluster, node.member))) return undefined;
  const mostMs = Math.max(...living.map(({ state }) => delays * (state?.tuning.reclaimMs ?? 0)));
  const isDue = cluster.nowMs - (cluster.healedAtMs ?? cluster.nowMs) >= mostMs;
  if (!isEnded && !isDue) return undefined;
  for (const { holdings, outbox } of cluster.registers.of(member)) {
    const left = holdings.find(({ use, pool, prefix }) => {
      const isInherited = cluster.givenUp.hasAll(member, { pool, prefix });
      if (isInherited || cluster.isTainted(pool, prefix)) return false;
      return isEnded || use === 'reserve';
    });
    if (left !== undefined && (isEnded || !hearsTooFew(cluster))) {
      return `${name} is gone${isEnded ? ' and forgotten' : ''} and still owns ${left.prefix} (${left.use})`;
    }
    const onItsWay = outbox.filter(
      (each) => !isStuck(cluster, outbox, each) && !isLeftBehind(cluster, member, each),
    );
    const entry = onItsWay.find(({ to }) => living.some((node) => node.member === to));
    if (entry !== undefined && isDue && !takesNothing(cluster, entry.to)) {
      return `${name} is gone, and its grant of ${entry.record.body.prefix} to ${entry.to} is still pending`;
    }
    // While nobody forgot the receiver, it may come back and take the grant. Once it is forgotten, the grant must end.
    const lost = onItsWay.find(({ to }) => living.some((node) => isForgottenBy(node, to)));
    // Only the receiver's guardians know whether it had taken the grant: without a quorum of them nobody can say.
    if (isEnded && isDue && lost !== undefined && !hasNoQuorum(cluster, lost.to)) {
      return `${name} is forgotten, and its grant of ${lost.record.body.prefix} to ${lost.to} is still pending`;
    }
  }
  return undefined;
}

/** True for an accepted grant of a retired donor. Its register is deleted, so nothing removes the entry. */
function isLeftBehind(cluster: World, donor: string, { to, counter }: OutboxEntry): boolean {
  const isAccepted = cluster.registers.of(to).some((each) => (each.in[donor] ?? 0) >= counter);
  return isAccepted && isRetiredIn(cluster, donor);
}

/** True for a member that cannot take anything until an operator gives somebody up. */
function takesNothing(cluster: World, member: string): boolean {
  return hasNoQuorum(cluster, member) || hasNoGuardians(cluster, member);
}

function isForgottenBy({ replica }: Machine, member: string): boolean {
  return replica?.registers.isGone(member) === true;
}

/**
 * True for a grant that its receiver cannot take: it is disputed, or the grant before it was never published. Grants to one
 * member are taken in order, so those that follow to the same member wait as well.
 */
function isStuck(cluster: World, outbox: readonly OutboxEntry[], entry: OutboxEntry): boolean {
  const before = outbox.filter(({ to, counter }) => to === entry.to && counter <= entry.counter);
  return before.some(
    ({ record: { body } }) =>
      cluster.isTainted(body.pool, body.prefix) || followsUntold(cluster, body),
  );
}
