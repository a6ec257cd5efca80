/** S11: what a node may use without a confirmation is its own, and it does so for half the hold-down at most. */
import { areBlocksConfirmed } from '../../cluster/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { changedHoldings } from '../truth/index.ts';

/** A block leaves a register's open blocks only if the owner's disk has no mark for it, or if the register is sealed. */
export function offlineKept(): Checker {
  return {
    invariant: 'S11',
    says: 'a node gives up no block that its disk marks as an offline block',
    register({ cluster, member }, before, after) {
      const [node, ...copies] = cluster.nodesOf(member);
      const marked = node?.disk.offline?.blocks ?? [];
      if (marked.length === 0 || copies.length > 0 || after.sealed) return undefined;
      if (cluster.liars.has(member) || cluster.givenUp.members.has(member)) return undefined;
      const { gone, come } = changedHoldings(before, after);
      const lost = marked.find(({ pool, prefix }) => {
        const isIt = (each: (typeof gone)[number]): boolean =>
          each.use === 'committed' && each.pool === pool && each.prefix === prefix;
        return gone.some(isIt) && !come.some(isIt);
      });
      return (
        lost && `${node?.name} gave up ${lost.prefix}, which its disk marks as an offline block`
      );
    },
  };
}

/** Measures in virtual time, whatever the node's wall clock shows. */
export function offlineBounded(): Checker {
  /** By member, because a clone has the original's confirmation. */
  const untilMs = new Map<string, number>();
  const unconfirmed = new Set<Machine>();
  return {
    invariant: 'S11',
    says: 'offline blocks serve for half the hold-down after the last confirmation at most',
    stepped(node) {
      const { state, cluster, member, wallErrorMs = 0 } = node;
      if (state?.offline?.untilMs !== undefined) unconfirmed.add(node);
      if (state?.booted !== true || !areBlocksConfirmed(state)) return undefined;
      unconfirmed.delete(node);
      if (state.offline === undefined) return undefined;
      // A confirmation by a clock that is ahead is a known limit: correcting the clock sets it back.
      const endMs = cluster.nowMs + Math.max(0, wallErrorMs) + state.tuning.forgetRestMs / 2;
      untilMs.set(member, Math.max(endMs, untilMs.get(member) ?? 0));
      return undefined;
    },
    claimed(node, address) {
      const { cluster, member, name } = node;
      const lateMs = cluster.nowMs - (untilMs.get(member) ?? 0);
      if (!unconfirmed.has(node) || lateMs <= 1) return undefined;
      return `${name} allocates ${cluster.space.textOf(address)} ${Math.round(lateMs)} ms after its offline blocks expired`;
    },
  };
}
