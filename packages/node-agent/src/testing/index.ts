/**
 * The simulator's main mix, which runs parts of the agent: `check({ preset: mainMix })`.
 *
 * @module
 */
export { mainMix } from './mainMix.ts';
