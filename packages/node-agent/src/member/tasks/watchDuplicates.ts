/**
 * Raises the alarm `duplicate` for addresses that are allocated here and on another node, and warns of a removed host
 * that still has addresses. It only reports.
 *
 * Unless `doctor` asks, it sends nothing but while a removed host with addresses is connected, or the alarm is raised.
 */

import type { Alarm } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import { tunnelNetwork } from '../../support/holderNames.ts';
import type { QueryParts } from '../addresses/addressQueries.ts';
import {
  type AllocationListing,
  type ConfirmedDuplicate,
  confirmDuplicates,
  listAllocations,
  ownerOf,
} from '../addresses/compareAddresses.ts';
import { forgottenHostWarnings } from '../addresses/forgottenHosts.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { knownMembers } from '../status/nodes.ts';
import { duplicateAlarm } from '../wording/duplicates.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

/** The longest time between two comparisons while there is a reason for them. */
const maxCheckIntervalMs = 10_000;

type Dependencies = QueryParts & Pick<Parts, 'events'>;

/** Creates the task that compares this node's addresses with those of other nodes. */
export function watchDuplicates(
  parts: Dependencies,
  { statusPublisher }: Pick<Tasks, 'statusPublisher'>,
): Tasks['duplicates'] {
  const { member: self, tuning } = parts.shell.state;
  let ownDuplicates: readonly ConfirmedDuplicate[] = [];
  /** The connected removed hosts that have no address. They cannot get one. */
  let emptyMembers: readonly MemberId[] = [];
  /** The last known allocations of the connected removed hosts. */
  let departed: AllocationListing['departed'] = [];
  let alarms: readonly Alarm[] = [];
  let warnings: readonly Condition[] = [];
  function report(listing: AllocationListing, found: readonly ConfirmedDuplicate[]): void {
    ownDuplicates = found.filter(({ members }) => members.includes(self));
    const raisedMessages = new Set(alarms.map(({ message }) => message));
    alarms = ownDuplicates.map(({ duplicate }) => duplicateAlarm(duplicate));
    for (const alarm of alarms)
      if (!raisedMessages.has(alarm.message)) parts.events.emit('alarm', alarm);
    departed = departedAllocations(parts, listing, departed);
    warnings = forgottenHostWarnings(parts, departed, found);
    statusPublisher.publishSoon();
  }
  async function check(): Promise<void> {
    const departedMembers = connectedDepartedMembers(parts);
    emptyMembers = emptyMembers.filter((member) => departedMembers.includes(member));
    const others = [
      ...departedMembers.filter((member) => !emptyMembers.includes(member)),
      ...ownDuplicates.flatMap(({ members }) => members),
      ...departed.flatMap(({ pool, address }) => ownerOf(parts, pool, address) ?? []),
      ...(await heirsOfOwnAddresses(parts)),
    ];
    if (others.length === 0 && departed.length === 0) return;
    const before = ownDuplicates;
    const listing = await listAllocations(parts, [...new Set([self, ...others])]);
    const activeMembers = new Set(
      [...listing.addresses.values()].flatMap(({ members }) => [...members]),
    );
    for (const { member } of listing.missing) activeMembers.add(member);
    emptyMembers = departedMembers.filter((member) => !activeMembers.has(member));
    const found = await confirmDuplicates(parts, listing);
    // A comparison of all members may have found more meanwhile.
    if (ownDuplicates === before) report(listing, found);
  }
  return {
    ...intervalTask(Math.min(maxCheckIntervalMs, tuning.heartbeatMs), skipIfRunning(check)),
    alarms: () => alarms,
    warnings: () => warnings,
    async compareAll() {
      const members = knownMembers(parts);
      const listing = await listAllocations(parts, members);
      const found = await confirmDuplicates(parts, listing);
      report(listing, found);
      const { missing } = listing;
      const duplicates = found.map(({ duplicate }) => duplicate);
      return { duplicates, compared: members.length - missing.length, missing };
    },
  };
}

/**
 * The allocations of removed hosts to warn of. A connected host that did not answer keeps those from `before`. A node
 * that was itself removed warns of none, and neither does a library member, whose cluster has no containers.
 */
function departedAllocations(
  parts: Dependencies,
  { departed, missing }: AllocationListing,
  before: AllocationListing['departed'],
): AllocationListing['departed'] {
  if (
    !parts.blocks.allocations.machine ||
    parts.env.replica.registers.isGone(parts.shell.state.member)
  )
    return [];
  const silentMembers = connectedDepartedMembers(parts).filter((member) =>
    missing.some((each) => each.member === member),
  );
  return [
    ...departed.filter(({ member }) => !silentMembers.includes(member)),
    ...before.filter(({ member }) => silentMembers.includes(member)),
  ];
}

function connectedDepartedMembers({ transport, env }: Dependencies): readonly MemberId[] {
  return transport.connected().filter((member) => env.replica.registers.isGone(member));
}

/** On a removed host: the members that now own its addresses. In a large cluster, it is connected to them only once it asks. */
async function heirsOfOwnAddresses(parts: Dependencies): Promise<readonly MemberId[]> {
  if (!parts.env.replica.registers.isGone(parts.shell.state.member)) return [];
  const { allocations } = parts.blocks;
  const rows = allocations.machine ? await allocations.list() : [];
  return rows
    .filter(({ network }) => network !== tunnelNetwork)
    .flatMap(({ pool, address }) => ownerOf(parts, pool, address) ?? []);
}
