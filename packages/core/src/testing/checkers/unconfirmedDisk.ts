/** Checks a start with a changed machine id. Its original may still vote, and if not, its stored votes are still needed. */
import type { Estate } from '../../estate/index.ts';
import { type AcceptorRecord, sameBallot } from '../../register/index.ts';
import type { Checker, Machine } from '../contract/index.ts';

/** Compares the acceptors of such a start with those that it loaded. */
export function unconfirmedDiskChecker(): Checker {
  const acceptorsAtStart = new Map<Machine, readonly AcceptorRecord<Estate>[]>();
  return {
    invariant: 'S1',
    says: 'a node with a changed machine id neither votes nor discards its votes',
    stepped(node, input) {
      if (input.type === 'start')
        acceptorsAtStart.set(node, input.suspicion === undefined ? [] : (input.acceptors ?? []));
      for (const { owner, set, promised, abstains } of acceptorsAtStart.get(node) ?? []) {
        const acceptor = node.state?.acceptors.get(`${owner} ${set.epoch}`);
        if (acceptor === undefined || set.members.length === 1) continue;
        const { record } = acceptor.flight ?? acceptor;
        if (!sameBallot(record.promised, promised))
          return `${node.name} votes for ${owner} although its disk is unconfirmed`;
        // A later step may find proof of a rollback, which does end the votes.
        if (input.type === 'start' && record.abstains !== abstains)
          return `${node.name} discards its vote for ${owner} because its machine id changed`;
      }
      return undefined;
    },
  };
}
