/** S18: one lying member cannot make others believe a false base. */
import type { Checker } from '../contract/index.ts';

/** Events record the ids of the false bases that they make. */
export function notDeceived(): Checker {
  return {
    invariant: 'S18',
    says: 'no honest node supports or takes a false checkpoint',
    stepped({ cluster, replica, member, name }, { type }) {
      if (type !== 'persisted' || cluster.checkpoints === undefined) return undefined;
      const { forged, liars } = cluster.checkpoints;
      if (forged.size === 0 || liars.has(member)) return undefined;
      const proposals = replica?.proposals?.all() ?? [];
      const lie = proposals.find(({ id, supporters }) => forged.has(id) && supporters.has(member));
      return lie && `${name} supports the false base ${lie.id.slice(0, 8)}`;
    },
    checkpoint({ cluster, name }, { id }) {
      if (!cluster.checkpoints?.forged.has(id)) return undefined;
      return `${name} takes the false checkpoint ${id.slice(0, 8)}`;
    },
  };
}
