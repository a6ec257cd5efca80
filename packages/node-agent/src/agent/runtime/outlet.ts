/**
 * Forwards the agent's events to the embedding program, but buffers them until the caller of `createAgent` has had the
 * chance to add listeners. Otherwise it would miss an alarm raised during the start, such as for a changed machine id.
 */
import { EventEmitter } from 'node:events';
import type { Agent, AgentEvents } from '../../contract/agent.ts';
import { call } from '../../support/bugs.ts';

const names: Readonly<Record<keyof AgentEvents, true>> = {
  ready: true,
  state: true,
  full: true,
  ownership: true,
  members: true,
  pools: true,
  durable: true,
  alarm: true,
  entry: true,
  forgotten: true,
  left: true,
  failed: true,
};

/** The source of the events that a program subscribes to with `Agent.on`. */
export interface Outlet extends Pick<Agent, 'on' | 'off'> {
  /** Emits the buffered events in the next turn of the event loop, and stops buffering. */
  open(): void;
}

/** Buffers events from now until `open` is called. */
export function createOutlet(events: {
  on(name: keyof AgentEvents, listener: (...args: readonly unknown[]) => void): void;
}): Outlet {
  const outlet = new EventEmitter();
  let waiting: (() => void)[] | undefined = [];
  for (const name of Object.keys(names) as (keyof AgentEvents)[]) {
    events.on(name, (...args: readonly unknown[]) => {
      const emit = () => outlet.emit(name, ...args);
      // A listener that throws must not stop the reducer. The task that emits `durable` logs such exceptions itself.
      const deliver = name === 'durable' ? emit : () => call(emit);
      if (waiting === undefined) deliver();
      else waiting.push(deliver);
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
        const buffered = waiting ?? [];
        waiting = undefined;
        for (const deliver of buffered) deliver();
      });
    },
  };
}
