/**
 * Forwards the agent's events to the embedding program, but buffers them until the caller of `createAgent` has had the
 * chance to add listeners. Otherwise it would miss an alarm raised during the start, such as for a changed machine id.
 */
import { EventEmitter } from 'node:events';
import type { Agent, AgentEvents } from '../../contract/agent.ts';
import { callReportingBugs } from '../../support/bugs.ts';

const eventNames: Readonly<Record<keyof AgentEvents, true>> = {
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
export interface EventBuffer extends Pick<Agent, 'on' | 'off'> {
  /** Emits the buffered events in the next turn of the event loop, and stops buffering. */
  open(): void;
}

/** Buffers events from now until `open` is called. */
export function createEventBuffer(events: {
  on(name: keyof AgentEvents, listener: (...args: readonly unknown[]) => void): void;
}): EventBuffer {
  const emitter = new EventEmitter();
  let queue: (() => void)[] | undefined = [];
  for (const name of Object.keys(eventNames) as (keyof AgentEvents)[]) {
    events.on(name, (...args: readonly unknown[]) => {
      const emit = () => emitter.emit(name, ...args);
      // A listener that throws must not stop the reducer. The task that emits `durable` logs such exceptions itself.
      const deliver = name === 'durable' ? emit : () => callReportingBugs(emit);
      if (queue === undefined) deliver();
      else queue.push(deliver);
    });
  }
  return {
    on: (event, listener) => {
      emitter.on(event, listener);
    },
    off: (event, listener) => {
      emitter.off(event, listener);
    },
    open: () => {
      setImmediate(() => {
        const buffered = queue ?? [];
        queue = undefined;
        for (const deliver of buffered) deliver();
      });
    },
  };
}
