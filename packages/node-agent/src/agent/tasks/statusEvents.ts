/** Events for programs that embed an agent, out of its status: each is told once, when something changes. */
import type { EventEmitter } from 'node:events';
import type { AgentEvents } from '../../contract/agent.ts';
import type { Status } from '../../contract/status.ts';
import { givesAddresses } from '../status/givesAddresses.ts';

/** Looks at each status and emits `state`, `ready` and `full`. */
export function createStatusEvents(
  events: Pick<EventEmitter<AgentEvents>, 'emit'>,
): (status: Pick<Status, 'state' | 'pools' | 'waiting'>) => void {
  let last: Status['state'] | undefined;
  const full = new Set<string>();
  return ({ state, pools, waiting }) => {
    const before = last;
    last = state;
    if (state !== before) events.emit('state', state, before);
    if (givesAddresses(state) && !givesAddresses(before)) events.emit('ready');
    for (const { name, free } of pools) {
      const why = waiting.find(({ code, pool }) => code === 'space' && pool === name);
      if (free.committed > 0 || why === undefined) full.delete(name);
      else if (!full.has(name) && free.reserve === 0) {
        full.add(name);
        events.emit('full', name, why.message);
      }
    }
  };
}
