export { jsonInTurns } from './json.ts';
export { atOnce, eachInTurns, inTurns, nextTurn, type Steps, stepsPerTurn } from './turns.ts';
