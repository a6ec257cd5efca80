/**
 * Owns: seeded randomness, the table of faults, and what becomes of single messages.
 * May call: contract.
 * Never: draw from anything but the seed.
 */

export {
  checkFaults,
  diskFaults,
  faultNames,
  faultTable,
  isFault,
  isSpecial,
  mixFaults,
} from './faults.ts';
export { listedFates, randomFates } from './messageFaults.ts';
export { mixTuning } from './mixTuning.ts';
export { mixed, Random } from './random.ts';
