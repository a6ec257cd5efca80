/** The simulator's checker and events for durable addresses, for the agent's workload. */
export { answersOf, durableKept, noteAnswer, noteRelease } from '../testing/checkers/index.ts';
export { containerHoldings, durableEvents } from '../testing/events/index.ts';
