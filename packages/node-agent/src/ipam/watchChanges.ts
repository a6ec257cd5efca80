/** Turns the agent's `durable` events into an asynchronous iteration. */
import { Readable } from 'node:stream';
import type { Agent } from '../contract/agent.ts';
import type { DurableEvent } from '../contract/durable.ts';
import type { IpamChange, IpamScope } from '../contract/ipam.ts';

/** See `Ipam.watch`. It subscribes at once, so that a caller who lists afterwards misses nothing. */
export function watchChanges(
  agent: Agent,
  closing: AbortSignal,
  { pools, signal = closing }: IpamScope,
): AsyncIterableIterator<IpamChange> {
  const queue = new Readable({ objectMode: true, read: () => undefined });
  const stopSignal = AbortSignal.any([closing, signal]);
  function enqueue(changes: readonly DurableEvent[]): void {
    for (const change of changes) if (pools?.includes(change.pool) ?? true) queue.push(change);
  }
  function end(): void {
    agent.off('durable', enqueue);
    stopSignal.removeEventListener('abort', end);
    queue.push(null);
  }
  agent.on('durable', enqueue);
  stopSignal.addEventListener('abort', end);
  queue.once('close', end);
  if (stopSignal.aborted) end();
  return queue[Symbol.asyncIterator]();
}
