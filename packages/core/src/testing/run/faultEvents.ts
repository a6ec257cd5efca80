/** Which fault events a run can draw and play. */
import type { FaultEvent, RunOptions } from '../contract/index.ts';
import { allFaultEvents, eventsForPeers } from '../events/index.ts';

/** The fault events of a run with these options. */
export function faultEventsOf({
  faultEvents = allFaultEvents,
  ranges,
}: RunOptions): readonly FaultEvent[] {
  return ranges ? eventsForPeers(faultEvents) : faultEvents;
}
