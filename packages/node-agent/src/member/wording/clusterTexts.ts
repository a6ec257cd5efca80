/** The wording of cluster-wide reports, which the commands and the live map share. */

import type { AddressReport } from '../../contract/addresses.ts';
import type { MissingMember } from '../../contract/clusterView.ts';
import { nameOrId } from '../../support/text.ts';

/** The fields of `PoolTotals` with their labels, in the order of display. */
export const poolTotalLabels = [
  ['inUse', 'in use'],
  ['kept', 'kept'],
  ['cooldown', 'cooldown'],
  ['heldDown', 'in hold-down'],
  ['withheld', 'withheld'],
  ['free', 'free'],
  ['neverAllocatable', 'never allocatable'],
  ['unknown', 'unknown'],
] as const;

const missingReasonTexts: Readonly<Record<MissingMember['reason'], string>> = {
  unreachable: 'did not reply',
  'too-old': 'cannot reply until it is upgraded',
  'invalid-reply': 'sent an invalid reply',
  unconfirmed: 'has not confirmed its space yet',
  pending: 'has not replied yet (ask again)',
};

/** Says why the names of `durable=only` pools may be out of date. */
export const staleDurableNamesText =
  'this host reaches no quorum, so its names of durable=only pools are stale';

/** Says why a member's addresses are unknown, such as `birch did not reply`. */
export function missingMemberText(missing: MissingMember): string {
  if (missing.stale) return staleDurableNamesText;
  return `${nameOrId(missing)} ${missingReasonTexts[missing.reason]}`;
}

/** Names the holder of an address for messages: `lab/web-1 (pods/8f1c:eth0)`, or only the attachment. */
export function containerText(
  each: Pick<AddressReport, 'network' | 'container' | 'interface' | 'pod'>,
): string {
  const text = `${each.network}/${each.container}:${each.interface}`;
  return each.pod === undefined ? text : `${each.pod} (${text})`;
}
