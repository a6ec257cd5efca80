// Clusters whose members forge as many messages of each kind as fit into an hour.
import { allFaultEvents, type FaultEvent, type Faults } from '@hedgerow/core/testing';

/** An hour has so many tries of each. Most kinds are one of many that `lie` and `slander` draw from. */
const byzantineFaults: Faults = {
  lie: 1_600,
  slander: 4_000,
  forge: 600,
  replayRecord: 1_400,
  oversize: 320,
  initTwice: 160,
  stranger: 80,
};
const ordinaryFaults: Faults = {
  lose: 0.02,
  crash: 2,
  down: 1,
  disconnect: 4,
  partition: 1,
  stop: 2,
};

/** What happens to such a cluster in an hour. */
export const byzantineMix: Faults = { ...ordinaryFaults, ...byzantineFaults };

/** Consecutive forgeries per event. The last number of an action selects the forgery. */
const forgeriesPerEvent = 24;
/** What a non-member sends per event: a message of each type, and gossip. */
const messagesPerNonMember = 22;

/** All events. Byzantine ones are repeated, and counted in `counts` by the description that each returns. */
export function byzantineEvents(counts: Map<string, number> = new Map()): readonly FaultEvent[] {
  return allFaultEvents.map((event) =>
    event.name in byzantineFaults ? repeatEvent(event, counts) : event,
  );
}

function repeatEvent(event: FaultEvent, counts: Map<string, number>): FaultEvent {
  return {
    ...event,
    play(cluster, args) {
      const isNonMember = event.name === 'stranger';
      let last: string | undefined;
      for (let offset = 0; offset < (isNonMember ? 1 : forgeriesPerEvent); offset += 1) {
        const description = event.play(cluster, [
          ...args.slice(0, -1),
          (args.at(-1) ?? 0) + offset,
        ]);
        if (description === undefined) continue;
        const message = /: (\w+)$/.exec(description)?.[1];
        const kind = message === undefined ? event.name : `${event.name}: ${message}`;
        counts.set(kind, (counts.get(kind) ?? 0) + (isNonMember ? messagesPerNonMember : 1));
        last = description;
      }
      return last;
    },
  };
}
