import { expect, it } from 'vitest';
import { simulateForks } from './forks.ts';
import { simulateNameLog } from './simulate.ts';

it.each(Array.from({ length: 300 }, (_, at) => 5000 + at))('seed %i of the name log', (seed) => {
  expect(simulateNameLog(seed).violation).toBeUndefined();
});

it.each(Array.from({ length: 300 }, (_, at) => 5000 + at))('seed %i of the forks', (seed) => {
  expect(() => simulateForks(seed)).not.toThrow();
});
