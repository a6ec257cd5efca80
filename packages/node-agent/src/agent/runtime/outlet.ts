/**
 * What programs hear of an agent: all that its parts tell, but nothing before whoever awaits `createAgent` had the chance to
 * listen. Example: a node finds at its start that its machine is another one. Its alarm waits for the program's listener.
 */
import { EventEmitter } from 'node:events';
import type { Agent, AgentEvents } from '../../contract/agent.ts';

const names: Readonly<Record<keyof AgentEvents, true>> = {
  ready: true,
  state: true,
  full: true,
  ownership: true,
  members: true,
  pools: true,
  alarm: true,
  entry: true,
  forgotten: true,
  left: true,
  failed: true,
};

/** The events of an agent, for its handle. */
export interface Outlet extends Pick<Agent, 'on' | 'off'> {
  /** Tells what has waited, soon, and everything else at once from then on. */
  open(): void;
}

/** Listens from now on. */
export function createOutlet(events: EventEmitter<AgentEvents>): Outlet {
  const outlet = new EventEmitter();
  let waiting: (() => void)[] | undefined = [];
  for (const name of Object.keys(names) as (keyof AgentEvents)[]) {
    events.on(name, (...args: readonly unknown[]) => {
      const tell = () => outlet.emit(name, ...args);
      if (waiting === undefined) tell();
      else waiting.push(tell);
    });
  }
  return {
    on: (event, listener) => {
      outlet.on(event, listener);
    },
    off: (event, listener) => {
      outlet.off(event, listener);
    },
    open: () => {
      setImmediate(() => {
        const told = waiting ?? [];
        waiting = undefined;
        for (const tell of told) tell();
      });
    },
  };
}
