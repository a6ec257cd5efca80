// A hundred simulated nodes would each compute the same base, in one process. Here the proposer hands its result to the others.
import type { ComputedProposalBase } from '../../packages/core/src/cluster/state/index.ts';
import type { Checker, Machine } from '../../packages/core/src/testing/index.ts';

/** The first node is left out: it is the one that is measured, and it still computes and checks every base. */
export function createBaseSharer(): Checker {
  const shared = new WeakSet<ComputedProposalBase>();
  const stepped = ({ state, cluster }: Machine): undefined => {
    for (const [id, readonlyComputed] of state?.checkpoints?.computed ?? []) {
      // Checkers see the state as deeply read-only, which drops the private members of classes.
      const computed = readonlyComputed as unknown as ComputedProposalBase;
      if (shared.has(computed)) continue;
      shared.add(computed);
      for (const other of cluster.nodes.slice(1)) {
        if ((other.replica?.checkpoint?.id ?? '') !== computed.base.parent) continue;
        (other.state?.checkpoints?.computed as Map<string, ComputedProposalBase> | undefined)?.set(
          id,
          computed,
        );
      }
    }
  };
  return { invariant: 'none', says: 'shares computed bases', stepped };
}
