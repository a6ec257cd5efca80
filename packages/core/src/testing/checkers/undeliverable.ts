/** Grants that are still in an outbox, although only a census can reclaim their space. */
import { recordId } from '../../entries/names.ts';
import type { OutboxEntry } from '../../estate/types.ts';
import type { World } from '../contract/index.ts';
import { grantsToRetired } from '../truth/index.ts';

/**
 * The grants to a retired member, and the published ones to a force-forgotten member, with their donors. A record is published
 * before it leaves the outbox, and the heir's next census can take its space between the two steps.
 */
export function undeliverableGrants(
  cluster: World,
  member: string,
): readonly (readonly [donor: string, entry: OutboxEntry])[] {
  const toRetired = grantsToRetired(cluster, member);
  if (toRetired.length > 0) return toRetired;
  const isKnown = ({ record }: OutboxEntry): boolean =>
    cluster.nodes.some(
      ({ replica }) =>
        replica?.registers.isOverridden(member) === true &&
        replica.view.status(recordId(record.body)) === 'active',
    );
  return cluster.registers
    .all()
    .flatMap(({ member: donor, outbox }) =>
      outbox
        .filter((each) => each.to === member && isKnown(each))
        .map((each) => [donor, each] as const),
    );
}
