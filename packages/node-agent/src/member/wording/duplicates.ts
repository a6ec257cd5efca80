/** Decides whether the holders of one address are a duplicate, and which of them to stop. Agents and the manager share this rule. */

import { isVmLauncher, stickyNameOf } from '@hedgerow/core/internal/claims';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { alarm, type WarningArguments } from '@hedgerow/core/internal/diagnostics';
import type { Duplicate, DuplicateHolder } from '../../contract/clusterView.ts';
import type { Status } from '../../contract/status.ts';
import { printable } from '../../support/text.ts';

/** A comparison ends after this many duplicated addresses. It finds the others once these are repaired. */
export const maxDuplicates = 32;

/** A live holder of an address. */
export interface Holder extends DuplicateHolder {
  /** True if its node owns the address. */
  readonly isOwner: boolean;
  readonly isDurable: boolean;
  /** When it got the address, in ISO 8601, or ''. */
  readonly since: string;
}

/** Pairs the holder that may keep an address with each one that must stop. */
export function conflictsAmong<Each extends Holder>(
  holders: readonly Each[],
): readonly { readonly keep: Each; readonly stop: Each }[] {
  const [keep, ...others] = holders.toSorted(
    (a, b) =>
      Number(b.isOwner) - Number(a.isOwner) ||
      a.since.localeCompare(b.since) ||
      a.node.localeCompare(b.node),
  );
  if (keep === undefined) return [];
  return others
    .filter((other) => !isSameVmOrDurableName(keep, other))
    .map((stop) => ({ keep, stop }));
}

/** True for the two pods of a migrating VM, and for a durable address that another node has inherited. */
function isSameVmOrDurableName(one: Holder, other: Holder): boolean {
  if (one.isDurable && other.isDurable) return one.name === other.name;
  const vm = isVmLauncher(one.name) ? stickyNameOf(one.name) : undefined;
  return vm !== undefined && vm === stickyNameOf(other.name);
}

/** The alarm for a duplicate. */
export function duplicateAlarm({ address, pool, keep, stop }: Duplicate): Alarm {
  const names = { container: stop.name, node: stop.node, other: keep.name, otherNode: keep.node };
  return alarm('duplicate', 'two-nodes', printable({ address, pool, ...names }));
}

/** An address that is in use twice, with the text that names its holders. */
export interface KnownDuplicate {
  readonly pool: string;
  readonly address: string;
  readonly message: string;
}

/** The duplicates that a node knows of: those in its alarms, and those between a forgotten host and another member. */
export function knownDuplicates({
  alarms,
  notices = [],
}: Pick<Status, 'alarms' | 'notices'>): readonly KnownDuplicate[] {
  const own = alarms.flatMap(({ code, args, message }) =>
    code === 'duplicate' && args
      ? { pool: String(args['pool']), address: String(args['address']), message }
      : [],
  );
  const others = notices.flatMap(({ code, args }) => {
    if (code !== 'forgotten-host') return [];
    const { host, duplicated } = args as WarningArguments['forgotten-host']['containers'];
    return duplicated.map(({ pool, address }) => ({
      pool,
      address,
      message: `${address} is in use twice, also on the forgotten host ${host}. "hedgerow doctor" names both containers`,
    }));
  });
  return [...own, ...others.filter(({ address }) => !own.some((each) => each.address === address))];
}
