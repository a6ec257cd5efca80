/**
 * Declares the names and arguments of the events for durable addresses. These events need code of the agent's package,
 * so only runs with its preset `mainMix` can execute them.
 */
import type { FaultEvent } from '../contract/index.ts';

type EventDeclaration = Required<Pick<FaultEvent, 'name' | 'args'>>;

/** The declarations of the events for durable addresses, by event name. */
export const durableEvents: Readonly<
  Record<'durableNames' | 'removeDurableHolder', EventDeclaration>
> = {
  durableNames: {
    name: 'durableNames',
    args: [
      {
        name: 'pauseMs',
        says: 'the mean time between two calls on a node',
        least: 2_000,
        most: 40_000,
      },
    ],
  },
  removeDurableHolder: {
    name: 'removeDurableHolder',
    args: [
      { name: 'which', says: 'which of the nodes with durable addresses', least: 0, most: 1023 },
      {
        name: 'how',
        says: '0: it leaves; 1: it dies and is forgotten; 2: the same with --now',
        least: 0,
        most: 2,
      },
    ],
  },
};
