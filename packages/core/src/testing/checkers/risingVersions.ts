/** S2: no two accepted grants over one address at one version. */
import type { Estate } from '../../estate/types.ts';
import type { RecordStatus } from '../../ownership/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import {
  changedHoldings,
  excusesDoubleGrant,
  isNamedInCensus,
  removedPools,
} from '../truth/index.ts';

interface AcceptedGrant {
  readonly version: number;
  readonly record: string;
  readonly recipient: string;
}

/**
 * Checks that each accepted grant of a block has a higher version than the last. That is stricter and cheaper than
 * looking for two grants of the same version (S2).
 */
export function risingVersions(): Checker {
  const latestGrants = new Map<number, AcceptedGrant>();
  return {
    invariant: 'S2',
    says: 'no two accepted grants over one address at one version',
    register(node, before, after) {
      const { cluster, member } = node;
      // The versions of the next pool with these addresses begin anew.
      for (const block of cluster.givenUp.blocksOf(removedPools(before, after)))
        latestGrants.delete(block);
      if (before?.in === after.in) return undefined;
      const isCensus = cluster.givenUp.isCensus(before, after);
      for (const { pool, prefix, version, record } of changedHoldings(before, after).come) {
        const { from, to } = cluster.space.range(pool, prefix);
        for (let block = from; block < to; block += 1) {
          const previousGrant = latestGrants.get(block);
          if (previousGrant?.record === record || excusesDoubleGrant(cluster, 'S2', block))
            continue;
          // Ignore an earlier grant that the members in a census could not know, such as one between force-forgotten
          // members.
          const isVoid =
            isCensus &&
            previousGrant !== undefined &&
            isUnknownToSurvivors(node, before, previousGrant.recipient, block);
          if (previousGrant !== undefined && previousGrant.version >= version) {
            if (!isVoid)
              return `${node.name} accepted ${prefix} at version ${version}, after another grant of it at version ${previousGrant.version}`;
            cluster.excuse('S2', 'a change that only force-forgotten members knew');
          }
          latestGrants.set(block, { version, record, recipient: member });
        }
      }
      return undefined;
    },
    settled({ equivocations, nodes }) {
      for (const { replica, name } of nodes) {
        for (let at = 0; at < equivocations.length; at += 2) {
          const pair = equivocations.slice(at, at + 2);
          if (!pair.every((id) => hasTakenEffect(replica?.view.status(id)))) continue;
          const isDisputeShown = replica?.view
            .disputes()
            .some(({ records }) => pair.some((id) => records.includes(id)));
          if (!isDisputeShown)
            return `${name} knows two grants of one address and shows no dispute`;
        }
      }
      return undefined;
    },
  };
}

/**
 * True if survivors may not know that this member accepted the block. Either it was force-forgotten, or it crashed
 * before it learned of the write, never used the block, and a census restored its register to the earlier value. That member
 * can be the heir itself, so `heirEstate` is the heir's estate before it inherited.
 */
function isUnknownToSurvivors(
  { cluster, replica, member: heir }: Machine,
  heirEstate: Estate | undefined,
  member: string,
  block: number,
): boolean {
  if (isNamedInCensus(cluster, member)) return true;
  if (replica?.registers.givenBack(member) === undefined) return false;
  const estates = member === heir ? [heirEstate] : cluster.registers.of(member);
  const holdings = estates.flatMap((estate) => estate?.holdings ?? []);
  return !cluster.givenUp.blocksOf(holdings).includes(block);
}

/** False for a record that never had an effect, such as a grant of addresses that its writer did not own. */
function hasTakenEffect(status: RecordStatus | undefined): boolean {
  return status === 'active' || status === 'dominated';
}
