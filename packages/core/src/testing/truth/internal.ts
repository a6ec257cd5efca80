/** For the other folders of the simulator. Unlike index.ts, this is not a public entry point. */
export {
  excusesDoubleGrant,
  hasVoidAdmission,
  isMisledByFastClock,
  isQuorumLost,
  recordExcuse,
} from './limits.ts';
