/** The names and arguments of the events for durable addresses. They run agent code, so only the main mix plays them. */
import type { FaultEvent } from '../contract/index.ts';

type Declared = Required<Pick<FaultEvent, 'name' | 'args'>>;

/** The events by name. */
export const durableEvents: Readonly<Record<'durableNames' | 'removeDurableHolder', Declared>> = {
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
