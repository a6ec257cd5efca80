/** Builds the warning `forgotten-host`: a host that is no longer a member is connected, and its containers have addresses. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { shortContainerId } from '../../support/holderNames.ts';
import { hostText } from '../../support/outage.ts';
import { nameOrId, printable } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import { namedMember } from '../status/peers.ts';
import type { AllocationListing, ConfirmedDuplicate } from './compareAddresses.ts';

/** The most containers that one warning names. */
const maxNamedContainers = 32;

/** Returns one warning for each departed member with allocations. */
export function forgottenHostWarnings(
  { env }: Pick<Parts, 'env'>,
  allocations: AllocationListing['departed'],
  duplicates: readonly ConfirmedDuplicate[],
): readonly Condition[] {
  return [...Map.groupBy(allocations, ({ member }) => member)].map(([member, rows]) => {
    const byName = Map.groupBy(rows, ({ pod, container }) => pod ?? shortContainerId(container));
    const containers = [...byName].slice(0, maxNamedContainers).map(([name, own]) => ({
      name,
      addresses: own.map(({ address }) => address),
    }));
    const duplicated = duplicates
      .filter(({ members }) => members.includes(member))
      .map(({ duplicate: { pool, address } }) => ({ pool, address }));
    // The machine that replaced it often has the same name, so add the address.
    const host = hostText(
      nameOrId(namedMember(env, member)),
      env.replica.members.get(member)?.dial,
    );
    const args = { member, host, count: byName.size, containers, duplicated };
    return warning('forgotten-host', 'containers', printable(args));
  });
}
