/**
 * Raises the alarm `duplicate` for addresses that are allocated here and on another node. It only reports.
 *
 * Unless `doctor` asks, it sends nothing but while a removed host with addresses is connected, or the alarm is raised.
 */

import type { MemberId } from '@hedgerow/core/crypto';
import { tunnelNetwork } from '../../support/holderNames.ts';
import { duplicateAlarm } from '../../wording/duplicates.ts';
import type { QueryNeeds } from '../operations/addressQueries.ts';
import {
  type Confirmed,
  confirmDuplicates,
  listAllocations,
  ownerOf,
} from '../operations/compareAddresses.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { knownMembers } from '../status/nodes.ts';
import { every, unlessRunning } from './schedule.ts';

/** The longest time between two comparisons while there is a reason for them. */
const maxCheckIntervalMs = 10_000;

type Needs = QueryNeeds & Pick<Parts, 'events' | 'reports'>;

/** Creates the task that compares this node's addresses with those of other nodes. */
export function watchDuplicates(
  parts: Needs,
  { statusPublisher }: Pick<Tasks, 'statusPublisher'>,
): Tasks['duplicates'] {
  const { member: self, tuning } = parts.shell.state;
  let own: readonly Confirmed[] = [];
  /** The connected removed hosts that have no address. They cannot get one. */
  let empty: readonly MemberId[] = [];
  function report(found: readonly Confirmed[]): void {
    own = found.filter(({ members }) => members.includes(self));
    raise(parts, own);
    statusPublisher.soon();
  }
  async function check(): Promise<void> {
    const removed = connectedRemoved(parts);
    empty = empty.filter((member) => removed.includes(member));
    const others = [
      ...removed.filter((member) => !empty.includes(member)),
      ...own.flatMap(({ members }) => members),
      ...(await heirsOfOwnAddresses(parts)),
    ];
    if (others.length === 0) return;
    const before = own;
    const listing = await listAllocations(parts, [...new Set([self, ...others])]);
    const active = new Set([...listing.addresses.values()].flatMap(({ members }) => [...members]));
    for (const { member } of listing.missing) active.add(member);
    empty = removed.filter((member) => !active.has(member));
    const found = await confirmDuplicates(parts, listing);
    // A comparison of all members may have found more meanwhile.
    if (own === before) report(found);
  }
  return {
    ...every(Math.min(maxCheckIntervalMs, tuning.heartbeatMs), unlessRunning(check)),
    async compareAll() {
      const members = knownMembers(parts);
      const listing = await listAllocations(parts, members);
      const found = await confirmDuplicates(parts, listing);
      report(found);
      const { missing } = listing;
      const duplicates = found.map(({ duplicate }) => duplicate);
      return { duplicates, compared: members.length - missing.length, missing };
    },
  };
}

/** Replaces the alarms in the status, and emits the new ones. */
function raise({ reports, events }: Needs, own: readonly Confirmed[]): void {
  const raised = new Set(reports.allocatedTwice?.map(({ message }) => message));
  reports.allocatedTwice = own.map(({ duplicate }) => duplicateAlarm(duplicate));
  for (const alarm of reports.allocatedTwice)
    if (!raised.has(alarm.message)) events.emit('alarm', alarm);
}

function connectedRemoved({ transport, env }: Needs): readonly MemberId[] {
  return transport.connected().filter((member) => env.replica.registers.isGone(member));
}

/** On a removed host: the members that now own its addresses. In a large cluster, it is connected to them only once it asks. */
async function heirsOfOwnAddresses(parts: Needs): Promise<readonly MemberId[]> {
  if (!parts.env.replica.registers.isGone(parts.shell.state.member)) return [];
  const rows = await parts.runDirectory.listAddresses();
  return rows
    .filter(({ network }) => network !== tunnelNetwork)
    .flatMap(({ pool, address }) => ownerOf(parts, pool, address) ?? []);
}
